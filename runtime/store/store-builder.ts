/** Builds a store from the versions of its keys, which must arrive in key order. */
import { defined } from '../base/assert.ts';
import type { ByteString } from './byte-string.ts';
import {
  addChange,
  type ChangeBlock,
  ChangeHistory,
  type ListedChange,
  ListedRevisions,
  newChangeBlock,
  reorderChanges,
} from './change-history.ts';
import { CompactedList, LOST_CHANGES } from './compacted-list.ts';
import type { KeyRecord } from './key-record.ts';
import { KEY_BYTES, KeyValueStore, VERSION_BYTES } from './key-value-store.ts';
import type { LeaseTable } from './lease-table.ts';
import { RestoredValueMover } from './older-value-mover.ts';
import type { ValueDisk } from './older-value-writer.ts';
import { emptyContents, type StoreContents } from './store-contents.ts';
import type { Bounds, Version } from './version-rules.ts';

/**
 * The minimum number of revisions per block of the change history. It is small because each revision may have
 * a hundred changes, and sorting a block of ten thousand changes already takes a few milliseconds.
 */
const MIN_REVISIONS = 64;
const MAX_BLOCKS = 64 * 1024;

/** What the parser of a snapshot needs. */
export type Builder = Omit<StoreBuilder, 'list'>;

/** Takes the changes of a listed revision one at a time. */
export interface ChangeList {
  add(change: ListedChange): void;
  /** Returns false if the changes contradict the versions. */
  end(): boolean;
}

export class StoreBuilder {
  /** If false, the parser skips the values, and passes empty ones. */
  readonly keepsValues: boolean = true;
  readonly #contents: StoreContents = emptyContents();
  readonly #blocks: (ChangeBlock | undefined)[];
  readonly #revisionsPerBlock: number;
  /** The changes at `compactRevision`: only its puts, unless that revision is listed. */
  #compacted: ChangeBlock;
  readonly #listed: number[] = [];
  #record: KeyRecord | undefined;
  readonly #mover: RestoredValueMover | undefined;

  /** @param disk Where to spill old values. By default they stay in memory. */
  constructor({ revision, compactRevision }: Bounds, disk?: ValueDisk) {
    if (disk !== undefined) this.#mover = new RestoredValueMover(this.#contents, disk);
    this.#contents.revision = revision;
    this.#contents.compactRevision = compactRevision;
    const span = revision - compactRevision;
    this.#revisionsPerBlock = Math.max(MIN_REVISIONS, Math.ceil(span / MAX_BLOCKS));
    this.#blocks = new Array(Math.floor(span / this.#revisionsPerBlock) + 1).fill(undefined);
    this.#compacted = newChangeBlock(compactRevision, true);
  }

  /** Add all leases to this table before adding the first key. */
  get leases(): LeaseTable {
    return this.#contents.leases;
  }

  /** False if the current key's latest version refers to a lease that does not exist. */
  get hasLease(): boolean {
    const lease = this.#record?.lease ?? 0n;
    return lease === 0n || this.leases.get(lease) !== undefined;
  }

  /** Begins a key, which must come after all others. At least one version must follow, oldest first. */
  key(key: ByteString): void {
    this.#endKey();
    this.#record = this.#contents.records.add(key);
    this.#contents.keyBytes += key.length + KEY_BYTES;
  }

  /** @param value Copied. */
  version(version: Version, lease: bigint, value: Uint8Array): void {
    const record = this.#next(version.modRevision, false);
    record.setVersion(version.modRevision, version.createRevision, version.version);
    record.setLease(lease);
    this.#contents.arena.assign(record, value);
  }

  deletion(modRevision: number): void {
    const record = this.#next(modRevision, true);
    record.setVersion(modRevision, 0, 0);
    record.setLease(0n);
  }

  /**
   * Sets the changes of a revision, in the order in which they were made. Call it after the last key, with
   * ascending revisions. Returns false if the changes contradict the versions.
   */
  list(revision: number, changes: readonly ListedChange[]): boolean {
    this.#listed.push(revision);
    if (revision > this.#contents.compactRevision)
      return changes.length > 0 && reorderChanges(this.#blockOf(revision), revision, changes);
    const list = new CompactedList(this.#compacted.keys);
    for (const change of changes) list.add(change);
    // Releases up to 0.4.0 could omit the start of this list, or all of it. The versions are complete, so
    // they tell which puts are missing. The deletions are lost.
    const puts = Array.from(list.unlisted, (key) => ({ key, isDeletion: false }));
    const completed = list.isComplete ? changes : [LOST_CHANGES, ...puts, ...changes];
    this.#compacted = newChangeBlock(revision, true);
    // The versions that the compacted revision replaced are not in a snapshot.
    for (const { key, isDeletion } of completed)
      addChange(this.#compacted, { key, older: 0 }, isDeletion ? -revision : revision);
    return list.isComplete || list.isSuffix;
  }

  /** Like {@link list}, for changes that arrive one at a time. */
  beginList(revision: number): ChangeList {
    const changes: ListedChange[] = [];
    return { add: (change) => changes.push(change), end: () => this.list(revision, changes) };
  }

  /** Returns the store. Do not use the builder afterwards. */
  finish(): KeyValueStore {
    this.#endKey();
    this.#mover?.end();
    const { compactRevision } = this.#contents;
    const blocks = this.#blocks.filter((block) => block !== undefined);
    const hasWholeList = this.#listed[0] === compactRevision && this.#compacted.keys[0] !== LOST_CHANGES.key;
    return new KeyValueStore({
      ...this.#contents,
      changes: new ChangeHistory(blocks, this.#compacted),
      listed: new ListedRevisions(this.#listed),
      // Only a list has the deletions of the compacted revision. Revision 1 is the empty store and has none.
      hasCompactedChanges: compactRevision <= 1 || hasWholeList,
    });
  }

  /** Moves the latest version, if any, to the old versions, and returns the record for the next one. */
  #next(modRevision: number, isDeletion: boolean): KeyRecord {
    const record = defined(this.#record);
    if (record.modRevision > 0) {
      this.#contents.older.add(record);
      this.#contents.arena.handOver(record);
      this.#mover?.advance();
    }
    if (modRevision >= this.#contents.compactRevision) this.#addChange(record, modRevision, isDeletion);
    this.#contents.versionCount += 1;
    return record;
  }

  /** Adds the change to a block by revision. A block is sorted only when it is first read. */
  #addChange(record: KeyRecord, revision: number, isDeletion: boolean): void {
    const block = revision === this.#contents.compactRevision ? this.#compacted : this.#blockOf(revision);
    addChange(block, record, isDeletion ? -revision : revision);
  }

  #blockOf(revision: number): ChangeBlock {
    const { compactRevision } = this.#contents;
    const at = Math.floor((revision - compactRevision) / this.#revisionsPerBlock);
    this.#blocks[at] ??= newChangeBlock(compactRevision + at * this.#revisionsPerBlock, false);
    return this.#blocks[at];
  }

  #endKey(): void {
    const record = this.#record;
    if (record === undefined) return;
    (record.version > 0 ? this.#contents.live : this.#contents.deleted).append(record.key);
    if (record.version === 0) this.#contents.deletedKeyBytes += record.key.length + KEY_BYTES + VERSION_BYTES;
    if (record.lease !== 0n) this.leases.attach(record.key, record.lease);
    this.#record = undefined;
  }
}
