/** The results of the key-value store. */
import type { ByteString } from './byte-string.ts';

/** The fields of etcd's `mvccpb.KeyValue` without key and value. */
export interface VersionFields {
  /** The revision at which the key was created, or created again after a deletion. */
  readonly createRevision: number;
  /** The revision at which the key was last set. */
  readonly modRevision: number;
  /** How many times the key was set since it was created; 1 for a new key. */
  readonly version: number;
  readonly lease: bigint;
}

/** A key, its value and its version. */
export interface KeyValue extends VersionFields {
  readonly key: ByteString;
  readonly value: Uint8Array;
}

export interface RangeResult {
  readonly kind: 'range';
  /** The revision of the store at the time of the result. */
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
  /** True if the limit truncated the result. */
  readonly more: boolean;
  /** The number of keys in the range, including those that the limit or the revision bounds exclude. */
  readonly count: number;
}

export interface PutResult {
  readonly kind: 'put';
  /** The revision of the store after the request. */
  readonly revision: number;
  /** Undefined if it was not requested, or if the key did not exist. */
  readonly prevKv: KeyValue | undefined;
}

export interface DeleteRangeResult {
  readonly kind: 'deleteRange';
  /** The revision of the store after the request: unchanged if no key was deleted. */
  readonly revision: number;
  readonly deleted: number;
  /** In key order; empty if not requested. */
  readonly prevKvs: readonly KeyValue[];
}

export interface TxnResult {
  readonly kind: 'txn';
  /** The revision of the store after the request: unchanged if no key was put or deleted. */
  readonly revision: number;
  readonly succeeded: boolean;
  /** One for each executed operation, in order. */
  readonly answers: readonly OperationResult[];
}

export type OperationResult = RangeResult | PutResult | DeleteRangeResult | TxnResult;

/** The result of compactions, announcements, auth changes, and lease grants and revocations. */
export interface DoneResult {
  readonly kind: 'done';
  readonly revision: number;
}

export interface MembersResult {
  readonly kind: 'members';
  readonly revision: number;
  /** Sorted by id. */
  readonly members: readonly AnnouncedMember[];
}

export interface AnnouncedMember extends Announcement {
  /** As in AnnounceRequest. */
  readonly member: ByteString;
}

/** The name and the client URLs of a server. */
export interface Announcement {
  readonly name: ByteString;
  readonly clientUrls: readonly ByteString[];
}

/** The active alarms. The only kind of alarm is NOSPACE. */
export interface AlarmsResult {
  readonly kind: 'alarms';
  readonly revision: number;
  /** The ids of the servers that have raised an alarm, as unsigned 64-bit integers in ascending order. */
  readonly members: readonly bigint[];
}

export interface HashResult {
  readonly kind: 'hash';
  /** The current revision of the store. */
  readonly revision: number;
  /** The hash covers versions up to this revision. */
  readonly hashRevision: number;
  /** -1 if the store was never compacted. Must be the same for all pages of one hash. */
  readonly compactRevision: number;
  /** 32 bits, unsigned. */
  readonly hash: number;
  /** The first key of the next page; empty after the last page. */
  readonly next: ByteString;
}

export interface SizeResult {
  readonly kind: 'size';
  readonly revision: number;
  /** -1 if the store was never compacted. */
  readonly compactRevision: number;
  /** The approximate memory use of the store, in bytes. */
  readonly bytes: number;
  /** The part of `bytes` that keys, values and their versions use. */
  readonly bytesInUse: number;
  /** True if the memory of all compacted versions has been freed. */
  readonly isSwept: boolean;
}

/** A new fencing token for revoking expired leases. */
export interface ExpiryTokenResult {
  readonly kind: 'expiryToken';
  readonly revision: number;
  readonly token: number;
}

export interface LeaseResult {
  readonly kind: 'lease';
  readonly revision: number;
  /** The granted TTL in seconds; 0 if there is no such lease. */
  readonly ttl: number;
  /** One page of the attached keys, in order. */
  readonly keys: readonly ByteString[];
  /** The first key of the next page; empty after the last page. */
  readonly next: ByteString;
}

export interface LeasesResult {
  readonly kind: 'leases';
  readonly revision: number;
  /** Sorted as unsigned integers. */
  readonly ids: readonly bigint[];
  /** The start of the next page; empty after the last page. */
  readonly next: ByteString;
}

export interface CallResult {
  readonly kind: 'call';
  /** The revision that the call has read. */
  readonly revision: number;
  /** True if the function has thrown. */
  readonly isRefused: boolean;
  /** As JSON: the function's result, or the details of the refusal. */
  readonly value: Uint8Array;
}

/**
 * The reasons for rejecting a request. A rejected request has no effect, except that after `answerTooLarge` a
 * command may have been applied. A reason is encoded as its index, so only append to this list.
 */
export const REJECTIONS = [
  'malformed',
  'emptyKey',
  'valueProvided',
  'leaseProvided',
  'keyNotFound',
  'leaseNotFound',
  'futureRevision',
  'compacted',
  'tooManyOperations',
  'duplicateKey',
  'answerTooLarge',
  'noSpace',
  'leaseExists',
  'outdatedToken',
  'userEmpty',
  'permissionDenied',
  'invalidToken',
  'invalidAuthManagement',
  'rootUserMissing',
  'rootRoleMissing',
  'userExists',
  'userMissing',
  'roleNameEmpty',
  'roleExists',
  'roleMissing',
  'roleNotGranted',
  'permissionNotGranted',
] as const;

export type Rejection = (typeof REJECTIONS)[number];

export interface RejectedResult {
  readonly kind: 'refused';
  readonly refusal: Rejection;
}

export type KvResult =
  | OperationResult
  | DoneResult
  | MembersResult
  | AlarmsResult
  | HashResult
  | SizeResult
  | ExpiryTokenResult
  | LeaseResult
  | LeasesResult
  | CallResult
  | RejectedResult;
