/** Stateless validation of requests, so that invalid ones are rejected before they enter the log. */

import { WITH_LARGE_TXNS } from './command-version.ts';
import type { KvRequest, Operation, TxnRequest } from './requests.ts';
import type { Rejection } from './results.ts';
import { hasDuplicateKeys } from './txn-overlaps.ts';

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
