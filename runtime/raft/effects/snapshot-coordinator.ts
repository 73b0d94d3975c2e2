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
import { assert, defined } from '../../base/assert.ts';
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

/**
 * - `ready`: the job can append its next chunk, or commit after the last one.
 * - `appending`, `committing`: that call of the storage is in progress.
 * - `durable`: the snapshot is committed, and the core is being told.
 * - `restoring`: the core has installed the snapshot, and the state machine gets it after the step.
 * - `discarded`: the final stage, in which the end of a storage call is ignored.
 */
type JobStage = 'ready' | 'appending' | 'committing' | 'durable' | 'restoring' | 'discarded';

/** One snapshot that is being written to the disk. */
interface SnapshotJob {
  readonly metadata: SnapshotMetadata;
  readonly chunks: LocalChunks | ReceivedChunks;
  stage: JobStage;
  /** Created when the job begins to write, because the storage writes one snapshot at a time. */
  writer?: SnapshotWriter;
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
  /**
   * The snapshot that the core has requested. It starts after the step, and is stale if it could not start at
   * its index, because a command was partly applied.
   */
  #request: { readonly metadata: SnapshotMetadata; isStale: boolean } | null = null;
  #hasWork = false;
  #stopped = false;

  constructor(dependencies: SnapshotCoordinatorDependencies, committed: SnapshotMetadata | null) {
    this.#dependencies = dependencies;
    this.#committed = committed;
  }

  /** The chunks of the newest job, if the leader sends them. */
  get #received(): ReceivedChunks | null {
    const chunks = (this.#waiting ?? this.#job)?.chunks;
    return chunks instanceof ReceivedChunks ? chunks : null;
  }

