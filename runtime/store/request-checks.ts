/** Stateless validation of requests, so that invalid ones are rejected before they enter the log. */

import { defined } from '../base/assert.ts';
import { type ByteString, keyAfter } from './byte-string.ts';
import { WITH_LARGE_TXNS } from './command-version.ts';
import type { DeleteRangeRequest, KvRequest, Operation, TxnRequest } from './requests.ts';
import type { Rejection } from './results.ts';

/**
 * The default of etcd's `--max-txn-ops`: the maximum number of comparisons, and of operations in each branch,
 * including nested ones.
 */
export const MAX_OPERATIONS = 128;
/** The highest `--max-txn-ops`. Changing it needs a new store version. */
export const MAX_RAISED_OPERATIONS = 16_384;
/**
 * The maximum total number of operations in a transaction, unless two full branches have more. etcd has no
 * such limit, so nesting could allow millions.
 */
const MAX_TOTAL_OPERATIONS = 4096;

/** The state machine's limit. It depends on no setting, because all replicas must decide alike. */
export const maxOperationsAt = (version: number) =>
  version < WITH_LARGE_TXNS ? MAX_OPERATIONS : MAX_RAISED_OPERATIONS;

/**
 * Returns the reason to reject the request, or undefined if it is valid. Checks in the same order as etcd.
 */
export function checkRequest(request: KvRequest, maxOperations = MAX_OPERATIONS): Rejection | undefined {
  switch (request.kind) {
    case 'txn':
      return checkTxn(request, maxOperations) ?? checkWholeTxn(request, maxOperations);
    case 'put':
    case 'range':
    case 'deleteRange':
      return checkOperation(request, 0);
    default:
      return undefined;
  }
}

/**
 * Whether the transaction only reads, and need not enter the log. As in etcd, a transaction with nested
 * transactions does not count as read-only.
 */
export function isReadOnly({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].every(({ kind }) => kind === 'range');
}

/**
 * Whether a request may put a key or grant a lease, which takes space. As in etcd, both branches of a
 * transaction count.
 */
export function takesSpace(request: KvRequest): boolean {
  if (request.kind !== 'txn') return request.kind === 'put' || request.kind === 'grantLease';
  return request.success.some(takesSpace) || request.failure.some(takesSpace);
}

/** The parts of a transaction that are checked before its operations. */
interface TxnOutline {
  readonly comparisons: readonly { readonly key: { readonly length: number } }[];
  readonly success: readonly unknown[];
  readonly failure: readonly unknown[];
}

/**
 * The length of a transaction's longest list. As in etcd, it is subtracted from the operation limit of the
 * transactions nested in it.
 */
export function longestList({ comparisons, success, failure }: TxnOutline): number {
  return Math.max(comparisons.length, success.length, failure.length);
}

/** Validates a transaction's shape and comparisons, but not its operations. */
export function checkOutline(outline: TxnOutline, maxOperations: number): Rejection | undefined {
  if (longestList(outline) > maxOperations) return 'tooManyOperations';
  return outline.comparisons.some(({ key }) => key.length === 0) ? 'emptyKey' : undefined;
}

function checkTxn(request: TxnRequest, maxOperations: number): Rejection | undefined {
  const rejection = checkOutline(request, maxOperations);
  if (rejection !== undefined) return rejection;
  const left = maxOperations - longestList(request);
  for (const operation of [...request.success, ...request.failure]) {
    const operationRejection = checkOperation(operation, left);
    if (operationRejection !== undefined) return operationRejection;
  }
  return undefined;
}

function checkWholeTxn(request: TxnRequest, maxOperations: number): Rejection | undefined {
  if (countOperations(request, 0) > Math.max(MAX_TOTAL_OPERATIONS, 2 * maxOperations))
    return 'tooManyOperations';
  return hasDuplicateKeys(request) ? 'duplicateKey' : undefined;
}

/** Infinity if the nesting is deeper than the default limit allows, because the decoders limit the depth. */
function countOperations({ success, failure }: TxnRequest, depth: number): number {
  if (depth > MAX_OPERATIONS) return Number.POSITIVE_INFINITY;
  let count = success.length + failure.length;
  for (const branch of [success, failure]) {
    for (const operation of branch)
      if (operation.kind === 'txn') count += countOperations(operation, depth + 1);
  }
  return count;
}

