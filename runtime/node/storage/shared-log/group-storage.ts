/**
 * The storage of one group: its part of the shared log, and snapshots of its own. While the disk has no room
 * for the log, a file that never grows has the term and the vote.
 */

import { join } from 'node:path';
import type { LogEntry, SnapshotMetadata } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError, RaftError } from '../../../raft/errors.ts';
import { continuesSnapshot, refuseUncovered } from '../../../raft/storage/snapshot-continuity.ts';
import type { DiskImage, SaveBatch, SnapshotWriter, Storage } from '../../../raft/storage/storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  isFullDisk,
  StorageFailedError,
} from '../../../raft/storage/storage-errors.ts';
import { messageOf } from '../../../raft/value-kinds.ts';
import type { FileSystem } from '../file-system.ts';
import type { StorageIdentity } from '../log/segment-header.ts';
import { SnapshotDirectory } from '../snapshots/snapshot-directory.ts';
import { VOTE_FILE, VoteFile } from '../vote-file.ts';
import type { GroupLog } from './group-log.ts';
import type { SharedLog } from './shared-log.ts';

export interface GroupStorageOptions {
  readonly name: string;
  /** For the first start of the group. */
  readonly initialVoters: readonly string[];
  /** That of the host. */
  readonly directory: string;
  readonly files: FileSystem;
  readonly identity: StorageIdentity;
  readonly log: SharedLog;
  readonly onClosed?: () => void;
}

export class GroupStorage implements Storage {
  readonly #options: GroupStorageOptions;
  #snapshots: SnapshotDirectory | null = null;
  #log: GroupLog | null = null;
  /** Null until the disk is full for the first time. */
  #votes: VoteFile | null = null;
  #failure: RaftError | null = null;
  #underWay: Promise<void> | null = null;

  constructor(options: GroupStorageOptions) {
    this.#options = options;
  }

  async open(): Promise<DiskImage> {
    try {
      return await this.#open();
    } catch (cause) {
      const { directory, name } = this.#options;
      throw isFullDisk(cause) ? new DiskFullError(directory, `the files of group ${name}`, cause) : cause;
    }
  }

  async #open(): Promise<DiskImage> {
    const { log, name, initialVoters, files, identity } = this.#options;
    const group = await log.begin(name, initialVoters);
    const directory = snapshotDirectory(this.#options.directory, group);
    if (group.isDamaged) throw lostRecords(this.#options.directory, group);
    files.makeDirectory(directory);
    // The log will start after a snapshot in this directory, so a power loss must not take the directory,
    // or a snapshot that a killed process has renamed without syncing.
    await Promise.all([files.flushDirectory(this.#options.directory), files.flushDirectory(directory)]);
    const health = {
      refuseIfUnusable: () => void this.#usable(),
      fail: (cause: unknown) => this.#fail(cause),
    };
    const snapshots = new SnapshotDirectory({ files, directory, identity }, health);
    this.#log = group;
    this.#snapshots = snapshots;
    snapshots.open();
    snapshots.refuseHole(group.before);
    snapshots.removeOlder();
    const entries = group.open();
    if (entries === undefined) throw missingEntries(directory, group);
    this.#settleVote(group, directory);
    const { metadata: snapshot } = snapshots;
    const kept = await this.#besideSnapshot(group, snapshot, entries);
    return { currentTerm: group.currentTerm, votedFor: group.votedFor, snapshot, log: kept };
  }

  write(batch: SaveBatch): Promise<void> {
    const { log, snapshots } = this.#usable();
    if (this.#underWay !== null)
      throw new BrokenInvariantError(`Cannot write to group ${log.name}: another write is under way.`);
    refuseUncovered(batch.logStart, snapshots.metadata);
    this.#underWay = this.#options.log.save(log, batch).then(
      () => {
        this.#underWay = null;
      },
      (cause: unknown) => {
        this.#underWay = null;
        if (!(cause instanceof DiskFullError)) throw this.#fail(cause);
        this.#saveWithoutSpace(log, batch);
        if (batch.entries.length > 0 || batch.logStart?.keepsRest === false) throw cause;
      },
    );
    return this.#underWay;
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

  readSnapshot(offset: number, maxBytes: number): Uint8Array {
    return this.#usable().snapshots.read(offset, maxBytes);
  }

  async close(): Promise<void> {
    await this.#underWay?.catch(() => undefined);
    this.#log = null;
    this.#votes?.close();
    this.#votes = null;
    await this.#snapshots?.close();
    this.#options.onClosed?.();
  }

  /** The disk may have been full when the server voted last. */
  #settleVote(log: GroupLog, directory: string): void {
    const { files, identity } = this.#options;
    if (!files.list(directory).includes(VOTE_FILE)) return VoteFile.create(files, directory, identity);
    const { currentTerm, votedFor } = VoteFile.read(files, directory);
    const isLater = currentTerm > log.currentTerm;
    const hasVoted = currentTerm === log.currentTerm && log.votedFor === null && votedFor !== null;
    if (!isLater && !hasVoted) return;
    // The file keeps the vote, so the group also starts while the log has no room.
    log.save(
      { kind: 'saved', group: log.group, termAndVote: { currentTerm, votedFor }, logStart: null },
      null,
    );
  }

  /** A new start that keeps the rest may be forgotten: the log then begins earlier than it must. */
  #saveWithoutSpace(log: GroupLog, { termAndVote, logStart }: SaveBatch): void {
    const { files, directory } = this.#options;
    if (termAndVote !== null) {
      this.#votes ??= VoteFile.open(files, snapshotDirectory(directory, log), () => undefined);
      this.#votes.save(termAndVote);
    }
    const keptStart = logStart?.keepsRest === true ? logStart : null;
    log.save({ kind: 'saved', group: log.group, termAndVote, logStart: keptStart }, null);
  }

  /** A crash may have come after a snapshot was committed and before the log recorded its new start. */
  async #besideSnapshot(
    log: GroupLog,
    snapshot: SnapshotMetadata | null,
    entries: readonly LogEntry[],
  ): Promise<readonly LogEntry[]> {
    if (snapshot === null || continuesSnapshot(snapshot, { before: log.before, entries })) return entries;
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
      cause instanceof RaftError
        ? cause
        : new StorageFailedError(
            `Cannot write to group ${name}: ${reason}. Stop the host, look at its disk.`,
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

function lostRecords(path: string, { name }: GroupLog): DamagedStorageError {
  const expected = `all records of group ${name}`;
  return new DamagedStorageError({ path, offset: 0, expected, actual: 'a damaged part of the log' });
}

function missingEntries(path: string, { name, before, lastIndex }: GroupLog): DamagedStorageError {
  const expected = `the entries from ${before + 1} to ${lastIndex} of group ${name}`;
  return new DamagedStorageError({ path, offset: 0, expected, actual: 'only some of them' });
}
