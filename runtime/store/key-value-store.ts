/**
 * The key-value store, with the data model of etcd: it keeps all versions of each key since the last
 * compaction.
 */
import type { DeleteRangeAnswer, KeyValue, PutAnswer, SizeAnswer } from './answers.ts';
import type { ByteString } from './byte-string.ts';
import type { ChangeCursor, ChangeHistory } from './change-history.ts';
import { type KeyRecord, type KeyVersion, newRecord } from './key-record.ts';
import type { KeyTable } from './key-table.ts';
import type { LeaseTable } from './lease-table.ts';
import type { OlderValues } from './older-value-mover.ts';
import type { OlderVersions } from './older-versions.ts';
import { mergeKeys, type OrderedKeys } from './ordered-keys.ts';
import { endOf } from './range-arrangement.ts';
import type { DeleteRangeRequest, KeyRange, PutRequest } from './requests.ts';
import { emptyContents } from './store-contents.ts';
import { type Hold, type Moment, StoreHolds } from './store-holds.ts';
import type { ValueArena } from './value-arena.ts';
import { putAt, VisibleVersions, versionAt } from './version-reading.ts';

/** Approximate memory of a key without its bytes and versions: entries in an index and a table. */
export const KEY_BYTES = 60;
/** Approximate memory of a version without its value. */
const VERSION_BYTES = 120;

/** What reads of single keys need. */
export type ReadableStore = Pick<KeyValueStore, 'revision' | 'latest' | 'valueOf'>;

export class KeyValueStore {
  /** The store attaches and detaches keys. */
  readonly leases: LeaseTable;
  #revision: number;
  #compactRevision: number;
  /** True if the present command has already created its revision. */
  #hasChanged = false;
  /** The revision before a command that runs in slices; undefined otherwise. */
  #completeRevision: number | undefined;
  #versionCount: number;
  #keyBytes: number;
  /** The memory of deleted keys, without those of a restored snapshot. */
  #deletedKeyBytes = 0;
  readonly #records: KeyTable<KeyRecord>;
  readonly #living: OrderedKeys;
  readonly #deleted: OrderedKeys;
  readonly #changes: ChangeHistory;
  #hasCompactedChanges: boolean;
  readonly #older: OlderVersions;
  readonly #arena: ValueArena;
  readonly #holds = new StoreHolds();

  /** @param contents The store owns them afterwards. */
  constructor(contents = emptyContents()) {
    this.#revision = contents.revision;
    this.#compactRevision = contents.compactRevision;
    this.#versionCount = contents.versionCount;
    this.#keyBytes = contents.keyBytes;
    this.#records = contents.records;
    this.#living = contents.living;
    this.#deleted = contents.deleted;
    this.#changes = contents.changes;
    this.#hasCompactedChanges = contents.hasCompactedChanges;
    this.#older = contents.older;
    this.#arena = contents.arena;
    this.leases = contents.leases;
  }

  get revision(): number {
    return this.#revision;
  }

  get compactRevision(): number {
    return this.#compactRevision;
  }

