/**
 * The `Storage` of one group: its records in the shared log, and its own snapshot directory. While the disk
 * is too full for the log, the term and vote go to a preallocated file.
 */

import { join } from 'node:path';
import type { LogEntry, SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError, RaftError } from '../../../base/errors.ts';
import { messageOf } from '../../../base/value-kinds.ts';
import { assertCoveredBySnapshot, continuesSnapshot } from '../../../raft/storage/snapshot-continuity.ts';
import type { DiskImage, SaveBatch, SnapshotWriter, Storage } from '../../../raft/storage/storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  isShortage,
  ShortageError,
  StorageFailedError,
} from '../../../raft/storage/storage-errors.ts';
import type { FileSystem } from '../../system/file-system.ts';
import { VOTE_FILE } from '../../system/file-system.ts';
import type { StorageIdentity } from '../log/segment-header.ts';
import { removeLeftovers } from '../log/segment-supply.ts';
import { SnapshotDirectory } from '../snapshots/snapshot-directory.ts';
import { VoteFile } from '../vote-file.ts';
import type { GroupLog } from './group-log.ts';
import { MemoryReservation } from './memory-reservation.ts';
import type { SharedLog } from './shared-log.ts';

export interface GroupStorageOptions {
  readonly name: string;
  /** Used only if the group is new. */
  readonly initialVoters: readonly string[];
  /** The host's data directory. */
  readonly directory: string;
  readonly files: FileSystem;
  readonly identity: StorageIdentity;
  readonly log: SharedLog;
  readonly onClosed?: () => void;
}

export class GroupStorage implements Storage {
  readonly sharedLog: object;
  readonly #options: GroupStorageOptions;
  #snapshots: SnapshotDirectory | null = null;
  #log: GroupLog | null = null;
  /** The fallback file for the term and vote. Null until the disk is full for the first time. */
  #votes: VoteFile | null = null;
  /** For the restore of the snapshot that `open` has found. */
  #reservation: MemoryReservation | null = null;
  #failure: RaftError | null = null;
  #pendingWrite: Promise<void> | null = null;

  constructor(options: GroupStorageOptions) {
    this.sharedLog = options.log;
    this.#options = options;
  }

  /**
   * Usually leaves the blocks of the snapshot to `readSnapshot`, which verifies them during the restore that
   * must follow. That saves reading them twice.
   */
  async open(): Promise<DiskImage> {
    try {
      return await this.#open();
    } catch (cause) {
      const { directory, name } = this.#options;
      if (isShortage(cause)) throw new DiskFullError(directory, `the files of group ${name}`, cause);
      throw cause instanceof RaftError ? cause : this.#fail(cause);
    }
  }

