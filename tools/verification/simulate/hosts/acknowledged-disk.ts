/**
 * Tracks what a replica's storage has acknowledged as durable. The invariants treat this as the replica's
 * disk, and the storage must return all of it when it is reopened.
 */

import {
  type LogEntry,
  type LogIndex,
  type LogPosition,
  LogRecord,
  type NodeId,
  type SnapshotMetadata,
  type Term,
} from '../../../../generated/vocabulary.ts';
import { MemoryLog } from '../../../../runtime/raft/storage/memory-log.ts';
import { netEntries } from '../../../../runtime/raft/storage/net-entries.ts';
import type { DiskImage, SaveBatch, Storage } from '../../../../runtime/raft/storage/storage.ts';
import { DamagedStorageError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { type DiskView, survivingLog } from '../../../../spec/properties/cluster-view.ts';
import type { Life } from '../life.ts';

const damage = { path: 'log', offset: 0, expected: 'a checksum', actual: 'another one' };
const nowhere: LogPosition = { index: 0 as LogIndex, term: 0 as Term };
const nameOf = ({ index, term }: LogEntry) => `${index}@${term}`;

export class AcknowledgedDisk implements DiskView {
  currentTerm = 0 as Term;
  votedFor: NodeId | null = null;
  snapshot: SnapshotMetadata | null = null;
  logStart = nowhere;
  changes = 0;
  /** If true, opening the group fails with DamagedStorageError. */
  isDamaged = false;
  readonly #fail: (seen: string) => void;
  #held = MemoryLog.of({ log: [], snapshot: null });
  /** An unacknowledged write may have replaced the entries from this index on. */
  #uncertainFrom = Number.POSITIVE_INFINITY;
  /**
   * Each written entry, with the copy that the storage received. The server only ever gets the original,
   * because the invariants compare entries by identity, and keep them after their file is deleted.
   */
  readonly #written = new Map<string, { readonly entry: LogEntry; stored: LogEntry }>();

  constructor(fail: (seen: string) => void) {
    this.#fail = fail;
  }

  get log(): readonly LogEntry[] {
    return this.#held.entries;
  }

  /** Wraps the storage, to record and check what it acknowledges. */
  watch(storage: Storage, life: Life, onClosed: () => void): Storage {
    return {
      ...(storage.sharedLog && { sharedLog: storage.sharedLog }),
      open: async () => {
        if (this.isDamaged) throw new DamagedStorageError(damage);
        const image = await storage.open();
        return life.isAlive ? this.#reopen(image) : image;
      },
      write: async (batch) => {
        if (!life.isAlive) return await new Promise(() => undefined);
        const copies = this.#begin(batch);
        await storage.write({ ...batch, entries: batch.entries.length === 0 ? [] : [copies] });
        if (life.isAlive) this.#acknowledge(batch);
      },
      createSnapshot: (metadata) => {
        const writer = storage.createSnapshot(metadata);
        const commit = async () => {
          const snapshot = await writer.commit();
          if (life.isAlive) this.snapshot = snapshot;
          this.changes += 1;
          return snapshot;
        };
        return { append: (piece) => writer.append(piece), discard: () => writer.discard(), commit };
      },
      hasRoom: () => storage.hasRoom(),
      readSnapshot: (offset, maxBytes) => storage.readSnapshot(offset, maxBytes),
      close: () => storage.close().finally(onClosed),
    };
  }

  /** Records that a write has begun. Returns copies of its entries, to be passed to the storage. */
  #begin({ logStart, entries }: SaveBatch): readonly LogEntry[] {
    // Before the log start moves, read every entry back: it must be intact even if a compaction of the shared
    // log has relocated it.
    if (logStart !== null) for (const entry of this.log) this.#readBack(entry);
    const added = netEntries(entries);
    this.#uncertainFrom = logStart?.keepsRest === false ? 0 : (added[0]?.index ?? Number.POSITIVE_INFINITY);
    return added.map((entry) => {
      const stored = new LogRecord(entry, entry.command);
      this.#written.set(nameOf(entry), { entry, stored });
      return stored;
    });
  }

  #acknowledge({ termAndVote, logStart, entries }: SaveBatch): void {
    this.changes += 1;
    this.#uncertainFrom = Number.POSITIVE_INFINITY;
    Object.assign(this, termAndVote);
    if (logStart !== null) this.#held.begin(logStart);
    if (this.#held.before === logStart?.index) this.logStart = { index: logStart.index, term: logStart.term };
    for (const entry of netEntries(entries)) this.#held.put(entry);
  }

  /** Checks that no acknowledged entry or snapshot was lost. The invariants check the term and the vote. */
  #reopen(image: DiskImage): DiskImage {
    const { currentTerm, votedFor, snapshot } = image;
    const start = snapshot ? { index: snapshot.lastIncludedIndex, term: snapshot.lastIncludedTerm } : nowhere;
    const log = image.log.filter(({ index }) => index > start.index).map((stored) => this.#original(stored));
    if (start.index < (this.snapshot?.lastIncludedIndex ?? 0))
      this.#fail('An acknowledged snapshot is lost.');
    Object.assign(this, { currentTerm, votedFor, snapshot });
    for (const entry of survivingLog(this).log) {
      const isNeeded = entry.index > start.index && entry.index < this.#uncertainFrom;
      if (isNeeded && log[entry.index - start.index - 1] !== entry)
        this.#fail(`The acknowledged entry ${nameOf(entry)} is lost.`);
    }
    this.changes += 1;
    this.logStart = start;
    this.#held = MemoryLog.of({ log, snapshot });
    return { ...image, log };
  }

  #original(stored: LogEntry): LogEntry {
    const written = this.#written.get(nameOf(stored));
    if (written !== undefined) written.stored = stored;
    this.#readBack(stored);
    return written?.entry ?? stored;
  }

  #readBack(position: LogEntry): void {
    const written = this.#written.get(nameOf(position));
    if (written === undefined || !isIntact(written.entry, written.stored))
      this.#fail(`Entry ${nameOf(position)} is not what was written.`);
  }
}

/** An entry that cannot be read for a moment is not lost. */
function isIntact(entry: LogEntry, stored: LogEntry): boolean {
  try {
    return Buffer.compare(entry.command, stored.command) === 0;
  } catch (cause) {
    return String(cause).includes('EMFILE');
  }
}
