/**
 * Stores a server's term, vote, log and snapshot in a directory. README.md in this folder describes the
 * formats and their reasons.
 */

import { dirname, join, resolve } from 'node:path';
import { isWellFormedText } from '../../../generated/messages/utf8.ts';
import type { LogEntry, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError, InvalidOptionsError, RaftError } from '../../raft/errors.ts';
import { atLeast, refuseOptions, type TypesOf } from '../../raft/option-checks.ts';
import type { EntryCodec } from '../../raft/storage/entry-codec.ts';
import { netEntries } from '../../raft/storage/net-entries.ts';
import { continuesSnapshot, refuseUncovered } from '../../raft/storage/snapshot-continuity.ts';
import { describeNeed, type SpaceNeed } from '../../raft/storage/space-need.ts';
import type { DiskImage, LogStart, SaveBatch, SnapshotWriter, Storage } from '../../raft/storage/storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  ForeignStorageError,
  isFullDisk,
  StorageFailedError,
} from '../../raft/storage/storage-errors.ts';
import { messageOf } from '../../raft/value-kinds.ts';
import { type FileSystem, nodeFileSystem } from './file-system.ts';
import { DirectoryLock } from './lock/directory-lock.ts';
import { type LogDirectory, recoverLog } from './log/log-recovery.ts';
import type { LogReplay } from './log/log-replay.ts';
import { LogWriter } from './log/log-writer.ts';
import { repeatLastBatch } from './log/repeat-last-batch.ts';
import { describeIdentity, ordinalOf, type StorageIdentity } from './log/segment-header.ts';
import { removeLeftovers } from './log/segment-supply.ts';
import { spaceNeedOf } from './missing-space.ts';
import { LARGEST_SEGMENT_BYTES, roundUpToDiskBlock, SMALLEST_SEGMENT_BYTES } from './sectors.ts';
import { SnapshotDirectory } from './snapshots/snapshot-directory.ts';
import { snapshotPositionOf } from './snapshots/snapshot-format.ts';
import { SyncRecord } from './sync-record.ts';
import { VOTE_FILE, VoteFile, type VoteRecord } from './vote-file.ts';

export interface FileStorageOptions extends StorageIdentity {
  /** Created if it is missing. No other server may use it. */
  readonly directory: string;
  readonly codec: EntryCodec;
  /**
   * The size of a log segment. Default: 16 MiB; from 8192 bytes to 2 GiB. A larger batch gets a larger
   * segment.
   */
  readonly segmentBytes?: number;
  /**
   * A batch of up to this size is written and synced before `write` returns. This blocks the event loop, but
   * avoids the detour through the thread pool. Default: 8 KiB; 0 for never. While the disk takes more than
   * 10 ms for such a batch, it is written in the background.
   */
  readonly synchronousBytes?: number;
  readonly files?: FileSystem;
  /**
   * @internal Called if a part of the log cannot be read although later batches can. Then `open` does not
   * refuse the log: the lost entries have no command. Only for logs that are never truncated.
   */
  readonly onLostEntries?: (damage: DamagedStorageError) => void;
}

const fileStorageOptions: TypesOf<FileStorageOptions> = {
  clusterId: 'text',
  nodeId: 'text',
  directory: 'text',
  codec: 'object',
  segmentBytes: { ...atLeast(0), most: LARGEST_SEGMENT_BYTES },
  synchronousBytes: atLeast(0),
  files: 'object',
  onLostEntries: 'unlisted',
};

const DEFAULT_SEGMENT_BYTES = 16 * 1024 * 1024;
const DEFAULT_SYNCHRONOUS_BYTES = 8 * 1024;

/** The open files of the storage. */
interface Opened {
  readonly lock: DirectoryLock;
  readonly votes: VoteFile;
  readonly writer: LogWriter;
  readonly syncs: SyncRecord;
}

export class FileStorage implements Storage {
  readonly #options: FileStorageOptions;
  readonly #files: FileSystem;
  readonly #place: LogDirectory;
  readonly #snapshots: SnapshotDirectory;
  #opened: Opened | null = null;
  #failure: StorageFailedError | null = null;
  #underWay: Promise<void> | null = null;

  constructor(options: FileStorageOptions) {
    refuseOptions('FileStorage', options, fileStorageOptions);
    const { clusterId, nodeId, files = nodeFileSystem, segmentBytes = DEFAULT_SEGMENT_BYTES } = options;
    for (const id of [clusterId, nodeId]) refuseId(id);
    this.#options = options;
    this.#files = files;
    const bytes = Math.max(SMALLEST_SEGMENT_BYTES, roundUpToDiskBlock(segmentBytes));
    const directory = resolve(options.directory);
    this.#place = { files, directory, identity: { clusterId, nodeId }, segmentBytes: bytes };
    this.#snapshots = new SnapshotDirectory(
      { files, directory, identity: options },
      { refuseIfUnusable: () => void this.#healthy(), fail: (cause) => this.#fail(cause) },
    );
  }

