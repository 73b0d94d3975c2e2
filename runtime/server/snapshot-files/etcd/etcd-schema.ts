/** The buckets and keys in the database of etcd 3.4 to 3.6. Integers are big-endian, so that they sort. */

import { type DescMessage, fromBinary, type MessageShape } from '@bufbuild/protobuf';
import { messageOf } from '../../../base/value-kinds.ts';
import type { ByteString } from '../../../store/byte-string.ts';
import type { BoltEntry } from '../bolt/bolt-reader.ts';
import { DamagedFileError } from '../file-reader.ts';

export const BUCKET = {
  /** One KeyValue per change, keyed by its {@link ChangeId}. */
  changes: 'key',
  meta: 'meta',
  leases: 'lease',
  auth: 'auth',
  users: 'authUsers',
  roles: 'authRoles',
} as const;
/** These describe the cluster that took the snapshot, not its data. etcd expects them to exist. */
export const CLUSTER_BUCKETS = ['alarm', 'cluster', 'members', 'members_removed'] as const;

/** Keys in the bucket `meta`. The scheduled revision is ahead while etcd deletes the compacted versions. */
export const FINISHED_COMPACTION = 'finishedCompactRev';
export const SCHEDULED_COMPACTION = 'scheduledCompactRev';
/** Keys in the bucket `auth`. */
export const AUTH_ENABLED = 'authEnabled';
export const AUTH_REVISION = 'authRevision';

/** Encoded as the revision, `_`, the index, and for a deletion `t`. */
export interface ChangeId {
  readonly revision: number;
  /** The position of the change within its revision, from 0. */
  readonly index: number;
  readonly isDeletion: boolean;
}

const ID_BYTES = 17;
const SEPARATOR = 0x5f;
const TOMBSTONE = 0x74;

export function int64Bytes(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
}

export function encodeChangeId({ revision, index, isDeletion }: ChangeId): Buffer {
  const bytes = Buffer.alloc(ID_BYTES + (isDeletion ? 1 : 0), TOMBSTONE);
  bytes.writeBigInt64BE(BigInt(revision));
  bytes[8] = SEPARATOR;
  bytes.writeBigInt64BE(BigInt(index), 9);
  return bytes;
}

/** Throws DamagedFileError. `position` is for the message. */
export function decodeChangeId(bytes: Buffer, position: number): ChangeId {
  const isDeletion = bytes.length === ID_BYTES + 1 && bytes[ID_BYTES] === TOMBSTONE;
  if ((isDeletion || bytes.length === ID_BYTES) && bytes[8] === SEPARATOR) {
    const revision = Number(bytes.readBigUInt64BE());
    if (Number.isSafeInteger(revision))
      return { revision, index: Number(bytes.readBigUInt64BE(9)), isDeletion };
  }
  throw new DamagedFileError(`the record at byte ${position} has no valid revision`);
}

/** Throws DamagedFileError. */
export function decodeRecord<Schema extends DescMessage>(
  schema: Schema,
  { value, position }: Pick<BoltEntry, 'value' | 'position'>,
): MessageShape<Schema> {
  try {
    return fromBinary(schema, value, { readUnknownFields: false });
  } catch (cause) {
    throw new DamagedFileError(`the record at byte ${position} is malformed (${messageOf(cause)})`, {
      cause,
    });
  }
}

/** A name or key, for a message. */
export const quoted = (name: ByteString) => JSON.stringify(Buffer.from(name, 'latin1').toString());
