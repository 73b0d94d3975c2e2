/** Converts the database of etcd to the state of the key-value store. */
import { defined } from '../../../base/assert.ts';
import { type ByteString, byteString } from '../../../store/byte-string.ts';
import type { ListedChange } from '../../../store/change-history.ts';
import { KeyTable } from '../../../store/key-table.ts';
import type { LeaseTable } from '../../../store/lease-table.ts';
import type { MachineState } from '../../../store/machine-state.ts';
import { StoreBuilder } from '../../../store/store-builder.ts';
import { type Bounds, checkDeletion, checkVersion, NO_VERSION } from '../../../store/version-rules.ts';
import { KeyValueSchema } from '../../api/protocol/kv_pb.ts';
import { StoredLeaseSchema } from '../../api/protocol/storage_pb.ts';
import { BoltReader } from '../bolt/bolt-reader.ts';
import { DamagedFileError, type FileReader } from '../file-reader.ts';
import { progressOf } from '../progress.ts';
import {
  BUCKET,
  type ChangeId,
  decodeChangeId,
  decodeRecord,
  FINISHED_COMPACTION,
  SCHEDULED_COMPACTION,
} from './etcd-schema.ts';
import { readAuth } from './import-auth.ts';

/** As in etcd. */
const MAX_TTL_SECONDS = 9e9;

/** A change, and the position of its record in the file. */
interface StoredChange {
  readonly revision: number;
  readonly isDeletion: boolean;
  readonly position: number;
  readonly length: number;
}

/**
 * etcd stores changes in revision order, and the store is built in key order. So the first pass indexes the
 * records, and the second reads them again, key by key. Only the store itself holds values in memory. Throws
 * DamagedFileError or CommandLineError.
 */
export function readEtcdDatabase(file: FileReader): { state: MachineState; warnings: string[] } {
  const database = new BoltReader(file);
  const missing = [BUCKET.changes, BUCKET.meta].find((bucket) => !database.has(bucket));
  if (missing !== undefined) throw new DamagedFileError(`it lacks etcd's bucket "${missing}"`);
  const { auth, warnings } = readAuth(database);
  const index = indexChanges(database, file.end);
  const builder = new StoreBuilder(index);
  readLeases(database, builder.leases);
  const progress = progressOf('Reading the keys of etcd', index.keys.length);
  let detached = 0;
  for (const [done, key] of index.keys.sort().entries()) {
    progress(done);
    if (!addKey(builder, file, key, index)) detached += 1;
  }
  for (const [revision, changes] of index.lists)
    if (!builder.list(revision, changes)) throw new DamagedFileError(`revision ${revision} is inconsistent`);
  if (detached > 0) warnings.push(`Keys whose lease does not exist: ${detached}. They now have no lease.`);
  return { state: { store: builder.finish(), announced: new Map(), alarms: new Set(), auth }, warnings };
}

/** An unfinished compaction counts as done, because some of its versions are already gone. */
function readCompactRevision(database: BoltReader): number {
  let revision = -1;
  for (const { key, value, position } of database.entries(BUCKET.meta)) {
    if ([FINISHED_COMPACTION, SCHEDULED_COMPACTION].includes(key.toString('latin1')))
      revision = Math.max(revision, decodeChangeId(value, position).revision);
  }
  return revision;
}

function indexChanges(database: BoltReader, fileBytes: number): ChangeIndex {
  const index = new ChangeIndex(readCompactRevision(database));
  const progress = progressOf('Indexing the history of etcd', fileBytes);
  let done = 0;
  for (const entry of database.entries(BUCKET.changes)) {
    const { position, value } = entry;
    progress(done);
    done += value.length;
    const id = decodeChangeId(entry.key, position);
    // `etcdutl snapshot restore --bump-revision` leaves an empty record at the revision that it compacts.
    if (value.length === 0 && id.revision <= index.compactRevision) continue;
    const key = byteString(decodeRecord(KeyValueSchema, entry).key);
    if (key === '') throw new DamagedFileError(`the record at byte ${position} has no key`);
    index.add(key, id, { revision: id.revision, isDeletion: id.isDeletion, position, length: value.length });
  }
  index.endRevision();
  return index;
}

