/**
 * Writes snapshots to disk, one at a time, whether taken locally or received from the leader. The core
 * decides when to take, send and restore one.
 */

import type {
  CompactionRequested,
  SnapshotFailed,
  SnapshotMetadata,
  SnapshotSaved,
} from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import { SnapshotRefusedError, UnreadableSnapshotError } from '../../base/errors.ts';
import type { Clock } from '../clock/clock.ts';
import type { ReportProblem } from '../node-problem.ts';
import type { SnapshotSink, SnapshotSource, StateMachine } from '../state-machine.ts';
import type { SnapshotWriter, Storage } from '../storage/storage.ts';
import { DiskFullError, ShortageError } from '../storage/storage-errors.ts';
import type { DiskWatch } from './disk-watch.ts';
import { beginRestore, takeSnapshot } from './guarded-snapshots.ts';
import type { MachineWatch } from './machine-watch.ts';
import { SLICE_MS } from './turn-budget.ts';

/**
 * The pause after each `BURST_BYTES` that a local snapshot writes. It limits the
 * snapshot to about a tenth of the event loop's time, unless `hurry` allows more.
 */
const PAUSE_MS = 8;
/** Far longer than a write of a chunk takes on the slowest disk with which a cluster works. */
const STALL_MS = 10_000;
/** The estimated time to checksum, write and sync a byte of a snapshot. */
export const SNAPSHOT_BYTE_MS = 0.000_001;

interface SnapshotCoordinatorDependencies {
  readonly storage: Storage;
  readonly stateMachine: StateMachine;
  readonly watch: MachineWatch;
  readonly clock: Clock;
  readonly onProblem: ReportProblem;
  /** Default: a full disk is not reported. */
  readonly disk?: Pick<DiskWatch, 'reportFull' | 'reportSpace'>;
  /** True while a command is partly applied. No snapshot can start meanwhile. */
  readonly isMidCommand: () => boolean;
  /** True while no local snapshot may replace the latest, as when a backup reads it. Default: never. */
  readonly isPinned?: () => boolean;
  /** Delivers an event to the core. */
  readonly onEvent: (event: SnapshotSaved | SnapshotFailed | CompactionRequested) => void;
  /** Stops the node: the disk has failed, or a snapshot is damaged. */
  readonly onFailure: (cause: unknown) => void;
}

export class SnapshotCoordinator {
  /** What the latest local snapshot has cost so far. */
  costMs = 0;
  /** The cost up to which that snapshot need not wait for its pauses and writes. */
  #allowedMs = 0;
  #isHurrying = false;
  readonly #dependencies: SnapshotCoordinatorDependencies;
  /** The newest snapshot on the disk, which readSnapshot reads. */
  #committed: SnapshotMetadata | null;
  /** When a job last began a call of the storage. */
  #advancedMs = 0;
  #job: SnapshotJob | null = null;
  /** The next job. It starts once `SnapshotWriter.commit` has made the current job's snapshot durable. */
  #waiting: SnapshotJob | null = null;
  /** The snapshot that the core has requested. It starts after the step. */
  #requested: SnapshotMetadata | null = null;
  /** True if the requested snapshot could not start at its index, because a command was partly applied. */
  #requestIsStale = false;
  /** Whether the core has asked to restore the current job's snapshot, which happens after the step. */
  #isRestoring = false;
  #hasWork = false;
  #stopped = false;

  constructor(dependencies: SnapshotCoordinatorDependencies, committed: SnapshotMetadata | null) {
    this.#dependencies = dependencies;
    this.#committed = committed;
  }

  /** True until a local snapshot is durable, has failed, or has given way to the leader's. */
  get isTaking(): boolean {
    return this.#job?.isTaking === true || this.#waiting?.isTaking === true;
  }

  /** True during a call of the storage, which includes the commit. */
  get isWriting(): boolean {
    return this.#job?.isBusy === true;
  }

