/** The requests of the key-value store. All fields mean the same as in etcd 3.5. */
import type { ByteString } from './byte-string.ts';

export type SortOrder = 'none' | 'ascend' | 'descend';
export type SortTarget = 'key' | 'version' | 'create' | 'mod' | 'value';

/** One key, or a half-open interval of keys. */
export interface KeyRange {
  /** The key, or the first key of the range. Not empty. */
  readonly key: ByteString;
  /** Empty: only `key`. One zero byte: all keys >= `key`. Otherwise the exclusive end of the range. */
  readonly rangeEnd: ByteString;
}

/** Reads keys. All integers are within ±2^53. */
export interface RangeRequest extends KeyRange {
  readonly kind: 'range';
  /** The maximum number of pairs; 0 or less for all. */
  readonly limit: number;
  /** The revision to read at, which must not be compacted. 0 or less means the current one. */
  readonly revision: number;
  readonly sortOrder: SortOrder;
  readonly sortTarget: SortTarget;
  /**
   * Allows any server to respond from its local, possibly stale, state. Only the caller uses this field; the
   * store ignores it.
   */
  readonly serializable: boolean;
  /** Omit the values from the result. */
  readonly keysOnly: boolean;
  /** Omit the pairs from the result. */
  readonly countOnly: boolean;
  /** Pairs outside these bounds are omitted (inclusive; 0: no bound). They still count in `count`. */
  readonly minModRevision: number;
  readonly maxModRevision: number;
  readonly minCreateRevision: number;
  readonly maxCreateRevision: number;
}

/** Sets one key. */
export interface PutRequest {
  readonly kind: 'put';
  /** Not empty. */
  readonly key: ByteString;
  readonly value: Uint8Array;
  /** The lease that the key is attached to, a signed 64-bit integer; 0 for none. The lease must exist. */
  readonly lease: bigint;
  /** Return the previous pair. */
  readonly prevKv: boolean;
  /** Keep the current value of the key; `value` must be empty and the key must exist. */
  readonly ignoreValue: boolean;
  /** Keep the current lease of the key; `lease` must be 0 and the key must exist. */
  readonly ignoreLease: boolean;
}

/** Deletes keys. */
export interface DeleteRangeRequest extends KeyRange {
  readonly kind: 'deleteRange';
  /** Return the deleted pairs. */
  readonly prevKv: boolean;
}

/** Compares a property of a key with a value. For a range, all keys must match. */
export type Comparison = KeyRange & {
  readonly result: ComparisonResult;
} & (
    | { readonly target: 'value'; readonly value: Uint8Array }
    | { readonly target: 'lease'; readonly value: bigint }
    | { readonly target: 'version' | 'create' | 'mod'; readonly value: number }
  );

/**
 * The comparison operator: the key's property must be equal to, greater than, less than, or not equal to the
 * value.
 */
export type ComparisonResult = 'equal' | 'greater' | 'less' | 'notEqual';

/**
 * Executes `success` if all comparisons hold, otherwise `failure`. All changes have the same revision.
 * Comparisons in nested transactions also see the store as it was before the first operation.
 */