class ChangeIndex implements Bounds {
  readonly compactRevision: number;
  /** The latest revision so far. A compaction may have removed all changes of the last one. */
  revision: number;
  readonly keys: ByteString[] = [];
  /** For each key, its last change up to the compacted revision, and all later ones. */
  readonly changes = new KeyTable<StoredChange[]>();
  /** The revisions that the store must list. */
  readonly lists = new Map<number, readonly ListedChange[]>();
  /** The changes of `revision` so far. */
  #current: ListedChange[] = [];

  constructor(compactRevision: number) {
    this.compactRevision = compactRevision;
    this.revision = Math.max(1, compactRevision);
  }

  /** Changes must arrive in the order of their ids. */
  add(key: ByteString, id: ChangeId, change: StoredChange): void {
    const isCompacted = id.revision <= this.compactRevision;
    if (!isCompacted) this.#advanceTo(id);
    if (id.revision === this.revision) this.#current.push({ key, isDeletion: id.isDeletion });
    const known = this.changes.get(key);
    if (known === undefined) this.keys.push(key);
    if (known === undefined || isCompacted) this.changes.set(key, [change]);
    else known.push(change);
  }

  endRevision(): void {
    const changes = this.#current;
    const isOutOfOrder = changes.some(({ key }, at) => key < (changes[at - 1]?.key ?? ''));
    const isCompacted = this.revision === this.compactRevision;
    if (this.revision > 1 && (isOutOfOrder || (isCompacted && changes.some(({ isDeletion }) => isDeletion))))
      this.lists.set(this.revision, changes);
    this.#current = [];
  }

  /** The ids after the compacted revision have no gaps, so a lost record or page is noticed. */
  #advanceTo({ revision, index }: ChangeId): void {
    if (revision > this.revision) {
      this.endRevision();
      this.revision += 1;
    }
    if (revision !== this.revision || index !== this.#current.length)
      throw new DamagedFileError(`a change of revision ${this.revision} is missing`);
  }
}

function readLeases(database: BoltReader, leases: LeaseTable): void {
  for (const entry of database.entries(BUCKET.leases)) {
    const { ID, TTL } = decodeRecord(StoredLeaseSchema, entry);
    if (ID === 0n || entry.key.length !== 8 || entry.key.readBigInt64BE() !== ID || TTL > MAX_TTL_SECONDS)
      throw new DamagedFileError(`the lease at byte ${entry.position} is invalid`);
    leases.grant(ID, Math.max(1, Number(TTL)));
  }
}

/** Returns false if the key has lost its lease. etcd logs an error for such a key, and never expires it. */
function addKey(builder: StoreBuilder, file: FileReader, key: ByteString, index: ChangeIndex): boolean {
  const changes = defined(index.changes.get(key));
  const { leases } = builder;
  let before = NO_VERSION;
  let hasLease = true;
  for (const change of changes) {
    const { revision: modRevision, isDeletion, position, length } = change;
    if (isDeletion && modRevision <= index.compactRevision) continue;
    if (before === NO_VERSION) builder.key(key);
    if (isDeletion) {
      throwIfInvalid(checkDeletion(modRevision, before, index), change);
      before = { modRevision, createRevision: 0, version: 0 };
      builder.deletion(modRevision);
      continue;
    }
    const pair = decodeRecord(KeyValueSchema, { value: file.read(position, length), position });
    const version = {
      modRevision,
      createRevision: Number(pair.createRevision),
      version: Number(pair.version),
    };
    const isMisplaced = Number(pair.modRevision) !== modRevision;
    throwIfInvalid(isMisplaced ? 'its own revision' : checkVersion(version, before, index), change);
    before = version;
    // An old version may name a revoked lease, which only a snapshot format with leases can hold.
    if (pair.lease !== 0n && !leases.isUsed) leases.restore(0);
    hasLease = change !== changes.at(-1) || pair.lease === 0n || leases.get(pair.lease) !== undefined;
    builder.version(version, hasLease ? pair.lease : 0n, pair.value);
  }
  return hasLease;
}

function throwIfInvalid(expected: string | undefined, { revision, position }: StoredChange): void {
  if (expected === undefined) return;
  throw new DamagedFileError(
    `the change of revision ${revision} at byte ${position} should have ${expected}`,
  );
}