  /** True until a local snapshot is durable, has failed, or has given way to the leader's. */
  get isTaking(): boolean {
    return isTaking(this.#job) || isTaking(this.#waiting);
  }

  /** True during a call of the storage, which includes the commit. */
  get isWriting(): boolean {
    return this.#job?.stage === 'appending' || this.#job?.stage === 'committing';
  }

  /** Whether the disk is behind the chunks that the leader has sent. */
  get hasBacklog(): boolean {
    return this.#received?.hasBacklog === true;
  }

  /** Whether that backlog waits for a write that seems to hang. */
  get isStalled(): boolean {
    if (!this.hasBacklog || !this.isWriting) return false;
    return this.#dependencies.clock.nowMs() - this.#advancedMs > STALL_MS;
  }

  /** Calls `onWritten` once the present backlog is written or dropped. Requires `hasBacklog`. */
  afterBacklog(onWritten: () => void): void {
    defined(this.#received).afterBacklog(onWritten);
  }

  take(metadata: SnapshotMetadata): void {
    this.#request = { metadata, isStale: false };
  }

  receive(metadata: SnapshotMetadata, offset: number, data: Uint8Array): void {
    const { stateMachine, watch, onFailure } = this.#dependencies;
    if (offset === 0)
      this.#begin(metadata, new ReceivedChunks(() => beginRestore(stateMachine, watch, onFailure)));
    assert(this.#received !== null || this.#stopped, 'a chunk continues the snapshot of the newest job');
    this.#received?.add(data);
    this.#hasWork = true;
  }

  save(): void {
    if (this.#received !== null) this.#received.hasEnded = true;
    this.#hasWork = true;
  }

  /** Restores the snapshot that has just become durable, after the step. */
  restore(): void {
    if (this.#stopped) return;
    assert(this.#job?.stage === 'durable', 'only a durable snapshot is restored');
    this.#job.stage = 'restoring';
  }

  /** Call this after each step, before any other call to the state machine. */
  advance(): void {
    if (this.#job?.stage === 'restoring') this.#restoreNow(this.#job);
    this.#takeRequested();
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
    if (!(job?.chunks instanceof LocalChunks)) return;
    const untilMs = Math.min(this.#allowedMs, this.costMs + SLICE_MS);
    try {
      while (this.costMs < untilMs) if (!job.chunks.readAhead()) return;
    } catch (cause) {
      this.#handleFailure(job, cause);
    }
  }

  #restoreNow(job: SnapshotJob): void {
    job.stage = 'durable';
    try {
      assert(job.chunks instanceof ReceivedChunks, 'only the snapshot of a leader is restored');
      job.chunks.restore();
    } catch (cause) {
      this.#fail(cause);
    }
  }

  /**
   * Starts the snapshot that the core requested. If it had to wait for a partly applied command, the state
   * has moved past `lastIncludedIndex`. A snapshot with that index would make a restart apply the command
   * twice, so the request fails and the core issues a new one.
   */
  #takeRequested(): void {
    if (this.#request === null) return;
    const { isMidCommand, isPinned, onEvent } = this.#dependencies;
    if (isMidCommand()) {
      this.#request.isStale = true;
      return;
    }
    const { metadata, isStale } = this.#request;
    this.#request = null;
    if (isPinned?.()) return this.#reportFailure(metadata);
    if (isStale) {
      this.#reportFailure(metadata);
      return onEvent({ type: 'CompactionRequested' });
    }
    try {
      this.#begin(metadata, new LocalChunks(this.#openSource()));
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
    const isLatest =
      committed?.lastIncludedIndex === lastIncludedIndex && committed.lastIncludedTerm === lastIncludedTerm;
    if (!isLatest || this.#job?.stage === 'committing') return null;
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
    this.#request = null;
    discard(this.#job);
    discard(this.#waiting);
    this.#job = null;
    this.#waiting = null;
  }

  /** Replaces the current job. A commit cannot be cancelled, so during one the new job waits. */
  #begin(metadata: SnapshotMetadata, chunks: LocalChunks | ReceivedChunks): void {
    this.#request = null;
    discard(this.#waiting);
    this.#waiting = { metadata, chunks, stage: 'ready' };
    if (this.#job?.stage !== 'committing') {
      discard(this.#job);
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
    if (job?.stage !== 'ready') return;
    assert(this.#waiting === null, 'a snapshot job waits only for the commit of the one before it');
    this.#advancedMs = this.#dependencies.clock.nowMs();
    try {
      this.#write(job);
    } catch (cause) {
      this.#handleFailure(job, cause);
    }
  }

  /** Writes the next chunk, or commits the snapshot. Throws storage and state machine errors. */
  #write(job: SnapshotJob): void {
    const { storage } = this.#dependencies;
    const { metadata, chunks } = job;
    const isThin = chunks instanceof LocalChunks && storage.machineFiles !== undefined;
    job.writer ??= isThin
      ? defined(storage.createThinSnapshot?.(metadata))
      : storage.createSnapshot(metadata);
    const chunk = chunks.next();
    if (chunk !== null) {
      const appended = job.writer.append(chunk) ?? undefined;
      if (appended === undefined) this.#afterAppend(job, chunk.length);
      else this.#await(job, 'appending', appended, () => this.#afterAppend(job, chunk.length));
    } else if (chunks.hasEnded) {
      this.#await(job, 'committing', job.writer.commit(), (committed) => this.#end(job, committed));
    }
  }

  /** Keeps the job in `stage` until the call of the storage ends. */
  #await<Result>(job: SnapshotJob, stage: JobStage, call: Promise<Result>, next: (result: Result) => void) {
    job.stage = stage;
    const resume = (step: () => void) => {
      if (job.stage === 'discarded' || this.#stopped) return;
      assert(this.#job === job, 'a snapshot job is discarded when it is replaced');
      job.stage = 'ready';
      step();
    };
    call.then(
      (result) => resume(() => next(result)),
      (cause: unknown) => resume(() => this.#handleFailure(job, cause)),
    );
  }

  #afterAppend({ chunks }: SnapshotJob, bytes: number): void {
    const { clock, storage } = this.#dependencies;
    // A machine on disk gets no pauses: its commands wait for the snapshot, so a pause would not help them.
    const mayPause = chunks instanceof LocalChunks && storage.machineFiles === undefined;
    if (mayPause && chunks.endsBurst(bytes)) clock.startTimer(PAUSE_MS, () => this.#work());
    else clock.defer(() => this.#work());
    if (chunks instanceof ReceivedChunks) chunks.noteWritten(bytes);
  }

  #end(job: SnapshotJob, metadata: SnapshotMetadata): void {
    this.#committed = metadata;
    job.stage = 'durable';
    this.#dependencies.disk?.reportSpace('ownSnapshot', 'receivedSnapshot');
    this.#dependencies.onEvent({ type: 'SnapshotSaved', snapshot: metadata });
    this.#finishJob(job);
  }

  /**
   * Gives up the job if the disk is full or the state machine cannot take a snapshot. The server then keeps
   * running without compacting its log. Any other error stops the node.
   */
  #handleFailure(job: SnapshotJob, cause: unknown): void {
    if (this.#stopped) return;
    if (!(cause instanceof DiskFullError || cause instanceof SnapshotRefusedError)) return this.#fail(cause);
    this.#finishJob(job);
    const isReceived = job.chunks instanceof ReceivedChunks;
    if (cause instanceof DiskFullError)
      this.#dependencies.disk?.reportFull(isReceived ? 'receivedSnapshot' : 'ownSnapshot');
    this.#reportFailure(job.metadata, cause, isReceived);
  }

  /** Notifies the core, and reports a problem if the state machine was the cause. */
  #reportFailure({ lastIncludedIndex }: SnapshotMetadata, cause?: unknown, isReceived = false): void {
    if (cause instanceof SnapshotRefusedError) {
      const detail = isReceived ? cause.message : describeRefusal(lastIncludedIndex, cause);
      this.#dependencies.onProblem({ kind: 'snapshotRefused', peer: null, detail });
    }
    this.#dependencies.onEvent({ type: 'SnapshotFailed', lastIncludedIndex });
  }

  #finishJob(job: SnapshotJob): void {
    discard(job);
    if (this.#job === job) this.#job = null;
    this.#work();
  }

  #fail(cause: unknown): void {
    if (!this.#stopped) this.#dependencies.onFailure(cause);
  }
}

const isTaking = (job: SnapshotJob | null) => job?.chunks instanceof LocalChunks && job.stage !== 'durable';

/** Discards the snapshot unless it is committed. Later calls have no effect. */
function discard(job: SnapshotJob | null): void {
  if (job === null || job.stage === 'discarded') return;
  const { stage, chunks, writer } = job;
  job.stage = 'discarded';
  chunks.close();
  if (stage !== 'committing') writer?.discard();
  if (chunks instanceof ReceivedChunks) chunks.noteWritten(Number.POSITIVE_INFINITY);
}

function describeRefusal(index: number, cause: SnapshotRefusedError): string {
  if (cause instanceof UnreadableSnapshotError)
    return `Cannot compact the log at entry ${index}, so the server keeps it and tries again later. ${cause.message}`;
  return (
    `The state machine did not return a snapshot at entry ${index}: ${cause.message}. The server keeps ` +
    'running, but cannot compact its log. Fix the state machine.'
  );
}

/** A local snapshot pauses after this many bytes, which take about a millisecond to write. */
const BURST_BYTES = 256 * 1024;
/** What was read ahead is appended at once, which takes about a millisecond per MiB. */
const MAX_AHEAD_BYTES = 4 * 1024 * 1024;

/** The chunks of the state machine. They are throttled, to leave disk bandwidth and CPU for clients. */
class LocalChunks {
  hasEnded = false;
  readonly #source: SnapshotSource;
  /** Its first `#aheadBytes` were read ahead, and are not written yet. */
  #ahead = new Uint8Array(0);
  #aheadBytes = 0;
  #unpausedBytes = 0;

  constructor(source: SnapshotSource) {
    this.#source = source;
  }

  next(): Uint8Array | null {
    const ahead = this.#ahead.subarray(0, this.#aheadBytes);
    this.#aheadBytes = 0;
    return ahead.length > 0 ? ahead : this.#readSource();
  }

  /**
   * Reads a chunk, even during a write or a pause. Returns false if there is nothing to read for now. Throws
   * state machine errors.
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

  #readSource(): Uint8Array | null {
    const chunk = this.hasEnded ? null : this.#source.next();
    this.hasEnded = chunk === null;
    return chunk;
  }

  /** Counts written bytes. Returns true if a pause is due. */
  endsBurst(bytes: number): boolean {
    this.#unpausedBytes += bytes;
    if (this.#unpausedBytes < BURST_BYTES) return false;
    this.#unpausedBytes = 0;
    return true;
  }

  close(): void {
    this.#source.close();
  }
}

/** One chunk of the usual size is no backlog, so that the disk and the network can work at the same time. */
const BUFFERED_BYTES = 256 * 1024;

/**
 * The chunks of the leader. Each goes both to the disk and to the sink that restores the state machine. They
 * are not throttled, because this server cannot catch up until it has all of them.
 */
class ReceivedChunks {
  hasEnded = false;
  readonly #openSink: () => SnapshotSink;
  #sink: SnapshotSink | undefined;
  readonly #unwritten: Uint8Array[] = [];
  #receivedBytes = 0;
  #writtenBytes = 0;
  /** In order. Each is called when `#writtenBytes` reaches its `bytes`. */
  readonly #waiters: { readonly bytes: number; readonly onWritten: () => void }[] = [];

  constructor(openSink: () => SnapshotSink) {
    this.#openSink = openSink;
  }

  add(chunk: Uint8Array): void {
    assert(!this.hasEnded, 'the core adds no chunk to a snapshot that it has saved');
    this.#unwritten.push(chunk);
    this.#receivedBytes += chunk.length;
  }

  /** Returns null if no chunk is available yet. */
  next(): Uint8Array | null {
    const chunk = this.#unwritten.shift();
    if (chunk === undefined) return null;
    this.#sink ??= this.#openSink();
    this.#sink.write(chunk);
    return chunk;
  }

  get hasBacklog(): boolean {
    return this.#receivedBytes - BUFFERED_BYTES > this.#writtenBytes;
  }

  afterBacklog(onWritten: () => void): void {
    this.#waiters.push({ bytes: this.#receivedBytes - BUFFERED_BYTES, onWritten });
  }

  noteWritten(bytes: number): void {
    this.#writtenBytes += bytes;
    while (this.#waiters[0] !== undefined && this.#waiters[0].bytes <= this.#writtenBytes)
      this.#waiters.shift()?.onWritten();
  }

  restore(): void {
    defined(this.#sink).finish();
  }

  close(): void {
    this.#sink?.abandon();
  }
}
