/**
 * Stores a server's term, vote, write-ahead log and snapshot in a data directory. README.md in this folder
 * describes the file formats and the reasons for them.
 */

import { dirname, join, resolve } from 'node:path';
import { isWellFormedText } from '../../../generated/messages/utf8.ts';
import type { LogEntry, SnapshotMetadata } from '../../../generated/vocabulary.ts';
import { BrokenInvariantError, InvalidOptionsError, RaftError } from '../../base/errors.ts';
import { atLeast, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import { messageOf } from '../../base/value-kinds.ts';
import type { EntryCodec } from '../../raft/storage/entry-codec.ts';
import { netEntries } from '../../raft/storage/net-entries.ts';
import { assertCoveredBySnapshot, continuesSnapshot } from '../../raft/storage/snapshot-continuity.ts';
import { describeNeed, type SpaceNeed } from '../../raft/storage/space-need.ts';
import type {
  DiskImage,
  MachineFiles,
  SaveBatch,
  SnapshotWriter,
  Storage,
} from '../../raft/storage/storage.ts';
import {
  DamagedStorageError,
  DiskFullError,
  isFullDisk,
  StorageFailedError,
} from '../../raft/storage/storage-errors.ts';
import { FIRST_CLUSTER_VERSION } from '../cluster/cluster-version.ts';
import type { Environment } from '../system/environment.ts';
import type { FileSystem } from '../system/file-system.ts';
import { VOTE_FILE } from '../system/file-system.ts';
import { watchSyncs } from '../system/slow-syncs.ts';
import { systemEnvironment } from '../system/system-environment.ts';
import { formatsOf } from './format-version.ts';
import type { BatchContent } from './log/batch-format.ts';
import { type LogDirectory, type RecoveredLog, recoverLog } from './log/log-recovery.ts';
import type { LogReplay, ReplaySettings } from './log/log-replay.ts';
import { LogWriter } from './log/log-writer.ts';
import { checkOwner, ordinalOf, type StorageIdentity } from './log/segment-header.ts';
import { removeLeftovers } from './log/segment-supply.ts';
import { LARGEST_SEGMENT_BYTES, roundUpToDiskBlock, SMALLEST_SEGMENT_BYTES } from './sectors.ts';
import { SnapshotDirectory } from './snapshots/snapshot-directory.ts';
import { snapshotPositionOf } from './snapshots/snapshot-format.ts';
import { SyncRecord } from './sync-record.ts';
import { VoteFile } from './vote-file.ts';

export interface FileStorageOptions extends StorageIdentity {
  /** Created if it is missing. No other server may use it. */
  readonly directory: string;
  readonly codec: EntryCodec;
  /**
   * The size of a log segment in bytes, from 8192 to 2 GiB. Default: 16 MiB. A batch that is larger than this
   * gets a larger segment.
   */
  readonly segmentBytes?: number;
  /**
   * A batch of up to this size is written and synced before `write` returns. That blocks the event loop, but
   * saves a round trip through the thread pool. Default: 8 KiB; 0 disables it. As long as these small writes
   * take more than 10 ms, and for five minutes after any sync of more than 100 ms, they too go through the
   * thread pool.
   */
  readonly synchronousBytes?: number;
  readonly files?: FileSystem;
  /** @internal Default: the real machine. */
  readonly environment?: Environment;
  /**
   * @internal Called if a range of the log is unreadable although later batches are intact. `open` then
   * succeeds, and the lost entries have empty commands. Use it only for logs whose entries are never
   * overwritten, such as the shared log.
   */
  readonly onLostEntries?: ReplaySettings['onLostEntries'];
  /** @internal Called for each entry that `open` reads. */
  readonly onEntry?: ReplaySettings['onEntry'];
  /** @internal How many bytes of the latest batches stay in memory. Default: `segmentBytes`. */
  readonly recentBytes?: number;
  /** @internal */
  readonly machineFiles?: MachineFiles | undefined;
}

const fileStorageOptions: TypesOf<FileStorageOptions> = {
  clusterId: 'text',
  nodeId: 'text',
  directory: 'text',
  codec: 'object',
  segmentBytes: { ...atLeast(0), most: LARGEST_SEGMENT_BYTES },
  synchronousBytes: atLeast(0),
  files: 'object',
  environment: 'unlisted',
  onLostEntries: 'unlisted',
  onEntry: 'unlisted',
  recentBytes: 'unlisted',
  machineFiles: 'unlisted',
};

const DEFAULT_SEGMENT_BYTES = 16 * 1024 * 1024;
const DEFAULT_SYNCHRONOUS_BYTES = 8 * 1024;

/** The open files of the storage. */
interface Opened {
  readonly lock: ReturnType<Environment['lockDirectory']>;
  readonly votes: VoteFile;
  readonly writer: LogWriter;
  readonly syncs: SyncRecord;
}

export class FileStorage implements Storage {
  /** @internal */
  readonly machineFiles: MachineFiles | undefined;
  readonly #options: FileStorageOptions;
  readonly #environment: Environment;
  readonly #files: FileSystem;
  readonly #location: Omit<LogDirectory, 'format'>;
  readonly #snapshots: SnapshotDirectory;
  /** Set from the end of `open` until `close`. The directory is locked for all of that time. */
  #opened: Opened | null = null;
  /** The first error other than a full disk. Never reset: every later write throws it. See `#fail`. */
  #failure: StorageFailedError | null = null;
  /** The asynchronous write in progress. It is null again before its caller learns the outcome. */
  #pendingWrite: Promise<void> | null = null;

  constructor(options: FileStorageOptions) {
    validateOptions('FileStorage', options, fileStorageOptions);
    const { clusterId, nodeId, environment = systemEnvironment, files: given = environment.files } = options;
    const files = given.syncTimes === undefined ? watchSyncs(given, environment.backgroundClock) : given;
    const { segmentBytes = DEFAULT_SEGMENT_BYTES } = { ...options, ...environment.limits?.log };
    for (const id of [clusterId, nodeId]) checkId(id);
    this.#options = options;
    this.machineFiles = options.machineFiles;
    this.#environment = environment;
    this.#files = files;
    const bytes = Math.max(SMALLEST_SEGMENT_BYTES, roundUpToDiskBlock(segmentBytes));
    const directory = resolve(options.directory);
    this.#location = { files, directory, identity: { clusterId, nodeId }, segmentBytes: bytes };
    this.#snapshots = new SnapshotDirectory(
      { files, directory, identity: options },
      { throwIfUnusable: () => void this.#healthy(), fail: (cause) => this.#fail(cause) },
    );
  }

  async open(): Promise<DiskImage> {
    let lock: Opened['lock'] | null = null;
    let votes: VoteFile | null = null;
    let syncs: SyncRecord | null = null;
    try {
      this.#makeDirectory();
      // Lock first: recovery rewrites files, which would corrupt the log of a server that is still running.
      lock = this.#environment.lockDirectory(this.#files, this.#location.directory);
      syncs = new SyncRecord(this.#files, this.#location.directory);
      votes = await this.#openVotes();
      if (this.machineFiles === undefined) this.#snapshots.open();
      else await this.#snapshots.openWithMachine(this.machineFiles);
      removeLeftovers(this.#location);
      // An incomplete snapshot may have filled the disk, and recovery needs its space.
      await this.#files.whenFreed?.();
      const { image, writer } = await this.#openLog(votes, syncs);
      this.#opened = { lock, votes, writer, syncs };
      return image;
    } catch (cause) {
      // The I/O error may have been a failed fsync, so the next start must not trust the page cache.
      if (!(cause instanceof RaftError)) syncs?.forget();
      await this.#snapshots.close();
      votes?.close();
      lock?.release();
      throw cause instanceof RaftError ? cause : this.#failed('open', cause);
    }
  }

  write(batch: SaveBatch): Promise<void> | void {
    const opened = this.#filesForWrite();
    try {
      assertCoveredBySnapshot(batch.logStart, this.#snapshots.metadata);
      const { termAndVote, logStart } = batch;
      if (typeof termAndVote?.votedFor === 'string') checkId(termAndVote.votedFor);
      const entries = netEntries(batch.entries);
      const written =
        termAndVote === null && logStart === null
          ? this.#writeLog(opened, { resetsAfter: null, entries })
          : this.#writeVoteFileAndLog(opened, batch, entries);
      if (written === undefined) return;
      this.#pendingWrite = written.then(
        () => {
          this.#pendingWrite = null;
        },
        (cause: unknown) => {
          this.#pendingWrite = null;
          throw this.#fail(cause);
        },
      );
      return this.#pendingWrite;
    } catch (cause) {
      throw this.#fail(cause);
    }
  }

  /** The highest cluster version that this data directory has recorded. */
  get clusterVersion(): number {
    return this.#healthy().votes.clusterVersion;
  }

  /**
   * Records the version durably, so that builds that do not know it refuse to open the directory. It does not
   * throw. If the disk fails, the next write throws the error, so data that requires this version is never
   * stored before the version is.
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
    return spaceNeedOf(this.#files, this.#location);
  }

  createSnapshot(metadata: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter {
    return this.#snapshots.create(metadata, this.clusterVersion);
  }

  /** @internal */
  createThinSnapshot(metadata: Omit<SnapshotMetadata, 'bytes'>): SnapshotWriter {
    // Not the index, which the files of another cluster can have too.
    const saveId = this.#environment.randomBytes(6).readUIntLE(0, 6) + 1;
    return this.#snapshots.create(metadata, this.clusterVersion, saveId);
  }

  /** @internal */
  get thinBytes(): number | undefined {
    return this.#snapshots.thinBytes;
  }

  readSnapshot(offset: number, maxBytes: number, buffer?: Uint8Array): Uint8Array {
    return this.#snapshots.read(offset, maxBytes, buffer);
  }

  async close(): Promise<void> {
    // A write must not outlive its files or the lock. Its caller gets its error.
    await this.#pendingWrite?.catch(() => undefined);
    const opened = this.#opened;
    this.#opened = null;
    await this.#snapshots.close();
    if (opened === null) return;
    await opened.writer.close();
    await this.#files.whenFreed?.();
    opened.votes.close();
    // After a failure, the last batch may be only in the page cache, and the next start must write it again.
    if (this.#failure === null) opened.syncs.end(opened.writer.lastSequence);
    // Last, so that no other process recovers the directory while this one still writes to it.
    opened.lock.release();
  }

  async #writeVoteFileAndLog(opened: Opened, batch: SaveBatch, entries: readonly LogEntry[]): Promise<void> {
    const { termAndVote, logStart } = batch;
    // Persist the term first. Otherwise a crash between the two writes could leave an entry whose term
    // exceeds the persisted `currentTerm`, which recovery reports as a lost vote.
    if (termAndVote !== null) await opened.votes.save(termAndVote, () => this.#healthy());
    if (logStart?.keepsRest === true) await this.#releaseUpTo(opened, logStart.index);
    const resetsAfter = logStart?.keepsRest === false ? logStart : null;
    await this.#writeLog(opened, { resetsAfter, entries });
    // Release the old segments only once the reset is durable. A crash in between would otherwise leave
    // neither the old log nor the record of its new start.
    if (resetsAfter !== null) await this.#releaseUpTo(opened, resetsAfter.index);
  }

  #writeLog({ votes, writer }: Opened, { resetsAfter, entries }: BatchContent): Promise<void> | void {
    if (entries.length === 0 && resetsAfter === null) return;
    const lastTerm = entries.at(-1)?.term ?? resetsAfter?.term ?? 0;
    // The next start would take such an entry for a sign of a lost vote, and refuse the directory.
    if (lastTerm > votes.record.currentTerm) {
      throw new BrokenInvariantError(
        `Cannot save an entry of term ${lastTerm}: the saved term is ${votes.record.currentTerm}.`,
      );
    }
    return writer.append({ resetsAfter, entries });
  }

  /**
   * Releases for reuse the segments that contain only entries up to `index`. Only whole segments are
   * released, so the log that a later `open` finds may start before `index + 1`.
   */
  async #releaseUpTo({ votes, writer }: Opened, index: number): Promise<void> {
    writer.startAfter(index);
    const firstSegment = writer.oldestNeeded(index + 1);
    if (firstSegment === null || firstSegment === votes.record.firstSegment) return;
    // Save the new first segment before removing older ones. After a crash in the opposite order, recovery
    // would find a required segment missing and refuse the directory.
    await votes.save({ firstSegment }, () => this.#healthy());
    writer.release(firstSegment);
  }

  /** Returns the open files. Throws if another write is in progress. */
  #filesForWrite(): Opened {
    const opened = this.#healthy();
    if (this.#pendingWrite === null) return opened;
    throw new BrokenInvariantError(
      `Cannot write to ${this.#location.directory}: another write is in progress.`,
    );
  }

  /** Returns the open files. Throws StorageFailedError after a failure, or if they are not open. */
  #healthy(): Opened {
    const { directory } = this.#location;
    if (this.#failure !== null) {
      throw new StorageFailedError(this.#failure.message, { cause: this.#failure.cause });
    }
    if (this.#opened !== null) return this.#opened;
    throw new StorageFailedError(`Cannot use ${directory}: it is not open. Open it.`);
  }

  #makeDirectory(): void {
    const { directory } = this.#location;
    this.#files.makeDirectory(directory);
    // Without this sync, a power failure could lose the new directory with everything acknowledged in it.
    this.#files.flushDirectorySync(dirname(directory));
  }

  async #openVotes(): Promise<VoteFile> {
    const { directory } = this.#location;
    const names = this.#files.list(directory);
    if (!names.includes(VOTE_FILE)) {
      // Starting again at term 0 would let this server vote twice in a term.
      if (names.some((name) => ordinalOf(name) !== null || snapshotPositionOf(name) !== null)) {
        const path = join(directory, VOTE_FILE);
        throw new DamagedStorageError({
          path,
          offset: 0,
          expected: 'the term and the vote that belong to the log',
          actual: 'no file',
        });
      }
      await VoteFile.create(this.#files, directory, this.#options, FIRST_CLUSTER_VERSION);
    }
    return VoteFile.open(this.#files, directory, (record) => checkOwner(directory, record, this.#options));
  }

  async #openLog(votes: VoteFile, syncs: SyncRecord): Promise<{ image: DiskImage; writer: LogWriter }> {
    const { codec, synchronousBytes = DEFAULT_SYNCHRONOUS_BYTES, onLostEntries = null } = this.#options;
    const { currentTerm, votedFor, firstSegment, sequence } = votes.record;
    // `accept` makes the format number in the vote file durable before any batch is written in this log
    // format. A binary that cannot read the format therefore refuses the directory even after a crash,
    // instead of discarding the new batches as a torn write.
    const location = { ...this.#location, format: formatsOf(votes.clusterVersion).log };
    const recovered = recoverLog(location, {
      accept: ({ before }) => {
        // Upgrade the vote file only after all checks have passed. If this release rejects the directory, the
        // one that wrote it can then still open it.
        this.#snapshots.assertNoGap(before);
        votes.raiseClusterVersion(FIRST_CLUSTER_VERSION);
      },
      codec,
      currentTerm,
      firstSegment,
      isNew: sequence === 1,
      onLostEntries,
      onEntry: this.#options.onEntry,
      syncs,
    });
    const { recentBytes = location.segmentBytes } = this.#options;
    const onNewSegment = (first: number) => syncs.advance(first);
    const settings = { clock: this.#environment.clock, codec, synchronousBytes, recentBytes, onNewSegment };
    const writer = new LogWriter(location, settings, recovered);
    try {
      await writer.start(recovered, firstSegment);
      syncs.begin(await repeatLastBatch(recovered, writer, syncs));
    } catch (cause) {
      await writer.close();
      throw cause;
    }
    this.#snapshots.removeOlder();
    const log = this.#reconcileWithSnapshot(recovered.replay, writer);
    return { image: { currentTerm, votedFor, snapshot: this.#snapshots.metadata, log }, writer };
  }

  /**
   * Reconciles the log with the snapshot. A crash may have happened after a snapshot was committed but before
   * the log recorded its new start.
   */
  #reconcileWithSnapshot({ before, log }: LogReplay, writer: LogWriter): readonly LogEntry[] {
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

  /** Records the failure, and returns the error to throw. */
  #fail(cause: unknown): RaftError {
    // A full disk leaves the files consistent, so the write can be retried. Any other error is permanent:
    // after a failed fsync the kernel may have dropped the dirty pages, and a retry would falsely succeed.
    if (cause instanceof DiskFullError) return cause;
    this.#opened?.syncs.forget();
    const failure = this.#failed('write to', cause);
    this.#failure ??= failure;
    return cause instanceof RaftError ? cause : failure;
  }

  #failed(action: string, cause: unknown): StorageFailedError {
    const { directory } = this.#location;
    const reason = messageOf(cause);
    const next = isFullDisk(cause)
      ? `Its disk is full: free some space, then start the server again. ${describeNeed(this.spaceNeed())}.`
      : 'Stop the server and check its disk.';
    return new StorageFailedError(`Cannot ${action} ${directory}: ${reason}. ${next}`, { cause });
  }
}

/** An invalid id would be truncated or altered in a file header, and the next start would reject the file. */
function checkId(id: string): void {
  if (id.length >= 1 && id.length <= 64 && isWellFormedText(id)) return;
  const reason = isWellFormedText(id)
    ? `it has ${id.length} characters. Choose 1 to 64`
    : 'it has a lone surrogate, which UTF-8 cannot encode. Choose another id';
  throw new InvalidOptionsError(`Cannot write "${id}" into the header of a file: ${reason}.`);
}

/**
 * Makes the last batch durable at startup. The previous process may have exited before its fsync, or because
 * that fsync failed, and the kernel does not retry a failed fsync. The batch may thus exist only in the page
 * cache. Writes the last batch again, unless it is known to be durable. The copy is appended after the
 * original, because a power failure during an overwrite could destroy acknowledged data. Returns the sequence
 * number of the last batch that is certainly durable.
 */
async function repeatLastBatch(
  { replay }: RecoveredLog,
  writer: LogWriter,
  syncs: SyncRecord,
): Promise<number> {
  const lastSequence = replay.nextSequence - 1;
  if (lastSequence <= syncs.lastSequence) return lastSequence;
  const last = replay.takeLastBatch();
  if (last === null) return lastSequence;
  try {
    await writer.repeat(last.sequence, last.content);
    return lastSequence;
  } catch (cause) {
    if (!(cause instanceof DiskFullError)) throw cause;
    // No fsync is known to have failed, and the file was just synced, so the server can start on a full disk.
    if (syncs.isClean) return syncs.lastSequence;
    throw cause.cause;
  }
}

/** The segment that is being written, and the preallocated next one. */
const SEGMENTS = 2;
/** The space for the vote, identity and lock files, and for directory entries. */
const SMALL_FILES_BYTES = 512 * 1024;

/** Estimates how much space must be freed on a full disk, for error messages. */
function spaceNeedOf(
  files: FileSystem,
  { directory, segmentBytes }: { readonly directory: string; readonly segmentBytes: number },
): SpaceNeed {
  const segmentCount = valueOrNull(
    () => files.list(directory).filter((name) => ordinalOf(name) !== null).length,
  );
  // Even if both segments exist, one more may be needed, because the newest may be full.
  const missingCount = (segmentCount ?? 0) < SEGMENTS ? SEGMENTS : 1;
  return {
    directory,
    neededBytes: missingCount * segmentBytes + SMALL_FILES_BYTES,
    freeBytes: valueOrNull(() => files.freeBytes?.(directory) ?? null),
  };
}

function valueOrNull<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch {
    // An I/O error of the failing disk. It must not replace the error that is being described.
    return null;
  }
}