function checkOperation(operation: Operation, maxOperations: number): Rejection | undefined {
  if (operation.kind === 'txn') return checkTxn(operation, maxOperations);
  if (operation.key.length === 0) return 'emptyKey';
  if (operation.kind !== 'put') return undefined;
  if (operation.ignoreValue && operation.value.length > 0) return 'valueProvided';
  return operation.ignoreLease && operation.lease !== 0n ? 'leaseProvided' : undefined;
}

/** The keys that one branch of a transaction may put or delete, including in nested transactions. */
interface Changes {
  readonly puts: Set<ByteString>;
  readonly deletions: DeletedKeys;
}

/**
 * Rejects transactions that could change a key twice. Follows etcd (`server/etcdserver/api/v3rpc/key.go`,
 * `checkIntervals`), and so misses the same overlaps as etcd does.
 */
function hasDuplicateKeys({ success, failure }: TxnRequest): boolean {
  return changesOf(success) === undefined || changesOf(failure) === undefined;
}

/**
 * Returns undefined if a key would be changed twice. Deletions may overlap, and so may the two branches of a
 * nested transaction.
 */
function changesOf(operations: readonly Operation[]): Changes | undefined {
  const changes: Changes = { puts: new Set(), deletions: new DeletedKeys() };
  for (const operation of operations) {
    if (operation.kind === 'deleteRange') changes.deletions.add(operation);
  }
  for (const operation of operations) {
    if (operation.kind === 'txn' && !addNested(changes, operation)) return undefined;
  }
  for (const operation of operations) {
    if (operation.kind !== 'put') continue;
    if (isTaken(changes, operation.key)) return undefined;
    changes.puts.add(operation.key);
  }
  return changes;
}

function addNested(changes: Changes, { success, failure }: TxnRequest): boolean {
  const onSuccess = changesOf(success);
  const onFailure = changesOf(failure);
  if (onSuccess === undefined || onFailure === undefined) return false;
  for (const key of onSuccess.puts) if (isTaken(changes, key)) return false;
  for (const key of onFailure.puts) if (isTaken(changes, key)) return false;
  for (const key of onSuccess.puts) changes.puts.add(key);
  for (const key of onFailure.puts) changes.puts.add(key);
  changes.deletions.addAll(onSuccess.deletions);
  changes.deletions.addAll(onFailure.deletions);
  return true;
}

function isTaken({ puts, deletions }: Changes, put: ByteString): boolean {
  return puts.has(put) || deletions.has(put);
}

/** The keys in [start, end). */
interface Interval {
  readonly start: ByteString;
  readonly end: ByteString;
}

/**
 * The keys that a transaction may delete, as sorted, disjoint intervals, so that thousands of puts can be
 * checked against thousands of deletions.
 */
class DeletedKeys {
  #intervals: readonly Interval[] = [];
  /** New intervals, not merged yet. */
  #added: Interval[] = [];

  /**
   * Takes the range end literally. So a range end of one zero byte, which elsewhere means all keys from `key`
   * onwards, matches no key, not even `key`. etcd has the same quirk.
   */
  add({ key, rangeEnd }: DeleteRangeRequest): void {
    const end = rangeEnd === '' ? keyAfter(key) : rangeEnd;
    if (key < end) this.#added.push({ start: key, end });
  }

  addAll(other: DeletedKeys): void {
    for (const interval of other.#merged()) this.#added.push(interval);
  }

  has(key: ByteString): boolean {
    const intervals = this.#merged();
    let low = 0;
    for (let high = intervals.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if ((intervals[middle] as Interval).start <= key) low = middle + 1;
      else high = middle;
    }
    const nearest = intervals[low - 1];
    return nearest !== undefined && key < nearest.end;
  }

  #merged(): readonly Interval[] {
    if (this.#added.length === 0) return this.#intervals;
    const added = this.#added.sort((one, other) => (one.start < other.start ? -1 : 1));
    const merged: Interval[] = [];
    let [old, fresh] = [0, 0];
    while (old < this.#intervals.length || fresh < added.length) {
      const [one, other] = [this.#intervals[old], added[fresh]];
      const takesOld = one !== undefined && (other === undefined || one.start <= other.start);
      append(merged, defined(takesOld ? one : other));
      if (takesOld) old += 1;
      else fresh += 1;
    }
    this.#added = [];
    this.#intervals = merged;
    return merged;
  }
}

/** Adds an interval that begins no earlier than the others, and merges it with the last one if they touch. */
function append(intervals: Interval[], { start, end }: Interval): void {
  const last = intervals.at(-1);
  if (last === undefined || last.end < start) intervals.push({ start, end });
  else if (last.end < end) intervals[intervals.length - 1] = { start: last.start, end };
}
