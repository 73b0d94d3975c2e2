/**
 * The fast path for the transaction with which Kubernetes writes. On the general path, validating and sizing
 * it takes three times as long as its put.
 */

import type { MachineState } from './machine-state.ts';
import type { KvCommand, PutRequest } from './requests.ts';

/**
 * The put of a valid transaction that compares a key's revision, succeeds in this state, and does nothing but
 * overwrite that key. Undefined for any other command.
 */
export function swapOf({ store, alarms }: MachineState, command: KvCommand): PutRequest | undefined {
  if (command.kind !== 'txn' || alarms.size > 0) return undefined;
  const { comparisons, success, failure } = command;
  if (comparisons.length !== 1 || success.length !== 1 || failure.length > 1) return undefined;
  const comparison = comparisons[0];
  const put = success[0];
  if (comparison?.target !== 'mod' || comparison.result !== 'equal' || comparison.rangeEnd !== '')
    return undefined;
  const { key, value: revision } = comparison;
  if (key === '' || put?.kind !== 'put' || put.key !== key) return undefined;
  if (put.prevKv || put.ignoreValue || put.ignoreLease || put.lease !== 0n) return undefined;
  // An invalid operation rejects the transaction even if its branch is not taken.
  if (failure.some((other) => other.kind !== 'range' || other.key !== key)) return undefined;
  return (store.latest(key)?.modRevision ?? 0) === revision ? put : undefined;
}
