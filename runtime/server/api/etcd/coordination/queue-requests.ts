/**
 * Store requests for a queue: the keys under one prefix, ordered by create revision. The owner of the first
 * key holds the lock or is the leader.
 */
import { onlyIf, onlyKey, put, range } from '../../../../store/build-requests.ts';
import type { ByteString } from '../../../../store/byte-string.ts';
import type {
  KeyRange,
  Operation,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../../../../store/requests.ts';

/** As in etcd, the keys of the queue `name` begin with `name/`. */
export function queueRange(name: ByteString): KeyRange {
  return { key: `${name}/` as ByteString, rangeEnd: `${name}0` as ByteString };
}

/**
 * The key has the same format as in etcd, so that clients that implement locks with their own transactions
 * join the same queue.
 */
export function queueKey(name: ByteString, lease: bigint): ByteString {
  return `${name}/${lease.toString(16)}` as ByteString;
}

export function firstInQueue(name: ByteString): RangeRequest {
  return range(queueRange(name), { limit: 1, sortOrder: 'ascend', sortTarget: 'create' });
}

/** The last key that was created before a revision. */
export function lastInQueueBefore(name: ByteString, createRevision: number): RangeRequest {
  const order = { limit: 1, sortOrder: 'descend', sortTarget: 'create' } as const;
  return range(queueRange(name), { ...order, maxCreateRevision: createRevision - 1 });
}

/** Puts a key. With lease 0, the key keeps its current lease. */
export function putWithLease(key: ByteString, value: Uint8Array, lease: bigint): PutRequest {
  return { ...put(key, value), lease, ignoreLease: lease === 0n };
}

/**
 * A transaction that executes `success` if the key was created at `createRevision`. A `createRevision` of 0
 * requires that the key does not exist.
 */
export function ifCreatedAt(
  { key, createRevision }: { readonly key: ByteString; readonly createRevision: number },
  success: Operation,
  failure: readonly Operation[] = [],
): TxnRequest {
  return onlyIf(
    { ...onlyKey(key), target: 'create', result: 'equal', value: createRevision },
    success,
    failure,
  );
}
