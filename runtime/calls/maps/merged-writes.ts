/** Turns consecutive writes of one key into one command, of a form that members of all releases accept. */

import { defined } from '../../base/assert.ts';
import { deletion, ifAbsent, ifEqual, onlyKey, put } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KvCommand } from '../../store/requests.ts';
import { isSame } from './map-values.ts';

/** A `set`, `delete` or `compareAndSet`. Undefined bytes stand for a key that does not exist. */
export interface Write {
  readonly key: ByteString;
  readonly next: Uint8Array | undefined;
  readonly condition: 'none' | 'exists' | { readonly expected: Uint8Array | undefined };
}

/**
 * The first write determines the value, so the others can be evaluated here. `write` has the condition of the
 * first and the final value. If that is a compare-and-set which fails, none of them has run.
 */
export function merge(writes: readonly Write[]): { write: Write; laterResults: readonly boolean[] } {
  const first = defined(writes[0]);
  const laterResults: boolean[] = [];
  let { next } = first;
  for (const write of writes.slice(1)) {
    const holds = holdsFor(write, next);
    // Only the response to a deletion says whether the key has existed.
    if (holds && first.condition === 'exists' && write.next !== undefined) break;
    if (holds) next = write.next;
    laterResults.push(holds);
  }
  return { write: { ...first, next }, laterResults };
}

export const isComparison = ({ condition }: Write) => typeof condition === 'object';

/** Whether both are compare-and-sets that expect the same value. */
export const areRivals = ({ condition }: Write, other: Write) =>
  typeof condition === 'object' && isComparison(other) && holdsFor(other, condition.expected);

export function holdsFor({ condition }: Write, value: Uint8Array | undefined): boolean {
  if (typeof condition === 'object') return isSame(condition.expected, value);
  return condition === 'none' || value !== undefined;
}

export function commandOf({ key, next, condition }: Write): KvCommand {
  const operation = next === undefined ? deletion(key) : put(key, next);
  if (typeof condition === 'string') return operation;
  const { expected } = condition;
  return expected === undefined ? ifAbsent(onlyKey(key), operation) : ifEqual(key, expected, operation);
}

export function sizeOf({ key, next, condition }: Write): number {
  const expected = typeof condition === 'object' ? condition.expected : undefined;
  return key.length + (next?.length ?? 0) + (expected?.length ?? 0);
}