export interface TxnRequest {
  readonly kind: 'txn';
  readonly comparisons: readonly Comparison[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

/** An operation in a transaction. */
export type Operation = RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest;

/** Deletes the versions that were replaced before a revision. The versions at that revision stay. */
export interface CompactRequest {
  readonly kind: 'compact';
  readonly revision: number;
}

/** Publishes the name and the client URLs of a server. Does not change the revision. */
export interface AnnounceRequest {
  readonly kind: 'announce';
  /** The server's id in the cluster, as UTF-8. */
  readonly member: ByteString;
  /** The name of the server, as UTF-8. */
  readonly name: ByteString;
  readonly clientUrls: readonly ByteString[];
}

/** Lists the announcements of all servers. */
export interface MembersRequest {
  readonly kind: 'members';
}

/**
 * Computes one page of a hash over all versions up to a revision. Paging keeps each request short; the
 * result says where the next page starts.
 */
export interface HashRequest {
  readonly kind: 'hash';
  /** 0 or less means the current revision. */
  readonly revision: number;
  /** Empty for the first page, then `next` from the previous result. */
  readonly from: ByteString;
  /** 0 for the first page, then `hash` from the previous result. */
  readonly seed: number;
}

/** Reads the size of the store. */
export interface SizeRequest {
  readonly kind: 'size';
}

/**
 * Activates or clears a NOSPACE alarm. While one is active, every server rejects puts. Does not change the
 * revision. The result lists the affected alarms.
 */
export interface AlarmRequest {
  readonly kind: 'alarm';
  readonly action: 'activate' | 'deactivate';
  /**
   * The id of the server that is out of space, as an unsigned 64-bit integer. Any id is accepted, and 0 has
   * no special meaning: it does not clear the alarms of other servers.
   */
  readonly member: bigint;
}

/** Lists the active alarms. */
export interface AlarmsRequest {
  readonly kind: 'alarms';
}

/** Moves values to reclaim partly used memory. The result is the same as for {@link SizeRequest}. */
export interface DefragmentRequest {
  readonly kind: 'defragment';
}

/** Grants a lease. Does not change the revision. */
export interface GrantLeaseRequest {
  readonly kind: 'grantLease';
  /** A non-zero signed 64-bit integer that no existing lease has. */
  readonly id: bigint;
  /** Seconds, at least 1. */
  readonly ttl: number;
}

/** Revokes a lease, and deletes all keys attached to it in one revision. */
export interface RevokeLeaseRequest {
  readonly kind: 'revokeLease';
  readonly id: bigint;
  /**
   * 0 if a client revokes the lease. If the lease has expired, the fencing token of the leader that detected
   * the expiry: the request is rejected if another server has taken a token since.
   */
  readonly expiryToken: number;
}

/**
 * Takes a new fencing token for revoking expired leases. After this entry, revocations with earlier tokens
 * are rejected. A new leader takes one before it renews any lease, so that a previous leader cannot revoke a
 * lease after its renewal.
 */
export interface TakeExpiryTokenRequest {
  readonly kind: 'takeExpiryToken';
}

/**
 * Tells all servers how long leases have left. It changes no replicated state.
 * It is rejected unless it has the current `expiryToken`.
 */
export interface LeaseTimesRequest {
  readonly kind: 'leaseTimes';
  readonly expiryToken: number;
  /** `remainingMs` is RENEWED if the leader is about to renew the lease, perhaps many times. */
  readonly leases: readonly { readonly id: bigint; readonly remainingMs: number }[];
}

export const RENEWED = -1;

/** Reads a lease and one page of its attached keys. */
export interface LeaseRequest {
  readonly kind: 'lease';
  readonly id: bigint;
  /** If false, no keys are returned. */
  readonly withKeys: boolean;
  /** Empty for the first page, then `next` from the previous result. */
  readonly from: ByteString;
}

/** Lists one page of lease ids. */
export interface LeasesRequest {
  readonly kind: 'leases';
  /** Empty for the first page, then `next` from the previous result. */
  readonly from: ByteString;
}

/**
 * Runs a command or query of a typed machine. Only the shared store executes it; a plain KeyValueMachine
 * rejects it as malformed. The member that receives it sets the fields after `argument`.
 */
export interface CallRequest {
  readonly kind: 'call';
  /** The machine and its function, as in 'inventory.reserve'. */
  readonly name: ByteString;
  /** JSON; empty for undefined. */
  readonly argument: Uint8Array;
  /** Unix time. */
  readonly nowMs: number;
  /** If true, the command is rejected if it would grow the state. */
  readonly isStoreFull: boolean;
  /** How many commands that member had applied, and the digest of their changes. See also `lostRunsOf`. */
  readonly seenCount: number;
  readonly seenDigest: number;
}

/** How often earlier attempts may have run the call. A caller sends that as a negative `seenCount`. */
export const lostRunsOf = ({ seenCount }: CallRequest): number => Math.max(0, -seenCount);

export type LeaseCommand =
  | GrantLeaseRequest
  | RevokeLeaseRequest
  | TakeExpiryTokenRequest
  | LeaseTimesRequest;
export type LeaseQuery = LeaseRequest | LeasesRequest;

/** Commands change the store, and go through the log. */
export type KvCommand =
  | PutRequest
  | DeleteRangeRequest
  | TxnRequest
  | CompactRequest
  | AnnounceRequest
  | AlarmRequest
  | LeaseCommand
  | CallRequest
  | AuthRequest;
/** Queries only read. A transaction is a query if all operations in both branches are ranges. */
export type KvQuery =
  | RangeRequest
  | TxnRequest
  | HashRequest
  | SizeRequest
  | MembersRequest
  | AlarmsRequest
  | DefragmentRequest
  | CallRequest
  | LeaseQuery;
export type KvRequest = KvCommand | KvQuery;

/** The command that changes users and roles. */
export interface AuthRequest {
  readonly kind: 'auth';
  readonly change: AuthChange;
}

/** The permission to read, write, or both, in one key range. */
export interface Permission extends KeyRange {
  readonly type: PermissionType;
}

export type PermissionType = (typeof PERMISSION_TYPES)[number];

export type AuthChange =
  /** Enables authentication. `secret` signs auth tokens, unless there already is a secret. */
  | { readonly action: 'enable'; readonly secret: Uint8Array }
  | { readonly action: 'disable' }
  /**
   * Replaces the secret, which invalidates all auth tokens. It is a compare-and-swap on `previous`: if two
   * servers create the first secret at once, the second must not invalidate the tokens that the first has
   * issued.
   */
  | { readonly action: 'replaceSecret'; readonly previous: Uint8Array; readonly secret: Uint8Array }
  | {
      readonly action: 'addUser' | 'changePassword';
      readonly user: ByteString;
      /** A password hash that is opaque to the store, never the password itself. Empty for no password. */
      readonly password: Uint8Array;
    }
  | { readonly action: 'deleteUser'; readonly user: ByteString }
  | { readonly action: 'grantRole' | 'revokeRole'; readonly user: ByteString; readonly role: ByteString }
  | { readonly action: 'addRole' | 'deleteRole'; readonly role: ByteString }
  | { readonly action: 'grantPermission'; readonly role: ByteString; readonly permission: Permission }
  | { readonly action: 'revokePermission'; readonly role: ByteString; readonly range: KeyRange };

/** The indexes are stored in the log and in snapshots, so only append to this list. */
export const PERMISSION_TYPES = ['read', 'write', 'readwrite'] as const;
