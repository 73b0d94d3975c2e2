/** Builders for store requests. Omitted fields have etcd's defaults. */

import { type ByteString, EMPTY_KEY, keyAfter } from './byte-string.ts';
import type {
  CallRequest,
  Comparison,
  DeleteRangeRequest,
  KeyRange,
  Operation,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from './requests.ts';

const nothing = new Uint8Array(0);

export function onlyKey(key: ByteString): KeyRange {
  return { key, rangeEnd: EMPTY_KEY };
}

/** The part of a range that a scan reaches after `last`. */
export function rangeAfter({ key, rangeEnd }: KeyRange, last: ByteString, reverse: boolean): KeyRange {
  return reverse ? { key, rangeEnd: last } : { key: keyAfter(last), rangeEnd };
}

export function put(key: ByteString, value: Uint8Array): PutRequest {
  return { kind: 'put', key, value, lease: 0n, prevKv: false, ignoreValue: false, ignoreLease: false };
}

/** Gives an existing key a new revision without changing its value. */
export function touch(key: ByteString): PutRequest {
  return { ...put(key, nothing), ignoreValue: true };
}

export function deletion(key: ByteString): DeleteRangeRequest {
  return { kind: 'deleteRange', ...onlyKey(key), prevKv: false };
}

export function range(keys: KeyRange, options: Partial<RangeRequest> = {}): RangeRequest {
  return {
    kind: 'range',
    key: keys.key,
    rangeEnd: keys.rangeEnd,
    limit: 0,
    revision: 0,
    sortOrder: 'none',
    sortTarget: 'key',
    serializable: false,
    keysOnly: false,
    countOnly: false,
    minModRevision: 0,
    maxModRevision: 0,
    minCreateRevision: 0,
    maxCreateRevision: 0,
    ...options,
  };
}

export function call(name: ByteString, argument: Uint8Array): CallRequest {
  return { kind: 'call', name, argument, nowMs: 0, isStoreFull: false, seenCount: 0, seenDigest: 0 };
}

/** Runs the operation if no key exists in the range. */
export function ifAbsent(keys: KeyRange, operation: Operation): TxnRequest {
  return onlyIf({ ...keys, target: 'create', result: 'equal', value: 0 }, operation);
}

/** Runs the operation if the key was last modified at this revision. */
export function ifUnchanged(key: ByteString, revision: number, operation: Operation): TxnRequest {
  return onlyIf({ ...onlyKey(key), target: 'mod', result: 'equal', value: revision }, operation);
}

/** Runs the operation if the key has this value. */
export function ifEqual(key: ByteString, value: Uint8Array, operation: Operation): TxnRequest {
  return onlyIf({ ...onlyKey(key), target: 'value', result: 'equal', value }, operation);
}

/** Runs `success` if the comparison holds, otherwise `failure`. */
export function onlyIf(
  comparison: Comparison,
  success: Operation,
  failure: readonly Operation[] = [],
): TxnRequest {
  return { kind: 'txn', comparisons: [comparison], success: [success], failure };
}