  async open(): Promise<DiskImage> {
    let lock: DirectoryLock | null = null;
    let votes: VoteFile | null = null;
    let syncs: SyncRecord | null = null;
    try {
      this.#makeDirectory();
      lock = DirectoryLock.acquire(this.#files, this.#place.directory);
      syncs = new SyncRecord(this.#files, this.#place.directory);
      votes = this.#openVotes();
      this.#snapshots.open();
      removeLeftovers(this.#place);
      const { image, writer } = await this.#openLog(votes, syncs);
      this.#opened = { lock, votes, writer, syncs };
      return image;
    } catch (cause) {
      if (!(cause instanceof RaftError)) syncs?.forget();
      await this.#snapshots.close();
      votes?.close();
      lock?.release();
      throw cause instanceof RaftError ? cause : this.#failed('open', cause);
    }
  }

  write(batch: SaveBatch): Promise<void> | void {
    const opened = this.#usable();
    try {
      refuseUncovered(batch.logStart, this.#snapshots.metadata);
      const { termAndVote, logStart } = batch;
      if (typeof termAndVote?.votedFor === 'string') refuseId(termAndVote.votedFor);
      if (termAndVote !== null) opened.votes.save(termAndVote);
      if (logStart?.keepsRest === true) this.#forgetUpTo(opened, logStart.index);
      const written = this.#writeLog(opened, logStart, netEntries(batch.entries));
      if (written === undefined) return;
      this.#underWay = written.then(
        () => {
          this.#underWay = null;
        },
        (cause: unknown) => {
          this.#underWay = null;
          throw this.#fail(cause);
        },
      );
      return this.#underWay;
    } catch (cause) {
      throw this.#fail(cause);
    }
  }

  /** The latest cluster version that this server has met. */
  get clusterVersion(): number {
    return this.#healthy().votes.clusterVersion;
  }

  /**
   * From now on, earlier builds refuse the directory. If the disk fails, the next write throws the error,
   * so that nothing which needs this version is stored without it.
   */
  raiseClusterVersion(version: number): void {
    try {
      this.#opened?.votes.raiseClusterVersion(version);
    } catch (cause) {
      this.#fail(cause);
    }
  }

  hasRoom(): boolean {
    return this.#healthy().writer.hasRoom();
  }

  spaceNeed(): SpaceNeed {
    return spaceNeedOf(this.#files, this.#place);
  }

  createSnapshot(metadata: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter {
    return this.#snapshots.create(metadata);
  }

  readSnapshot(offset: number, maxBytes: number): Uint8Array {
    return this.#snapshots.read(offset, maxBytes);
  }

  async close(): Promise<void> {
    await this.#underWay?.catch(() => undefined);
    const opened = this.#opened;
    this.#opened = null;
    await this.#snapshots.close();
    if (opened === null) return;
    await opened.writer.close();
    opened.votes.close();
    if (this.#failure === null) opened.syncs.end(opened.writer.lastSequence);
    opened.lock.release();
  }

  #writeLog(
    opened: Opened,
    logStart: LogStart | null,
    entries: readonly LogEntry[],
  ): Promise<void> | undefined {
    const { votes, writer } = opened;
    const restartsAfter = logStart?.keepsRest === false ? logStart : null;
    if (entries.length === 0 && restartsAfter === null) return;
    const lastTerm = entries.at(-1)?.term ?? restartsAfter?.term ?? 0;
    if (lastTerm > votes.record.currentTerm) {
      throw new BrokenInvariantError(
        `Cannot save an entry of term ${lastTerm}: the saved term is ${votes.record.currentTerm}.`,
      );
    }
    const written = writer.append({ restartsAfter, entries }) ?? undefined;
    if (restartsAfter === null) return written;
    const forget = () => this.#forgetUpTo(opened, restartsAfter.index);
    if (written === undefined) forget();
    return written?.then(forget);
  }

  /**
   * Releases segments that contain only entries up to `index`, so that they are reused. The log that `open`
   * finds later begins at or before the next entry.
   */
  #forgetUpTo({ votes, writer }: Opened, index: number): void {
    writer.startAfter(index);
    const firstSegment = writer.oldestNeeded(index + 1);
    if (firstSegment === null || firstSegment === votes.record.firstSegment) return;
    votes.save({ firstSegment });
    writer.release(firstSegment);
  }

  /** Returns the open files if no other write is in progress. */
  #usable(): Opened {
    const opened = this.#healthy();
    if (this.#underWay === null) return opened;
    throw new BrokenInvariantError(`Cannot write to ${this.#place.directory}: another write is under way.`);
  }

  #healthy(): Opened {
    const { directory } = this.#place;
    if (this.#failure !== null) {
      throw new StorageFailedError(this.#failure.message, { cause: this.#failure.cause });
    }
    if (this.#opened !== null) return this.#opened;
    throw new StorageFailedError(`Cannot use ${directory}: it is not open. Open it.`);
  }

  #makeDirectory(): void {
    const { directory } = this.#place;
    this.#files.makeDirectory(directory);
    this.#files.flushDirectorySync(dirname(directory));
  }

  #openVotes(): VoteFile {
    const { directory } = this.#place;
    const names = this.#files.list(directory);
    if (!names.includes(VOTE_FILE)) {
      if (names.some((name) => ordinalOf(name) !== null || snapshotPositionOf(name) !== null)) {
        const path = join(directory, VOTE_FILE);
        throw new DamagedStorageError({
          path,
          offset: 0,
          expected: 'the term and the vote that belong to the log',
          actual: 'no file',
        });
      }
      VoteFile.create(this.#files, directory, this.#options);
    }
    return VoteFile.open(this.#files, directory, (record) => this.#checkIdentity(record));
  }

  #checkIdentity(record: VoteRecord): void {
    const { clusterId, nodeId } = this.#options;
    if (record.clusterId === clusterId && record.nodeId === nodeId) return;
    throw new ForeignStorageError({
      path: this.#place.directory,
      expected: describeIdentity(this.#options),
      actual: describeIdentity(record),
    });
  }

  async #openLog(votes: VoteFile, syncs: SyncRecord): Promise<{ image: DiskImage; writer: LogWriter }> {
    const { codec, synchronousBytes = DEFAULT_SYNCHRONOUS_BYTES, onLostEntries = null } = this.#options;
    const { currentTerm, votedFor, firstSegment, sequence } = votes.record;
    const recovered = recoverLog(this.#place, {
      accept: ({ before }) => {
        this.#snapshots.refuseHole(before);
        votes.upgrade();
      },
      codec,
      currentTerm,
      firstSegment,
      isNew: sequence === 1,
      onLostEntries,
      syncs,
    });
    const writer = new LogWriter(this.#place, { codec, synchronousBytes }, recovered);
    try {
      await writer.start(recovered, firstSegment);
      syncs.begin(await repeatLastBatch(recovered, writer, syncs));
    } catch (cause) {
      await writer.close();
      throw cause;
    }
    this.#snapshots.removeOlder();
    const log = this.#logBesideSnapshot(recovered.replay, writer);
    return { image: { currentTerm, votedFor, snapshot: this.#snapshots.metadata, log }, writer };
  }

  /** A crash may have come after a snapshot was committed and before the log recorded its new start. */
  #logBesideSnapshot({ before, log }: LogReplay, writer: LogWriter): readonly LogEntry[] {
    const { metadata } = this.#snapshots;
    if (metadata === null) return log;
    const { lastIncludedIndex: index, lastIncludedTerm: term } = metadata;
    if (continuesSnapshot(metadata, { before, entries: log })) {
      writer.startAfter(index);
      return log;
    }
    writer.recordSnapshot({ index, term });
    return [];
  }

  #fail(cause: unknown): RaftError {
    if (cause instanceof DiskFullError) return cause;
    this.#opened?.syncs.forget();
    const failure = this.#failed('write to', cause);
    this.#failure ??= failure;
    return cause instanceof RaftError ? cause : failure;
  }

  #failed(action: string, cause: unknown): StorageFailedError {
    const { directory } = this.#place;
    const reason = messageOf(cause);
    const next = isFullDisk(cause)
      ? `Its disk is full: make room, then start the server again. ${describeNeed(this.spaceNeed())}.`
      : 'Stop the server, look at its disk.';
    return new StorageFailedError(`Cannot ${action} ${directory}: ${reason}. ${next}`, { cause });
  }
}

/** Other ids would be cut off or changed in a header, and the next start would refuse the file. */
function refuseId(id: string): void {
  if (id.length >= 1 && id.length <= 64 && isWellFormedText(id)) return;
  const reason = isWellFormedText(id)
    ? `it has ${id.length} characters. Choose 1 to 64`
    : 'it has half of a surrogate pair, which UTF-8 cannot encode. Choose another id';
  throw new InvalidOptionsError(`Cannot write "${id}" into the header of a file: ${reason}.`);
}