  /** Whether the disk is behind the chunks that the leader has sent. */
  get hasBacklog(): boolean {
    return (this.#waiting ?? this.#job)?.hasBacklog === true;
  }

  /** Whether that backlog waits for a write that seems to hang. */
  get isStalled(): boolean {
    if (!this.hasBacklog || this.#job?.isBusy !== true) return false;
    return this.#dependencies.clock.nowMs() - this.#advancedMs > STALL_MS;
  }

  /** Calls `onWritten` once the present backlog is written or dropped. Requires `hasBacklog`. */
  afterBacklog(onWritten: () => void): void {
    (this.#waiting ?? this.#job)?.afterBacklog(onWritten);
  }

  take(metadata: SnapshotMetadata): void {
    this.#requested = metadata;
    this.#requestIsStale = false;
  }

  receive(metadata: SnapshotMetadata, offset: number, data: Uint8Array): void {
    const { stateMachine, watch, onFailure } = this.#dependencies;
    if (offset === 0) {
      this.#begin(
        new SnapshotJob(metadata, { openSink: () => beginRestore(stateMachine, watch, onFailure) }),
      );
    }
    (this.#waiting ?? this.#job)?.addChunk(data);
    this.#hasWork = true;
  }

  save(): void {
    (this.#waiting ?? this.#job)?.endChunks();
    this.#hasWork = true;
  }

  restore(): void {
    this.#isRestoring = true;
  }

  /** Call this after each step, before any other call to the state machine. */
  advance(): void {
    if (this.#isRestoring) this.#restoreNow();
    if (this.#requested !== null) this.#takeRequested(this.#requested);
    if (!this.#hasWork) return;
    this.#hasWork = false;
    this.#work();
  }

  /** Lets the local snapshot that is being written do this much more work without pauses. */
  hurry(workMs: number): void {
    this.#allowedMs += workMs;
    if (this.#isHurrying || this.costMs >= this.#allowedMs) return;
    this.#isHurrying = true;
    this.#dependencies.clock.defer(() => this.#readAhead());
  }

  #readAhead(): void {
    this.#isHurrying = false;
    const job = this.#job;
    if (job === null) return;
    const untilMs = Math.min(this.#allowedMs, this.costMs + SLICE_MS);
    try {
      while (this.costMs < untilMs) if (!job.readAhead()) return;
    } catch (cause) {
      this.#handleFailure(job, cause);
    }
  }

  #restoreNow(): void {
    this.#isRestoring = false;
    try {
      this.#job?.restore();
    } catch (cause) {
      this.#fail(cause);
    }
  }

  /**
   * Starts the snapshot that the core requested. If it had to wait for a partly applied command, the state
   * has moved past `lastIncludedIndex`. A snapshot with that index would make a restart apply the command
   * twice, so the request fails and the core issues a new one.
   */
  #takeRequested(metadata: SnapshotMetadata): void {
    const { isMidCommand, isPinned, onEvent } = this.#dependencies;
    if (isMidCommand()) {
      this.#requestIsStale = true;
      return;
    }
    this.#requested = null;
    if (isPinned?.())
      return onEvent({ type: 'SnapshotFailed', lastIncludedIndex: metadata.lastIncludedIndex });
    if (this.#requestIsStale) {
      onEvent({ type: 'SnapshotFailed', lastIncludedIndex: metadata.lastIncludedIndex });
      return onEvent({ type: 'CompactionRequested' });
    }
    try {
      this.#begin(new SnapshotJob(metadata, { source: this.#openSource() }));
    } catch (cause) {
      this.#reportFailure(metadata, cause);
    }
  }

  /** Begins a local snapshot, and measures its cost. */
  #openSource(): SnapshotSource {
    const { stateMachine, watch, clock } = this.#dependencies;
    const beganMs = clock.nowMs();
    const source = takeSnapshot(stateMachine, watch);
    // Both the storage and `readAhead` copy a chunk at once.
    source.lendChunks?.();
    this.costMs = clock.nowMs() - beganMs;
    this.#allowedMs = 0;
    const next = () => {
      const chunkBeganMs = clock.nowMs();
      const chunk = source.next();
      this.costMs += clock.nowMs() - chunkBeganMs + (chunk?.length ?? 0) * SNAPSHOT_BYTE_MS;
      return chunk;
    };
    return { next, close: source.close };
  }

  /**
   * Reads a chunk for a follower. Returns null unless the requested snapshot is the latest one on disk. Also
   * returns null during a commit, which may replace the snapshot at any time: the follower would then receive
   * chunks of two different snapshots.
   */
  read(
    { lastIncludedIndex, lastIncludedTerm }: SnapshotMetadata,
    offset: number,
    byteCount: number,
  ): Uint8Array | null {
    const committed = this.#committed;
    const job = this.#job;
    const isLatest =
      committed?.lastIncludedIndex === lastIncludedIndex && committed.lastIncludedTerm === lastIncludedTerm;
    if (!isLatest || job?.isCommitting === true) return null;
    try {
      return this.#dependencies.storage.readSnapshot(offset, byteCount);
    } catch (cause) {
      if (!(cause instanceof ShortageError)) this.#fail(cause);
      return null;
    }
  }

  /** Discards snapshots that are not committed. */
  stop(): void {
    this.#stopped = true;
    this.#requested = null;
    this.#isRestoring = false;
    this.#job?.discard();
    this.#waiting?.discard();
    this.#job = null;
    this.#waiting = null;
  }

  /** Replaces the current job. A commit cannot be cancelled, so during one the new job waits. */
  #begin(job: SnapshotJob): void {
    this.#requested = null;
    this.#waiting?.discard();
    this.#waiting = job;
    if (this.#job !== null && !this.#job.isCommitting) {
      this.#job.discard();
      this.#job = null;
    }
    this.#hasWork = true;
  }

  #work(): void {
    if (this.#stopped) return;
    if (this.#job === null) {
      this.#job = this.#waiting;
      this.#waiting = null;
    }
    const job = this.#job;
    if (job === null || job.isBusy) return;
    this.#advancedMs = this.#dependencies.clock.nowMs();
    try {
      job.advance(this.#dependencies.storage, {
        appended: (isBurst) => this.#workLater(isBurst),
        committed: (metadata) => this.#end(job, metadata),
        failed: (cause) => this.#handleFailure(job, cause),
      });
    } catch (cause) {
      this.#handleFailure(job, cause);
    }
  }

  #workLater(isAfterPause: boolean): void {
    const { clock, storage } = this.#dependencies;
    // The commands of a machine on disk wait for the snapshot, so a pause would not help them.
    if (isAfterPause && storage.machineFiles === undefined) clock.startTimer(PAUSE_MS, () => this.#work());
    else clock.defer(() => this.#work());
  }

  #end(job: SnapshotJob, metadata: SnapshotMetadata): void {
    if (this.#stopped) return;
    this.#committed = metadata;
    job.isTaking = false;
    this.#dependencies.disk?.reportSpace('ownSnapshot', 'receivedSnapshot');
    this.#dependencies.onEvent({ type: 'SnapshotSaved', snapshot: metadata });
    this.#finishJob(job);
  }

  /**
   * If the disk is full or the state machine cannot take a snapshot, the server keeps running without
   * compacting its log. Any other error stops the node.
   */
  #handleFailure(job: SnapshotJob, cause: unknown): void {
    if (this.#stopped) return;
    if (!(cause instanceof DiskFullError || cause instanceof SnapshotRefusedError)) return this.#fail(cause);
    this.#finishJob(job);
    if (cause instanceof DiskFullError)
      this.#dependencies.disk?.reportFull(job.isReceived ? 'receivedSnapshot' : 'ownSnapshot');
    this.#reportFailure(job.metadata, cause, job.isReceived);
  }

  /** Notifies the core, and reports a problem if the state machine was the cause. */
  #reportFailure({ lastIncludedIndex }: SnapshotMetadata, cause: unknown, isReceived = false): void {
    if (cause instanceof SnapshotRefusedError) {
      const detail = isReceived ? cause.message : describeRefusal(lastIncludedIndex, cause);
      this.#dependencies.onProblem({ kind: 'snapshotRefused', peer: null, detail });
    }
    this.#dependencies.onEvent({ type: 'SnapshotFailed', lastIncludedIndex });
  }

  #finishJob(job: SnapshotJob): void {
    job.discard();
    if (this.#job === job) this.#job = null;
    this.#work();
  }

  #fail(cause: unknown): void {
    if (!this.#stopped) this.#dependencies.onFailure(cause);
  }
}

function describeRefusal(index: number, cause: SnapshotRefusedError): string {
  if (cause instanceof UnreadableSnapshotError)
    return `Cannot compact the log at entry ${index}, so the server keeps it and tries again later. ${cause.message}`;
  return (
    `The state machine did not return a snapshot at entry ${index}: ${cause.message}. The server keeps ` +
    'running, but cannot compact its log. Fix the state machine.'
  );
}

/**
 * A local snapshot reads its chunks from the state machine's `source`. A snapshot from the leader writes each
 * received chunk both to disk and to the sink that restores the state machine.
 */
type JobKind = { readonly source: SnapshotSource } | { readonly openSink: () => SnapshotSink };

/** Called after a step of the job. */
interface JobCalls {
  /** A chunk was written, and more may follow. If `isBurst`, pause before the next one. */
  appended(isBurst: boolean): void;
  /** The snapshot is durable. */
  committed(metadata: SnapshotMetadata): void;
  failed(cause: unknown): void;
}

/** A local snapshot pauses after this many bytes, which take about a millisecond to write. */
const BURST_BYTES = 256 * 1024;
/** What was read ahead is appended at once, which takes about a millisecond per MiB. */
const MAX_AHEAD_BYTES = 4 * 1024 * 1024;
/** One chunk of the usual size is no backlog, so that the disk and the network can work at the same time. */
const BUFFERED_BYTES = 256 * 1024;

/** One snapshot that is being written to the disk. */
class SnapshotJob {
  readonly metadata: SnapshotMetadata;
  /** Whether a storage call is in progress. */
  isBusy = false;
  isCommitting = false;
  /** True for a local snapshot that is not durable yet. */
  isTaking: boolean;
  /** Bytes of a local snapshot written since the last pause. */
  #unpausedBytes = 0;
  readonly #kind: JobKind;
  #writer: SnapshotWriter | null = null;
  #sink: SnapshotSink | null = null;
  /** Received from the leader, and not written yet. */
  readonly #chunks: Uint8Array[] = [];
  #receivedBytes = 0;
  #writtenBytes = 0;
  /** In order. Each is called when `#writtenBytes` reaches its `bytes`. */
  readonly #waiters: { readonly bytes: number; readonly onWritten: () => void }[] = [];
  /** Its first `#aheadBytes` were read ahead, and are not written yet. */
  #ahead = new Uint8Array(0);
  #aheadBytes = 0;
  #hasEnded = false;
  #isDiscarded = false;

  constructor(metadata: SnapshotMetadata, kind: JobKind) {
    this.metadata = metadata;
    this.#kind = kind;
    this.isTaking = !this.isReceived;
  }

  /** Whether the leader sends the snapshot. */
  get isReceived(): boolean {
    return 'openSink' in this.#kind;
  }

  /** Queues a chunk from the leader. */
  addChunk(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#receivedBytes += chunk.length;
  }

  get hasBacklog(): boolean {
    return this.#receivedBytes - BUFFERED_BYTES > this.#writtenBytes;
  }

  afterBacklog(onWritten: () => void): void {
    this.#waiters.push({ bytes: this.#receivedBytes - BUFFERED_BYTES, onWritten });
  }

  #noteWritten(bytes: number): void {
    this.#writtenBytes += bytes;
    while (this.#waiters[0] !== undefined && this.#waiters[0].bytes <= this.#writtenBytes)
      this.#waiters.shift()?.onWritten();
  }

  endChunks(): void {
    this.#hasEnded = true;
  }

  /**
   * Reads a chunk of a local snapshot, even during a write or a pause. Returns false if there is nothing to
   * read for now. Throws state machine errors.
   */
  readAhead(): boolean {
    const chunk = this.#aheadBytes < MAX_AHEAD_BYTES ? this.#readSource() : null;
    if (chunk === null) return false;
    const before = this.#ahead.subarray(0, this.#aheadBytes);
    this.#aheadBytes += chunk.length;
    if (this.#aheadBytes > this.#ahead.length) {
      this.#ahead = new Uint8Array(2 * this.#aheadBytes);
      this.#ahead.set(before);
    }
    this.#ahead.set(chunk, before.length);
    return chunk.length > 0;
  }

  /** Replaces the state of the state machine. For errors, see `beginRestore`. */
  restore(): void {
    this.#sink?.finish();
  }

  /** Writes the next chunk, or commits the snapshot. Throws storage and state machine errors. */
  advance(storage: Storage, calls: JobCalls): void {
    if (!this.isReceived && storage.machineFiles !== undefined)
      this.#writer ??= defined(storage.createThinSnapshot?.(this.metadata));
    this.#writer ??= storage.createSnapshot(this.metadata);
    const chunk = this.#nextChunk();
    if (chunk !== null) return this.#append(this.#writer, chunk, calls);
    if (this.#hasEnded) this.#commit(this.#writer, calls);
  }

  /** Discards the snapshot unless it is committed. Later calls have no effect. */
  discard(): void {
    if (this.#isDiscarded) return;
    this.#isDiscarded = true;
    if ('source' in this.#kind) this.#kind.source.close();
    else this.#sink?.abandon();
    if (!this.isCommitting) this.#writer?.discard();
    this.#noteWritten(Number.POSITIVE_INFINITY);
  }

  /** Returns null if no chunk is available yet. */
  #nextChunk(): Uint8Array | null {
    if ('source' in this.#kind) {
      const ahead = this.#ahead.subarray(0, this.#aheadBytes);
      this.#aheadBytes = 0;
      return ahead.length > 0 ? ahead : this.#readSource();
    }
    const chunk = this.#chunks.shift();
    if (chunk === undefined) return null;
    this.#sink ??= this.#kind.openSink();
    this.#sink.write(chunk);
    return chunk;
  }

  #readSource(): Uint8Array | null {
    if (!('source' in this.#kind) || this.#hasEnded) return null;
    const chunk = this.#kind.source.next();
    this.#hasEnded = chunk === null;
    return chunk;
  }

  #append(writer: SnapshotWriter, chunk: Uint8Array, calls: JobCalls): void {
    const isBurst = this.#isBurst(chunk.length);
    const appended = writer.append(chunk) ?? undefined;
    const onAppended = () => {
      calls.appended(isBurst);
      this.#noteWritten(chunk.length);
    };
    if (appended === undefined) return onAppended();
    this.isBusy = true;
    appended.then(
      () => this.#continue(onAppended),
      (cause: unknown) => this.#continue(() => calls.failed(cause)),
    );
  }

  /**
   * Only local snapshots are throttled, to leave disk bandwidth and CPU for clients. A snapshot from the
   * leader is not, because this server cannot catch up until it is complete.
   */
  #isBurst(bytes: number): boolean {
    if (!('source' in this.#kind)) return false;
    this.#unpausedBytes += bytes;
    if (this.#unpausedBytes < BURST_BYTES) return false;
    this.#unpausedBytes = 0;
    return true;
  }

  #commit(writer: SnapshotWriter, calls: JobCalls): void {
    this.isBusy = true;
    this.isCommitting = true;
    writer.commit().then(
      (metadata) => this.#concludeCommit(() => calls.committed(metadata)),
      (cause: unknown) => this.#concludeCommit(() => calls.failed(cause)),
    );
  }

  /** A discarded job does not continue. */
  #continue(next: () => void): void {
    this.isBusy = false;
    if (!this.#isDiscarded) next();
  }

  #concludeCommit(next: () => void): void {
    this.isBusy = false;
    this.isCommitting = false;
    next();
  }
}
