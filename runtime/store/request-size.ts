/** Decides which requests are small enough to run synchronously, without the overhead of time slicing. */
import { atLeast, type TypesOf } from '../base/option-checks.ts';
import { onlyKey } from './build-requests.ts';
import type { KeyValueStore } from './key-value-store.ts';
import { fetchLimit } from './range-arrangement.ts';
import type {
  Comparison,
  DeleteRangeRequest,
  KeyRange,
  Operation,
  PutRequest,
  RangeRequest,
  RevokeLeaseRequest,
  TxnRequest,
} from './requests.ts';
import type { KvResult } from './results.ts';

/** Limits on the work that a request may do synchronously, and on the work per time slice. */
export interface WorkLimits {
  /** A request that reads more keys runs in slices. */
  readonly keysAtOnce: number;
  /** A request that reads more bytes of values runs in slices. */
  readonly bytesAtOnce: number;
  /** The work per slice, in units of `WorkMeter`: about one microsecond each. */
  readonly unitsPerSlice: number;
  /** A larger result is replaced by `answerTooLarge`, even if the command took effect. */
  readonly maxResultBytes: number;
}

export const workLimits: TypesOf<WorkLimits> = {
  keysAtOnce: atLeast(0),
  bytesAtOnce: atLeast(0),
  unitsPerSlice: atLeast(0),
  maxResultBytes: atLeast(0),
};

export const DEFAULT_LIMITS: WorkLimits = {
  keysAtOnce: 500,
  bytesAtOnce: 512 * 1024,
  unitsPerSlice: 1000,
  maxResultBytes: 1024 * 1024 * 1024,
};

/** The requests whose work grows with the store. */
export type LargeRequest = RangeRequest | DeleteRangeRequest | TxnRequest | RevokeLeaseRequest;

/**
 * Like {@link isSmall}, for a query. The size of a range's values is not checked here, because it is cheaper
 * to check it in the result. That is too late for old values, if they have to be read from the disk.
 */
export function isSmallQuery(store: KeyValueStore, query: LargeRequest, limits: WorkLimits): boolean {
  if (query.kind !== 'range') return isSmall(store, query, limits);
  if (query.revision > 0 && query.rangeEnd !== '' && store.hasSpilledValues)
    return isSmall(store, query, limits);
  const read = query.revision > 0 ? query : store.narrowed(query);
  return keysOf(store, read, limits.keysAtOnce) <= limits.keysAtOnce;
}

/** The total size of the values in a range result, in bytes; 0 for other results. */
export function valueBytes(result: KvResult): number {
  let bytes = 0;
  if (result.kind === 'range') for (const { value } of result.kvs) bytes += value.length;
  return bytes;
}

/** Whether a request reads or deletes few keys, and reads few bytes. */
export function isSmall(
  store: KeyValueStore,
  operation: Operation | RevokeLeaseRequest,
  limits: WorkLimits,
): boolean {
  if (operation.kind === 'revokeLease') return store.leases.keyCount(operation.id) <= limits.keysAtOnce;
  if (keysOf(store, operation, limits.keysAtOnce) > limits.keysAtOnce) return false;
  // A range with a limit may span millions of keys. Even after deletions, it reads only among the first ones.
  const storedBytes: StoredBytes = (range) =>
    store.valueBytes('rangeEnd' in range ? range : onlyKey(range.key), limits.keysAtOnce);
  return bytesRead(storedBytes, operation, putBytes(operation)) <= limits.bytesAtOnce;
}

/** Estimates how many keys an operation reads. Stops counting once the count exceeds `limit`. */
function keysOf(store: KeyValueStore, operation: Operation, limit: number): number {
  if (operation.kind === 'put') return 1;
  if (operation.kind === 'range') return keysRead(store, operation, limit);
  if (operation.kind === 'deleteRange') return keysInRange(store, operation);
  let count = 0;
  for (const comparison of operation.comparisons) count += keysInRange(store, comparison);
  for (const operations of [operation.success, operation.failure]) {
    for (const inner of operations) {
      if (count > limit) return count;
      count += keysOf(store, inner, limit);
    }
  }
  return count;
}

function keysInRange(store: KeyValueStore, range: KeyRange): number {
  return range.rangeEnd === '' ? 1 : store.count(range);
}

function keysRead(store: KeyValueStore, request: RangeRequest, limit: number): number {
  if (request.rangeEnd === '') return 1;
  if (request.revision > 0) return store.countWithDeleted(request);
  if (request.countOnly) return 1;
  const fetched = fetchLimit(request);
  return fetched <= limit ? fetched : Math.min(fetched, store.count(request));
}

/** Returns the size of the current values that an operation or a comparison may read. */
type StoredBytes = (range: KeyRange | PutRequest) => number;

/**
 * An upper bound for the bytes of values that an operation reads. A range may also read values that the same
 * transaction has put.
 */
function bytesRead(storedBytes: StoredBytes, operation: Operation, bytesPut: number): number {
  switch (operation.kind) {
    case 'put':
    case 'deleteRange':
      return operation.prevKv ? storedBytes(operation) : 0;
    case 'range':
      if (operation.keysOnly || operation.countOnly) return 0;
      // Old values may be longer than the current ones.
      return operation.revision > 0 ? Number.POSITIVE_INFINITY : storedBytes(operation) + bytesPut;
    case 'txn':
      return bytesReadByTxn(storedBytes, operation, bytesPut);
  }
}

function bytesReadByTxn(storedBytes: StoredBytes, request: TxnRequest, bytesPut: number): number {
  let bytes = 0;
  for (const comparison of request.comparisons) bytes += bytesCompared(storedBytes, comparison);
  for (const operation of request.success) bytes += bytesRead(storedBytes, operation, bytesPut);
  for (const operation of request.failure) bytes += bytesRead(storedBytes, operation, bytesPut);
  return bytes;
}

/**
 * A comparison on a single key counts as 0, because it reads no more bytes than the request itself contains.
 */
function bytesCompared(storedBytes: StoredBytes, comparison: Comparison): number {
  return comparison.target === 'value' && comparison.rangeEnd !== '' ? storedBytes(comparison) : 0;
}

function putBytes(operation: Operation): number {
  if (operation.kind === 'put') return operation.value.length;
  if (operation.kind !== 'txn') return 0;
  let bytes = 0;
  for (const inner of operation.success) bytes += putBytes(inner);
  for (const inner of operation.failure) bytes += putBytes(inner);
  return bytes;
}
