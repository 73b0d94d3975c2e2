/**
 * Executes transactions as etcd does (`server/etcdserver/txn/txn.go`): first evaluates all comparisons and
 * validates all operations, and then executes the operations, which can no longer fail.
 */

import { compareBytes } from './byte-string.ts';
import type { KeyValueStore } from './key-value-store.ts';
import { readRange } from './range-reading.ts';
import type {
  Comparison,
  DeleteRangeRequest,
  Operation,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from './requests.ts';
import type { KvResult, OperationResult, Rejection, TxnResult, VersionFields } from './results.ts';
import type { ReadView } from './store-holds.ts';

/** A transaction whose comparisons, including nested ones, have been evaluated. */
export interface DecidedTxn {
  readonly kind: 'decided';
  readonly succeeded: boolean;
  readonly steps: readonly Step[];
}

export type Step = RangeRequest | PutRequest | DeleteRangeRequest | DecidedTxn;

export function executeTxn(store: KeyValueStore, request: TxnRequest): KvResult {
  const decided = decide(store, request);
  const refusal = checkSteps(store, decided);
  if (refusal !== undefined) return { kind: 'refused', refusal };
  return executeDecided(store, decided);
}

/**
 * Validates a single put against the current store. As in etcd, a missing lease takes precedence here,
 * whereas in a transaction a missing key does.
 */
export function checkPutRequest(store: KeyValueStore, put: PutRequest): Rejection | undefined {
  return checkPutLease(store, put) ?? checkPutKey(store, put);
}

function checkPutKey(store: KeyValueStore, { key, ignoreValue, ignoreLease }: PutRequest) {
  return (ignoreValue || ignoreLease) && !store.exists(key) ? 'keyNotFound' : undefined;
}

function checkPutLease({ leases }: KeyValueStore, { lease }: PutRequest) {
  return lease === 0n || leases.get(lease) !== undefined ? undefined : 'leaseNotFound';
}

function decide(store: KeyValueStore, { comparisons, success, failure }: TxnRequest): DecidedTxn {
  const succeeded = comparisons.every((comparison) => holds(store, comparison));
  const stepOf = (operation: Operation): Step =>
    operation.kind === 'txn' ? decide(store, operation) : operation;
  return { kind: 'decided', succeeded, steps: (succeeded ? success : failure).map(stepOf) };
}

function holds(store: KeyValueStore, comparison: Comparison): boolean {
  const pairs = store.pairs(comparison);
  if (pairs.length > 0) return pairs.every((pair) => comparisonHolds(comparison, pair, pair.value));
  return holdsForMissingKey(comparison);
}

/** Evaluates a comparison on a missing key: its numbers count as 0, and a value comparison never holds. */
export function holdsForMissingKey(comparison: Comparison): boolean {
  if (comparison.target === 'value') return false;
  const { value } = comparison;
  return matchesResult(comparison, value > 0 ? -1 : value < 0 ? 1 : 0);
}

/** Whether the comparison holds for this version. */
export function comparisonHolds(comparison: Comparison, version: VersionFields, value: Uint8Array): boolean {
  return matchesResult(comparison, compareTarget(comparison, version, value));
}

/** Compares the property of the version with the value: negative, zero or positive. */
function compareTarget(comparison: Comparison, pair: VersionFields, value: Uint8Array): number {
  switch (comparison.target) {
    case 'value':
      return compareBytes(value, comparison.value);
    case 'lease':
      return pair.lease < comparison.value ? -1 : pair.lease > comparison.value ? 1 : 0;
    case 'version':
      return pair.version - comparison.value;
    case 'create':
      return pair.createRevision - comparison.value;
    case 'mod':
      return pair.modRevision - comparison.value;
  }
}

function matchesResult({ result }: Comparison, order: number): boolean {
  if (result === 'equal') return order === 0;
  if (result === 'notEqual') return order !== 0;
  return result === 'greater' ? order > 0 : order < 0;
}

/**
 * Returns the reason to reject the transaction, if any. As in etcd, all puts are checked before all ranges.
 * `now` gives the readable revisions.
 */
export function checkSteps(
  store: KeyValueStore,
  decided: DecidedTxn,
  now: ReadView = store,
): Rejection | undefined {
  const checkPut = (step: Step) =>
    step.kind === 'put' ? (checkPutKey(store, step) ?? checkPutLease(store, step)) : undefined;
  const checkRange = (step: Step) => (step.kind === 'range' ? checkRangeInTxn(step, now) : undefined);
  return firstRejection(decided, checkPut) ?? firstRejection(decided, checkRange);
}

function firstRejection(
  { steps }: DecidedTxn,
  check: (step: Step) => Rejection | undefined,
): Rejection | undefined {
  for (const step of steps) {
    const rejection = step.kind === 'decided' ? firstRejection(step, check) : check(step);
    if (rejection !== undefined) return rejection;
  }
  return undefined;
}

/** Unlike a range on its own, one in a transaction does not treat a negative revision as the current one. */
function checkRangeInTxn({ revision }: RangeRequest, now: ReadView): Rejection | undefined {
  if (revision === 0) return undefined;
  if (revision > now.revision) return 'futureRevision';
  return revision < now.compactRevision ? 'compacted' : undefined;
}

/** Each operation sees the changes of earlier ones. */
function executeDecided(store: KeyValueStore, { succeeded, steps }: DecidedTxn): TxnResult {
  const answers = steps.map((step): OperationResult => {
    if (step.kind === 'decided') return executeDecided(store, step);
    if (step.kind === 'put') return store.put(step);
    if (step.kind === 'deleteRange') return store.deleteRange(step);
    return readRange(store, step) as OperationResult;
  });
  return { kind: 'txn', revision: store.revision, succeeded, answers };
}
