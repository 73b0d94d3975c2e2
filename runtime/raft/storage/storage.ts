/** The contract of the storage, which persists the term and vote, the log, and the latest snapshot. */

import type { LogEntry, LogIndex, NodeId, SnapshotMetadata, Term } from '../../../generated/vocabulary.ts';
import type { SpaceNeed } from './space-need.ts';

/** The persistent state from which a server starts. */
export interface DiskImage {
  readonly currentTerm: Term;
  readonly votedFor: NodeId | null;
  /** The metadata of the newest complete snapshot; null without one. readSnapshot returns its bytes. */
  readonly snapshot: SnapshotMetadata | null;
  /**
   * Contiguous and in order. The log starts at or before snapshot.lastIncludedIndex + 1, or at 1 without a
   * snapshot. If it contains the entry at lastIncludedIndex, that entry has lastIncludedTerm. Commands may be
   * read lazily from disk on each access, which can throw DamagedStorageError or StorageFailedError.
   */
  readonly log: readonly LogEntry[];
}

/** The new start of the log. */
export interface LogStart {
  /** The last entry that is no longer needed: a committed snapshot includes it. */
  readonly index: LogIndex;
  readonly term: Term;
  /**
   * True for a compaction: later entries are kept, and the log contains the entry at `index` or starts right
   * after it. False if a snapshot has replaced the whole log.
   */
  readonly keepsRest: boolean;
}

/** Everything to save since the last write started. At least one field is set. */
export interface SaveBatch {
  /**
   * The latest values, or null if unchanged. They must become durable before the rest of the batch, or a
   * crash could leave entries from a term that is newer than the stored `currentTerm`.
   */
  readonly termAndVote: { readonly currentTerm: Term; readonly votedFor: NodeId | null } | null;
  /** Null if the start of the log is unchanged. Applied after termAndVote and before the entries. */
  readonly logStart: LogStart | null;
  /** Lists of entries, oldest first. Each list overwrites the log from its first index onwards. */
  readonly entries: readonly (readonly LogEntry[])[];
}

/** @internal The files of a DiskMachine. Except for `verify`, the methods fail with StorageFailedError. */
export interface MachineFiles {
  readonly maxUnsavedBytes: number;
  /** Null unless they are open. */
  readonly directory: string | null;
  /** While this is true, a restore is of a thin snapshot, and leaves the files alone. */
  isKept: boolean;
  /** Set once a server has run the machine. A close undoes its commands, but not the sessions around it. */
  hasRun: boolean;
  open(directory: string): Promise<number>;
  save(id: number): Promise<void>;
  size(): number;
  read(offset: number, target: Uint8Array): void;
  /** Checks what the latest restore has received. Rejects with the application's error. */
  verify(): Promise<void>;
  close(): Promise<void>;
}

export interface Storage {
  /**
   * Opens the storage and recovers from a crash. Call it once, before any other method. Drops a log that a
   * committed snapshot has superseded.
   *
   * Rejects with DamagedStorageError, ForeignStorageError, OutdatedStorageError, StorageLockedError or
   * StorageFailedError. Never resolves with less than was acknowledged.
   */
  open(): Promise<DiskImage>;
  /**
   * Writes a batch. The whole batch is durable when the call returns undefined or its promise resolves; until
   * then, any prefix of it may be durable. Afterwards, the commands of its entries may be read lazily from
   * disk, as in DiskImage.log. Never called during another write, but a snapshot may be written concurrently.
   * Throws or rejects with:
   * - DiskFullError: the term and vote are durable. The entries, and a `logStart` without `keepsRest`, were
   *   not written, and the log is unchanged. The batch, or a later one that supersedes it, can be retried
   *   once there is space. A batch with neither entries nor such a `logStart` never fails this way.
   * - ShortageError, which only FileStorage throws: the log is unchanged, and the term and vote may not be
   *   durable. Repeat the call later.
   * - StorageFailedError: the contents of the disk are unknown. The storage accepts no more writes, and the
   *   process must stop. Do not retry.
   * - BrokenInvariantError: the entries would leave a gap or precede the start of the log, the log does not
   *   match a `logStart` with `keepsRest`, or `logStart` would drop entries that no committed snapshot
   *   covers. Nothing was changed, but the server must stop.
   */
  write(batch: SaveBatch): Promise<void> | void;
  /** @internal The same object for all servers that share a log, and therefore restart together. */
  readonly sharedLog?: object;
  /** @internal The storage opens, saves and closes them. */
  readonly machineFiles?: MachineFiles | undefined;
  /**
   * @internal Set if the latest snapshot is thin: only this many of its bytes are stored, and the rest is the
   * saved state of `machineFiles`.
   */
  readonly thinBytes?: number | undefined;
  /** @internal Like `createSnapshot`, but the commit saves `machineFiles`, which supply the end. */
  createThinSnapshot?(metadata: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter;
  /** A hint that the commands up to this index will probably not be read again, and need no memory. */
  evict?(index: number): void;
  /**
   * Whether the disk has space beyond what is already allocated. False after an allocation failed on a full
   * disk; proposals should then be rejected before they enter the log. While it is false, each call also
   * retries the allocation in the background, so call it periodically, not for each proposal.
   */
  hasRoom(): boolean;
  /** How much space is needed while the disk is full. Used in messages. */
  spaceNeed?(): SpaceNeed;
  /**
   * Starts a new snapshot. The current one stays until commit(). Throws BrokenInvariantError if another is
   * being written, and StorageFailedError if the storage is closed or has failed.
   */
  createSnapshot(metadata: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter;
  /**
   * Reads the latest committed snapshot from `offset`: at most `maxBytes` and at most 1 MiB. The result is
   * empty at the end of the snapshot. Synchronous, and allowed during writes. The caller owns the bytes.
   * Throws DamagedStorageError if they are corrupt, BrokenInvariantError if there is no snapshot or the
   * offset is past its end, and StorageFailedError if they cannot be read.
   *
   * @param buffer Has at least `maxBytes`. The storage may return a view of it instead of a new array.
   */
  readSnapshot(offset: number, maxBytes: number, buffer?: Uint8Array): Uint8Array;
  /**
   * Waits for the write in progress, discards an uncommitted snapshot, and unlocks the directory. Makes no
   * other data durable.
   */
  close(): Promise<void>;
}

/** Wait for each call to settle before making the next. */
export interface SnapshotWriter {
  /**
   * Appends bytes, copying them before it returns. Throws or rejects with:
   * - DiskFullError: the snapshot is discarded and its space freed. The storage remains usable.
   * - StorageFailedError: as for `write`.
   * - BrokenInvariantError: after discard, commit or a failure.
   */
  append(chunk: Uint8Array): Promise<void> | void;
  /**
   * Resolves with the complete metadata once the snapshot is durable. From then on, readSnapshot and `open`
   * use it. The previous snapshot is deleted only after that, so a crash always leaves one of the two.
   * Rejects as `append` does, or discards the snapshot and rejects with BrokenInvariantError if it is not
   * newer than the current one.
   */
  commit(): Promise<SnapshotMetadata>;
  /** Deletes the snapshot. May be called at any time; has no effect after `commit`. */
  discard(): void;
}

/** The maximum number of bytes that readSnapshot returns. */
export const MAX_SNAPSHOT_READ_BYTES = 1024 * 1024;