  /** The readable revisions: the last complete revision, and the last compaction. */
  get moment(): Moment {
    return { revision: this.#completeRevision ?? this.#revision, compactRevision: this.#compactRevision };
  }

  /** Begins a command that runs in slices. Until it ends, readers see the store as it is now. */
  beginSlices(): void {
    this.begin();
    this.#completeRevision = this.#revision;
  }

  endSlices(): void {
    this.#completeRevision = undefined;
  }

  /** Begins a command. All its changes get the same revision. */
  begin(): void {
    this.#hasChanged = false;
  }

  /** A key with its latest version; undefined if it does not exist. */
  latest(key: ByteString): KeyRecord | undefined {
    const record = this.#records.get(key);
    return record === undefined || record.version === 0 ? undefined : record;
  }

  exists(key: ByteString): boolean {
    return this.latest(key) !== undefined;
  }

  /** The key must exist if the request keeps its value or its lease. The lease must exist. */
  put(request: PutRequest): PutAnswer {
    const { key, ignoreValue, ignoreLease } = request;
    const before = this.latest(key);
    const prevKv = request.prevKv && before !== undefined ? this.pair(key, before) : undefined;
    const value = ignoreValue && before !== undefined ? this.#arena.valueOf(before) : request.value;

    const record = this.#nextVersion(key);
    if (!ignoreLease) this.#setLease(record, request.lease);
    this.#arena.place(record, value);
    return { kind: 'put', revision: record.modRevision, prevKv };
  }

  /** As {@link put}, for a request without options and without a lease. Returns the revision. */
  putPlain(key: ByteString, value: Uint8Array): number {
    const record = this.#nextVersion(key);
    this.#setLease(record, 0n);
    this.#arena.place(record, value);
    return record.modRevision;
  }

  deleteRange(request: DeleteRangeRequest): DeleteRangeAnswer {
    const keys = this.livingKeys(request);
    const prevKvs = request.prevKv ? this.pairs(request) : [];
    if (keys.length > 0) this.deleteKeys(keys);
    return { kind: 'deleteRange', revision: this.#revision, deleted: keys.length, prevKvs };
  }

  /** Deletes consecutive existing keys; at least one. */
  deleteKeys(keys: readonly ByteString[]): void {
    const revision = this.#change();
    for (const key of keys) this.#markDeleted(this.#records.get(key) as KeyRecord, revision);
    this.#living.remove(keys[0] as ByteString, `${keys.at(-1)}\0` as ByteString);
  }

  /** The number of existing keys in a range. */
  count({ key, rangeEnd }: KeyRange): number {
    if (rangeEnd === '') return this.exists(key) ? 1 : 0;
    return this.#living.count(key, endOf(rangeEnd));
  }

  /** The first `limit` existing keys in a range, in order. */
  livingKeys({ key, rangeEnd }: KeyRange, limit?: number): ByteString[] {
    if (rangeEnd === '') return this.exists(key) ? [key] : [];
    return this.#living.slice(key, endOf(rangeEnd), limit);
  }

  /** The number of keys in a range, including deleted keys that still have versions. */
  countWithDeleted(range: KeyRange): number {
    return this.count(range) + this.#deleted.count(range.key, endOf(range.rangeEnd));
  }

  /** The total size of the values in a range, in bytes. */
  valueBytes(range: KeyRange): number {
    let bytes = 0;
    for (const key of this.livingKeys(range)) bytes += this.#records.get(key)?.length ?? 0;
    return bytes;
  }

  /** The first `limit` pairs of a range, at the present revision. */
  pairs(range: KeyRange, limit?: number): KeyValue[] {
    return this.livingKeys(range, limit).map((key) => this.pair(key, this.#records.get(key) as KeyRecord));
  }

  pair(key: ByteString, version: KeyVersion): KeyValue {
    const { createRevision, modRevision, version: count, lease } = version;
    return { key, createRevision, modRevision, version: count, lease, value: this.#arena.valueOf(version) };
  }

  /**
   * Compacts the store up to a revision, which must be later than the last compaction and not in the future.
   */
  compact(revision: number): void {
    this.#compactRevision = revision;
    this.#hasCompactedChanges = true;
  }

  /**
   * Continues at a higher revision, and compacts the store there. So watchers of revisions that another store
   * has created since get the refusal `compacted`, and read everything again.
   */
  skipRevisions(count: number): void {
    this.#revision += count;
    this.compact(this.#revision);
  }

  /** The first revision with all its changes. A watcher that has seen all before it misses nothing. */
  get firstWatchable(): number {
    return this.#hasCompactedChanges ? this.#compactRevision : this.#compactRevision + 1;
  }

  /**
   * Whether a new watcher may start at the compacted revision after a restore, although its deletions are not
   * in a snapshot. A revision without puts had only deletions: a client that has not seen them must read
   * again. At the latest revision that would not help, because the client would start there again.
   */
  mayStartAt(revision: number): boolean {
    if (revision !== this.#compactRevision) return false;
    return revision === this.moment.revision || this.#changes.from(revision).revision === revision;
  }

  /** The changes from a revision on, which must be watchable. Changes after {@link moment} are incomplete. */
  changesFrom(revision: number): ChangeCursor {
    return this.#changes.from(revision);
  }

  /** Keeps all readable versions, even if they are compacted meanwhile, until the hold is released. */
  hold(): Hold {
    const { last: living } = this.#living;
    const { last: deleted } = this.#deleted;
    const lastKey = living < deleted ? deleted : living;
    const hold = { ...this.moment, lastKey };
    this.#holds.take(hold);
    return hold;
  }

  release(hold: Hold): void {
    this.#holds.release(hold);
  }

  /**
   * Frees the versions that were replaced by the next `most` compacted changes, unless they are held. True if
   * none is left.
   */
  sweep(most: number): boolean {
    const upTo = this.#holds.freeableUpTo(this.#compactRevision);
    for (let left = most; left > 0; left--) {
      const change = this.#changes.firstUpTo(upTo);
      if (change === undefined) return this.#arena.evacuate(left);
      this.#free(change.row);
      if (change.isDeletion) this.#freeDeletion(change);
      change.advance();
    }
    return this.#changes.firstUpTo(upTo) === undefined && this.#arena.evacuate(most);
  }

  /** True if all compacted versions have been freed and no chunk is being evacuated. */
  get isSwept(): boolean {
    return this.#changes.firstUpTo(this.#compactRevision) === undefined && !this.#arena.isEvacuating;
  }

  /** Approximate memory of leases, and of keys and versions without values. */
  get indexBytes(): number {
    return this.#keyBytes + this.#versionCount * VERSION_BYTES + this.leases.bytes;
  }

  /** Approximate memory of the store. */
  get bytes(): number {
    return this.indexBytes + this.#arena.heldBytes;
  }

  /** The part of {@link bytes} that earlier versions in memory and deleted keys take. */
  get historyBytes(): number {
    return this.#arena.olderBytes + this.#older.count * VERSION_BYTES + this.#deletedKeyBytes;
  }

  /** Starts to free memory in partly used chunks. {@link sweep} does the work. */
  defragment(): void {
    this.#arena.defragment();
  }

  size(): SizeAnswer {
    const { isSwept, bytes } = this;
    const bytesInUse = this.indexBytes + this.#arena.liveBytes;
    return { kind: 'size', ...this.moment, bytes, bytesInUse, isSwept };
  }

  /** The first `most` keys of `[start, end)` in order, including deleted keys that still have versions. */
  keysFrom(start: ByteString, end: ByteString | undefined, most?: number): readonly ByteString[] {
    return mergeKeys(this.#living.slice(start, end, most), this.#deleted.slice(start, end, most), most);
  }

  /** As {@link keysFrom}, without an end. */
  recordsFrom(from: ByteString, most: number): KeyRecord[] {
    return this.keysFrom(from, undefined, most).map((key) => this.#records.get(key) as KeyRecord);
  }

  /** The version of a key at a revision; undefined if the key did not exist then. */
  versionAt(key: ByteString, revision: number): KeyVersion | undefined {
    const record = this.#records.get(key);
    return record === undefined ? undefined : versionAt(this.#older, record, revision);
  }

  /** The version of a key that was put at exactly this revision; undefined if it has been compacted. */
  putAt(record: KeyRecord, revision: number): KeyVersion | undefined {
    return putAt(this.#older, record, revision);
  }

  /** The versions of a key that are visible at a moment. */
  versionsOf(record: KeyRecord, moment: Moment): VisibleVersions {
    return new VisibleVersions(this.#older, record, moment);
  }

  /** For an {@link OlderValueMover}. */
  get olderValues(): OlderValues {
    return {
      older: this.#older,
      arena: this.#arena,
      changesAfter: (revision) => this.#changes.from(Math.max(revision, this.#compactRevision) + 1),
      lastRevision: () => this.moment.revision,
    };
  }

  valueOf(version: KeyVersion): Uint8Array {
    return this.#arena.valueOf(version);
  }

  #change(): number {
    if (!this.#hasChanged) this.#revision += 1;
    this.#hasChanged = true;
    return this.#revision;
  }

  /** Begins the next version of a key, which has no value yet. The key may be new. */
  #nextVersion(key: ByteString): KeyRecord {
    const revision = this.#change();
    const known = this.#records.get(key);
    const record = known ?? this.#addKey(key);
    if (known !== undefined) this.#supersede(record);
    if (record.version === 0) {
      if (known !== undefined) this.#forgetDeletion(key);
      this.#living.insert(key);
      record.createRevision = revision;
    }
    this.#changes.add(record, revision, false);
    record.modRevision = revision;
    record.version += 1;
    return record;
  }

  #addKey(key: ByteString): KeyRecord {
    const record = newRecord(key);
    this.#records.set(key, record);
    this.#versionCount += 1;
    this.#keyBytes += key.length + KEY_BYTES;
    return record;
  }

  #markDeleted(record: KeyRecord, revision: number): void {
    this.#supersede(record);
    this.#changes.add(record, revision, true);
    record.modRevision = revision;
    record.createRevision = 0;
    record.version = 0;
    this.#setLease(record, 0n);
    this.#deleted.insert(record.key);
    this.#deletedKeyBytes += record.key.length + KEY_BYTES + VERSION_BYTES;
  }

  #forgetDeletion(key: ByteString): void {
    this.#deleted.remove(key, `${key}\0` as ByteString);
    this.#deletedKeyBytes = Math.max(0, this.#deletedKeyBytes - key.length - KEY_BYTES - VERSION_BYTES);
  }

  #setLease(record: KeyRecord, lease: bigint): void {
    if (record.lease === lease) return;
    if (record.lease !== 0n) this.leases.detach(record.key, record.lease);
    if (lease !== 0n) this.leases.attach(record.key, lease);
    record.lease = lease;
  }

  /** Turns the latest version into an earlier one, with its value. */
  #supersede(record: KeyRecord): void {
    this.#older.add(record);
    this.#arena.handOver(record, record.older);
    this.#versionCount += 1;
  }

  #free(row: number): void {
    const version = this.#older.remove(row);
    if (version === undefined) return;
    this.#arena.releaseOlder(version);
    this.#versionCount -= 1;
  }

  /** A compacted deletion is not visible itself. Frees it, and the key if it was not set again. */
  #freeDeletion({ record, revision }: ChangeCursor): void {
    if (record.modRevision > revision) {
      const row = this.#older.lastUpTo(record, revision);
      if (this.#older.read(row)?.version === 0) this.#free(row);
    } else if (record.version === 0 && this.#records.get(record.key) === record) {
      this.#records.delete(record.key);
      this.#forgetDeletion(record.key);
      this.#keyBytes -= record.key.length + KEY_BYTES;
      this.#versionCount -= 1;
    }
  }
}
