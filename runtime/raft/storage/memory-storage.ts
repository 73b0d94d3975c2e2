/** In-memory storage. It tracks which writes are durable, so that tests can simulate a crash. */

import type { LogEntry, SnapshotMetadata, Term } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../base/errors.ts';
import { atLeast, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { NO_TERM } from '../empty-log.ts';
import { MemoryLog } from './memory-log.ts';
import {
  assertNewerSnapshot,
  MemorySnapshotWriter,
  readChunk,
  type WholeSnapshot,
} from './memory-snapshot.ts';
import { netEntries } from './net-entries.ts';
import { assertCoveredBySnapshot } from './snapshot-continuity.ts';
import type { DiskImage, LogStart, SaveBatch, SnapshotWriter, Storage } from './storage.ts';
import { DiskFullError, StorageFailedError } from './storage-errors.ts';

/** The complete contents of a MemoryStorage, from which another can be created. */
export interface MemoryImage extends DiskImage {
  /** The bytes of the snapshot; empty without a snapshot. */
  readonly snapshotData: Uint8Array;
}

/** One operation of a batch: term and vote, log start, or entries. They are executed in that order. */
type Operation = NonNullable<SaveBatch['termAndVote']> | LogStart | readonly LogEntry[];

export interface MemoryStorageOptions {
  /** The initial contents. Default: empty. A snapshot needs its bytes. */
  readonly image?: (DiskImage & { readonly snapshot: null }) | MemoryImage;
  /**
   * Controls when writes and snapshot commits become durable. Called for each with a function that completes
   * it, which may be called at any time. By default, every write is durable when the call returns.
   */
  readonly completeWhen?: (complete: () => void) => void;
}

const memoryStorageOptions: TypesOf<MemoryStorageOptions> = {
  image: {
    options: {
      currentTerm: atLeast(0),
      votedFor: 'text',
      snapshot: 'object',
      log: 'list',
      snapshotData: 'bytes',
    } satisfies TypesOf<MemoryImage>,
  },
  completeWhen: 'function',
};

interface Contents {
  readonly currentTerm: Term;
  readonly votedFor: DiskImage['votedFor'];
  readonly snapshot: WholeSnapshot | null;
  readonly log: MemoryLog;
}

export class MemoryStorage implements Storage {
  /** Simulates a full disk. A test may change it at any time. */
  isFull = false;
  readonly #completeWhen: MemoryStorageOptions['completeWhen'];
  #synced: Contents;
  #unsynced: readonly Operation[] = [];
  #unsyncedSnapshot: WholeSnapshot | null = null;
  #writer: SnapshotWriter | null = null;
  #failure: StorageFailedError | null = null;
  /** Rejects the pending writes and commits if the disk fails. */
  readonly #abandon = new Set<(failure: StorageFailedError) => void>();
  #settled: Promise<unknown> = Promise.resolve();

  constructor(options: MemoryStorageOptions = {}) {
    validateOptions('MemoryStorage', options, memoryStorageOptions);
    const { image, completeWhen } = options;
    this.#completeWhen = completeWhen;
    this.#synced = contentsOf(image);
  }

  /** The number of operations in the write in progress. */
  get unsyncedCount(): number {
    return this.#unsynced.length;
  }

  /** Whether the commit of a snapshot is pending. */
  get isCommitting(): boolean {
    return this.#unsyncedSnapshot !== null;
  }

  open(): Promise<DiskImage> {
    const image = this.crash();
    this.#synced = contentsOf(image);
    const { currentTerm, votedFor, snapshot, log } = image;
    return Promise.resolve({ currentTerm, votedFor, snapshot, log });
  }

  write(batch: SaveBatch): Promise<void> | void {
    if (this.#failure !== null) throw this.#failure;
    const { termAndVote, logStart, entries } = batch;
    this.#assertContiguous(batch);
    const first = termAndVote === null ? [] : [termAndVote];
    const hasRoom = !this.isFull || (logStart?.keepsRest !== false && netEntries(entries).length === 0);
    const rest = [...(logStart === null ? [] : [logStart]), ...entries];
    this.#unsynced = hasRoom ? [...first, ...rest] : first;
    const full = hasRoom ? null : diskFull();
    if (this.#completeWhen !== undefined) return this.#whenComplete(() => this.#sync(full));
    this.#sync(full);
  }

  hasRoom(): boolean {
    return !this.isFull;
  }

  createSnapshot(metadata: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter {
    this.#assertSnapshotWritable();
    if (this.#writer !== null)
      throw new BrokenInvariantError(
        `Cannot begin a snapshot up to entry ${metadata.lastIncludedIndex}: another one is being written. Discard it first.`,
      );
    const onEnd = () => {
      this.#writer = null;
    };
    const commit = (snapshot: WholeSnapshot) => this.#commit(snapshot);
    this.#writer = new MemorySnapshotWriter(
      { assertWritable: () => this.#assertSnapshotWritable(), commit, onEnd },
      metadata,
    );
    return this.#writer;
  }

  readSnapshot(offset: number, maxBytes: number): Uint8Array {
    if (this.#failure !== null) throw this.#failure;
    return readChunk(this.#synced.snapshot, offset, maxBytes);
  }

  /** Waits for pending writes, so they must complete or fail. */
  async close(): Promise<void> {
    this.#writer?.discard();
    await this.#settled;
    this.#failure ??= new StorageFailedError(
      'Cannot write to this memory storage: it was closed. Open a new one.',
    );
  }

  /**
   * Returns what would survive a crash right now: everything durable, the first `keptCount` operations of the
   * write in progress, and, with `keepsCommit`, the snapshot being committed. This storage is unaffected.
   */
  crash(keptCount = 0, keepsCommit = false): MemoryImage {
    const contents = this.#unsynced.slice(0, keptCount).reduce(withOperation, this.#synced);
    const snapshot = keepsCommit ? (this.#unsyncedSnapshot ?? contents.snapshot) : contents.snapshot;
    const log = contents.log.copy();
    log.settle(snapshot?.metadata ?? null);
    return {
      currentTerm: contents.currentTerm,
      votedFor: contents.votedFor,
      snapshot: snapshot?.metadata ?? null,
      snapshotData: snapshot?.data ?? new Uint8Array(0),
      log: log.entries,
    };
  }

  /** Simulates a failed disk: pending and later writes are rejected. */
  fail(cause: unknown): void {
    this.#failure ??= new StorageFailedError(
      'Cannot write to this memory storage: its disk has failed. Stop the server.',
      { cause },
    );
    for (const abandon of this.#abandon) abandon(this.#failure);
  }

  #assertContiguous({ logStart, entries }: SaveBatch): void {
    const { log, snapshot } = this.#synced;
    assertCoveredBySnapshot(logStart, snapshot?.metadata ?? null);
    if (logStart !== null) log.assertValidStart(logStart);
    const [first] = netEntries(entries);
    if (first !== undefined) log.assertNoGap(first.index, logStart);
  }

  #assertSnapshotWritable(): void {
    if (this.#failure !== null) throw this.#failure;
    if (this.isFull) throw diskFull();
  }

  async #commit(snapshot: WholeSnapshot): Promise<void> {
    assertNewerSnapshot(snapshot.metadata, this.#synced.snapshot?.metadata ?? null);
    this.#unsyncedSnapshot = snapshot;
    const sync = () => {
      this.#synced = { ...this.#synced, snapshot };
      this.#unsyncedSnapshot = null;
    };
    if (this.#completeWhen === undefined) sync();
    else await this.#whenComplete(sync);
  }

  #whenComplete(sync: () => void): Promise<void> {
    const written = new Promise<void>((resolve, reject) => {
      this.#abandon.add(reject);
      this.#completeWhen?.(() => {
        this.#abandon.delete(reject);
        if (this.#failure !== null) return;
        try {
          sync();
          resolve();
        } catch (cause) {
          reject(cause);
        }
      });
    });
    this.#settled = Promise.allSettled([this.#settled, written]);
    return written;
  }

  #sync(full: DiskFullError | null): void {
    this.#synced = this.#unsynced.reduce(applyOperation, this.#synced);
    this.#unsynced = [];
    if (full !== null) throw full;
  }
}

function diskFull(): DiskFullError {
  return new DiskFullError('this memory storage', 'entries', new Error('a test has filled it'));
}

function contentsOf(image: MemoryStorageOptions['image']): Contents {
  if (image === undefined) {
    const log = MemoryLog.of({ log: [], snapshot: null });
    return { currentTerm: NO_TERM, votedFor: null, snapshot: null, log };
  }
  const { currentTerm, votedFor, snapshot: metadata } = image;
  const snapshot = metadata === null ? null : { metadata, data: image.snapshotData };
  return { currentTerm, votedFor, snapshot, log: MemoryLog.of(image) };
}

/** Returns new contents; does not change `contents`. */
function withOperation(contents: Contents, operation: Operation): Contents {
  return applyOperation({ ...contents, log: contents.log.copy() }, operation);
}

/** Changes the log in place. */
function applyOperation(contents: Contents, operation: Operation): Contents {
  if ('currentTerm' in operation)
    return { ...contents, currentTerm: operation.currentTerm, votedFor: operation.votedFor };
  if ('keepsRest' in operation) contents.log.begin(operation);
  else for (const entry of operation) contents.log.put(entry);
  return contents;
}
