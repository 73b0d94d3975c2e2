/** A key with its latest version. */
import type { ByteString } from './byte-string.ts';
import type { ValueOwner } from './value-arena.ts';

/** A version of a key. A reference to the latest version is valid only until the key changes again. */
export interface KeyVersion extends ValueOwner {
  /** The revision of the put or deletion. */
  modRevision: number;
  /** 0 for a deletion. */
  createRevision: number;
  /** How many times the key was set since it was created; 0 for a deletion. */
  version: number;
  lease: bigint;
}

/** The latest version of a key. `older-versions.ts` has the earlier ones. */
export interface KeyRecord extends KeyVersion {
  readonly key: ByteString;
  /** The row of the previous version in OlderVersions, or 0 if there is none. */
  older: number;
  /** The number of earlier versions, including those that were freed. */
  olderCount: number;
}

export function newRecord(key: ByteString): KeyRecord {
  return {
    chunk: undefined,
    slot: 0,
    offset: 0,
    length: 0,
    modRevision: 0,
    createRevision: 0,
    version: 0,
    lease: 0n,
    key,
    older: 0,
    olderCount: 0,
  };
}