  async #open(): Promise<DiskImage> {
    const { log, name, initialVoters, files, identity } = this.#options;
    const group = await log.openGroup(name, initialVoters);
    const directory = snapshotDirectory(this.#options.directory, group);
    if (group.isDamaged) throw lostRecords(this.#options.directory, group);
    files.makeDirectory(directory);
    // The log will be compacted up to a snapshot in this directory. A power loss must therefore lose neither
    // the directory, nor a snapshot that a killed process renamed into it without syncing.
    await Promise.all([files.flushDirectory(this.#options.directory), files.flushDirectory(directory)]);
    const health = {
      throwIfUnusable: () => void this.#usable(),
      fail: (cause: unknown) => this.#fail(cause),
    };
    const snapshots = new SnapshotDirectory({ files, directory, identity }, health);
    this.#log = group;
    this.#snapshots = snapshots;
    // An older snapshot or an incomplete one is about to be deleted, and might be the only intact copy.
    const isTidy = files.list(directory).filter((file) => file !== VOTE_FILE).length <= 1;
    snapshots.open(isTidy);
    snapshots.assertNoGap(group.before);
    snapshots.removeOlder();
    // A crash leaves the snapshot that was being written.
    removeLeftovers({ files, directory });
    const entries = group.open();
    if (entries === undefined) throw missingEntries(directory, group);
    await this.#recoverVote(group, directory);
    const { metadata: snapshot } = snapshots;
    const kept = await this.#reconcileWithSnapshot(group, snapshots, entries);
    this.#reservation = new MemoryReservation(snapshot?.bytes ?? 0);
    return { currentTerm: group.currentTerm, votedFor: group.votedFor, snapshot, log: kept };
  }

  write(batch: SaveBatch): Promise<void> {
    const { log, snapshots } = this.#usable();
    if (this.#pendingWrite !== null)
      throw new BrokenInvariantError(`Cannot write to group ${log.name}: another write is in progress.`);
    assertCoveredBySnapshot(batch.logStart, snapshots.metadata);
    this.#pendingWrite = this.#finishWrite(this.#options.log.save(log, batch), log, batch);
    return this.#pendingWrite;
  }

  async #finishWrite(saved: Promise<unknown>, log: GroupLog, batch: SaveBatch): Promise<void> {
    try {
      await saved;
    } catch (cause) {
      if (!(cause instanceof DiskFullError)) throw this.#fail(cause);
      // Elections must work on a full disk, so the write fails only if it needs space in the log.
      await this.#saveOnFullDisk(log, batch);
      if (batch.entries.length > 0 || batch.logStart?.keepsRest === false) throw cause;
    } finally {
      this.#pendingWrite = null;
    }
  }

  evict(index: number): void {
    if (this.#log !== null) this.#options.log.evict(this.#log, index);
  }

  hasRoom(): boolean {
    return this.#options.log.hasRoom();
  }

  spaceNeed() {
    return this.#options.log.spaceNeed();
  }

  createSnapshot(metadata: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter {
    return this.#usable().snapshots.create(metadata);
  }

  readSnapshot(offset: number, maxBytes: number, buffer?: Uint8Array): Uint8Array {
    const chunk = this.#usable().snapshots.read(offset, maxBytes, buffer);
    this.#reservation?.free(chunk.length);
    return chunk;
  }

  async close(): Promise<void> {
    // The caller of `write` gets its error.
    await this.#pendingWrite?.catch(() => undefined);
    this.#log = null;
    this.#reservation?.free();
    this.#votes?.close();
    this.#votes = null;
    await this.#snapshots?.close();
    this.#options.onClosed?.();
  }

  /**
   * Adopts the term and vote from the vote file if they are newer: the disk may have been full when the
   * server last voted. Forgetting that vote would let it vote twice in one term.
   */
  async #recoverVote(log: GroupLog, directory: string): Promise<void> {
    const { files, identity } = this.#options;
    if (!files.list(directory).includes(VOTE_FILE)) return VoteFile.create(files, directory, identity);
    const { currentTerm, votedFor } = VoteFile.read(files, directory);
    const isLater = currentTerm > log.currentTerm;
    const hasVoted = currentTerm === log.currentTerm && log.votedFor === null && votedFor !== null;
    if (!isLater && !hasVoted) return;
    // Update only the state in memory. The file keeps the vote, so the group can start on a full disk.
    log.save(
      { kind: 'saved', group: log.group, termAndVote: { currentTerm, votedFor }, logStart: null },
      null,
    );
  }

  /**
   * Persists the term and vote in the vote file. If the write also compacts the log, that is applied only in
   * memory; if a crash loses it, the log merely starts earlier than necessary.
   */
  async #saveOnFullDisk(log: GroupLog, { termAndVote, logStart }: SaveBatch): Promise<void> {
    if (termAndVote !== null) {
      this.#votes ??= this.#openVotes(log);
      await this.#votes.save(termAndVote);
    }
    const keptStart = logStart?.keepsRest === true ? logStart : null;
    log.save({ kind: 'saved', group: log.group, termAndVote, logStart: keptStart }, null);
  }

  /** It may be repeated, because opening rewrites whatever a failed sync has left uncertain. */
  #openVotes(log: GroupLog): VoteFile {
    const { files, directory } = this.#options;
    try {
      return VoteFile.open(files, snapshotDirectory(directory, log), () => undefined);
    } catch (cause) {
      throw isShortage(cause) ? new ShortageError(`save the vote of group ${log.name}`, cause) : cause;
    }
  }

  /**
   * Discards a log that does not continue the snapshot. This happens after a crash between committing a
   * received snapshot and recording the new start of the log.
   */
  async #reconcileWithSnapshot(
    log: GroupLog,
    snapshots: SnapshotDirectory,
    entries: readonly LogEntry[],
  ): Promise<readonly LogEntry[]> {
    const { metadata: snapshot } = snapshots;
    if (snapshot === null || continuesSnapshot(snapshot, { before: log.before, entries })) return entries;
    // A damaged snapshot must not replace the log.
    snapshots.verifyBlocks();
    const { lastIncludedIndex: index, lastIncludedTerm: term } = snapshot;
    const logStart = { index, term, keepsRest: false };
    await this.#options.log.save(log, { termAndVote: null, logStart, entries: [] });
    return [];
  }

  #usable(): { readonly log: GroupLog; readonly snapshots: SnapshotDirectory } {
    if (this.#failure !== null) throw this.#failure;
    if (this.#log !== null && this.#snapshots !== null) return { log: this.#log, snapshots: this.#snapshots };
    throw new StorageFailedError(`Cannot use the storage of group ${this.#options.name}: it is not open.`);
  }

  #fail(cause: unknown): RaftError {
    if (cause instanceof DiskFullError || cause instanceof BrokenInvariantError) return cause;
    const { name } = this.#options;
    const reason = messageOf(cause);
    const failure =
      cause instanceof RaftError && !(cause instanceof ShortageError)
        ? cause
        : new StorageFailedError(
            `Cannot write to group ${name}: ${reason}. Stop the host and check its disk.`,
            {
              cause,
            },
          );
    this.#failure ??= failure;
    return failure;
  }
}

export function snapshotDirectory(directory: string, { group }: GroupLog): string {
  return join(directory, `group-${group}`);
}

export function lostRecords(path: string, { name }: GroupLog): DamagedStorageError {
  const expected = `all records of group ${name}`;
  return new DamagedStorageError({ path, offset: 0, expected, actual: 'a damaged region of the log' });
}

export function missingEntries(path: string, { name, before, lastIndex }: GroupLog): DamagedStorageError {
  const expected = `the entries from ${before + 1} to ${lastIndex} of group ${name}`;
  return new DamagedStorageError({ path, offset: 0, expected, actual: 'only some of them' });
}
