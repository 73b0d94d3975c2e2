/**
 * Appends batches to the newest segment, and rolls over to the next one when it is full. Each batch gets one
 * fdatasync. Only one batch is written at a time, so a crash can tear only the last one.
 */

import { join } from 'node:path';
import type { LogEntry, LogPosition } from '../../../../generated/vocabulary.ts';
import { BrokenInvariantError } from '../../../base/errors.ts';
import type { Clock } from '../../../raft/clock/clock.ts';
import type { EntryCodec } from '../../../raft/storage/entry-codec.ts';
import { DiskFullError, isShortage } from '../../../raft/storage/storage-errors.ts';
import {
  type FileSystem,
  unlessShortage,
  type WriteRequest,
  writeAll,
  writeAllSync,
} from '../../system/file-system.ts';
import { DISK_BLOCK_BYTES } from '../sectors.ts';
import { BatchBuffer, type BatchContent, type BatchSequence } from './batch-format.ts';
import type { LogDirectory, RecoveredLog } from './log-recovery.ts';
import { type OpenedBatches, StoredBatch } from './opened-batches.ts';
import { RecentEntries } from './recent-entries.ts';
import { segmentName } from './segment-header.ts';
import { type PreparedSegment, SegmentSupply } from './segment-supply.ts';

/** Above this latency, writes go through the thread pool, so that they do not block the event loop. */
const SLOW_WRITE_MS = 10;
/** Copying a batch of up to this size into the page cache takes less than a millisecond. */
const MAX_COPIED_BYTES = 1024 * 1024;
/** The factor by which the latency estimate decays with each faster write. */
const SLOWNESS_DECAY = 0.5;

export interface LogWriterSettings {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly codec: EntryCodec;
  /** A batch of up to this size is written synchronously while the disk is fast. */
  readonly synchronousBytes: number;
  /** The entries of the latest batches stay in memory, up to this size. */
  readonly recentBytes: number;
  /** Called when the first batch of a segment is durable. */
  readonly onNewSegment: (sequence: number) => void;
}

/** A segment that contains batches. Only the last one is written to. */
interface HeldSegment {
  readonly ordinal: number;
  /** No entry in it that the log may need has a higher index. A reset of the log sets it to 0. */
  highestIndex: number;
  readonly followsGap: boolean;
}

/** The segment that gets the next batch. */
interface OpenSegment {
  readonly path: string;
  readonly file: number;
  readonly segmentBytes: number;
  /** The offset after its last durable batch; at most `segmentBytes`. */
  end: number;
}

/** A batch that is being written. */
interface PendingWrite {
  readonly target: OpenSegment;
  /** Set if this is the first batch of a preallocated segment. */
  readonly prepared: PreparedSegment | null;
  readonly batch: Batch;
  readonly request: WriteRequest;
}

interface Batch extends BatchSequence, BatchContent {}

/** A durable batch whose entries are in memory. */
interface RecentBatch {
  readonly entries: readonly LogEntry[];
  readonly stored: StoredBatch;
  readonly byteLength: number;
}

export class LogWriter {
  readonly #files: FileSystem;
  readonly #location: LogDirectory;
  readonly #settings: LogWriterSettings;
  readonly #buffer: BatchBuffer;
  readonly #supply: SegmentSupply;
  readonly #batches: OpenedBatches;
  /** Null if the codec does not report the lengths of entries. All entries then stay in memory. */
  readonly #recent: RecentEntries<RecentBatch> | null;
  /** By ascending ordinal. A segment joins when its first batch is durable, and leaves when released. */
  #held: HeldSegment[];
  /** The last of `#held`. Null if the next batch must start a segment, and after `close`. */
  #open: OpenSegment | null = null;
  /** Advances only when a batch is durable, so a write that is retried leaves no gap in the numbers. */
  #nextSequence: number;
  /** The index before the first entry that the log needs. */
  #startIndex: number;
  /** The last durable entry, or `#startIndex` if there is none after it. Falls if a batch overwrites. */
  #lastIndex: number;
  /** Set if a snapshot has replaced the log, and the next batch must record the reset. */
  #restartsAfter: LogPosition | null = null;
  /** The recent latency of a small write, including the fsync. */
  #writeMs = 0;
  /** The recent latency of a write without its fsync. */
  #copyMs = 0;

  constructor(location: LogDirectory, settings: LogWriterSettings, recovered: RecoveredLog) {
    this.#files = location.files;
    this.#location = location;
    this.#settings = settings;
    this.#buffer = new BatchBuffer(settings.codec, location.format);
    this.#supply = new SegmentSupply(location);
    this.#batches = recovered.replay.batches;
    const { sealedLength } = settings.codec;
    this.#recent =
      sealedLength === undefined
        ? null
        : new RecentEntries(settings.recentBytes, ({ entries, stored }) =>
            stored.keep(entries, sealedLength),
          );
    this.#nextSequence = recovered.replay.nextSequence;
    this.#startIndex = recovered.replay.before;
    this.#lastIndex = recovered.replay.lastIndex;
    this.#held = recovered.segments.map((segment) => ({ ...segment }));
  }

  /** Opens the newest segment, and preallocates the next one. */
  async start(recovered: RecoveredLog, firstSegment: number): Promise<void> {
    const newest = recovered.segments.at(-1);
    const next = firstSegment + recovered.segments.length;
    if (recovered.prepared === null) this.#supply.prepare(next);
    else this.#supply.adopt(recovered.prepared);
    if (newest === undefined) return this.#supply.settle();
    const { segmentBytes, end, version } = newest;
    // A segment never mixes formats: after a change of format, the next batch starts a new one.
    if (version !== this.#location.format) return;
    const { path } = newest;
    this.#open = { path, file: this.#files.open(path, 'existing'), segmentBytes, end };
  }

  /** The sequence number of the last batch; 0 if there is none. */
  get lastSequence(): number {
    return this.#nextSequence - 1;
  }

  /** Appends a second copy of the last recovered batch. Rejects like `append`. */
  async repeat(sequence: number, content: BatchContent): Promise<void> {
    await this.#append({ ...content, sequence, repeats: true });
  }

  /**
   * Call this when a snapshot has replaced the log. The next batch records the reset. Only recovery calls it:
   * a write in flight would clear the reset when it ends.
   */
  recordSnapshot(position: LogPosition): void {
    this.#restartsAfter = position;
    this.#startIndex = position.index;
    this.#lastIndex = position.index;
  }

  /**
   * Moves the start of the log: entries up to `index` can no longer be overwritten. Throws if the log ends
   * before `index`.
   */
  startAfter(index: number): void {
    if (index > this.#lastIndex) {
      throw new BrokenInvariantError(
        `Cannot start the log after entry ${index} and keep the rest: its last entry is ${this.#lastIndex}.`,
      );
    }
    this.#startIndex = Math.max(this.#startIndex, index);
    this.#recent?.forget(({ entries }) => (entries.at(-1)?.index ?? 0) <= this.#startIndex);
  }

  /**
   * The batch is durable when this returns undefined, or when the returned promise resolves. Fails with an
   * I/O error, or with DiskFullError, which leaves the log unchanged. Throws BrokenInvariantError if the
   * entries do not continue the log.
   */
  append(content: BatchContent): Promise<void> | void {
    const resetsAfter = content.resetsAfter ?? this.#restartsAfter;
    const { entries } = content;
    return this.#append({ entries, resetsAfter, sequence: this.#nextSequence, repeats: false });
  }

  /** The ordinal of the oldest segment with an entry at or after `index`, including overwritten entries. */
  oldestNeeded(index: number): number | null {
    const found = this.#held.findIndex((segment) => segment.highestIndex >= index);
    let needed = found < 0 ? this.#held.length - 1 : found;
    // Recovery bridges lost batches only between readable ones. If the log began after such a gap, the next
    // start would miss its beginning, and the whole host would not open.
    while (needed > 0 && this.#held[needed]?.followsGap) needed -= 1;
    return this.#held[needed]?.ordinal ?? null;
  }

  /** Releases all segments whose ordinal is below `firstNeeded`. After a shortage, the next call does. */
  release(firstNeeded: number): void {
    while (this.#held[0] !== undefined && this.#held[0].ordinal < firstNeeded) {
      const { ordinal } = this.#held[0];
      if (!unlessShortage(() => this.#supply.release(ordinal))) return;
      this.#held.shift();
    }
  }

  hasRoom(): boolean {
    return this.#supply.hasRoom();
  }

  async close(): Promise<void> {
    await this.#supply.close();
    if (this.#open !== null) this.#files.close(this.#open.file);
    this.#open = null;
  }

  /** All batches share `#buffer`, so the previous write must have ended. `FileStorage` checks that. */
  #append(batch: Batch): Promise<void> | void {
    this.#assertNoGap(batch);
    const extentBytes = this.#buffer.fill(batch, batch);
    const open = this.#open;
    if (open !== null && open.end + extentBytes <= open.segmentBytes)
      return this.#write({
        target: open,
        prepared: null,
        batch,
        request: this.#requestFor(open, extentBytes),
      });
    const prepared = this.#supply.take(DISK_BLOCK_BYTES + extentBytes);
    return prepared === null
      ? this.#rollWhenReady(extentBytes, batch)
      : this.#roll(prepared, extentBytes, batch);
  }

  #requestFor({ file, end }: OpenSegment, extentBytes: number): WriteRequest {
    return { file, bytes: this.#buffer.bytes, from: 0, to: extentBytes, position: end };
  }

  /** A batch may overwrite entries after the start of the log, or continue it. Recovery accepts no gap. */
  #assertNoGap({ entries, resetsAfter }: BatchContent): void {
    const start = resetsAfter?.index ?? this.#startIndex;
    const last = resetsAfter?.index ?? this.#lastIndex;
    const firstIndex = entries[0]?.index ?? last + 1;
    if (firstIndex > start && firstIndex <= last + 1) return;
    throw new BrokenInvariantError(
      `Cannot save entry ${firstIndex}: the log begins after ${start}, and its last entry is ${last}.`,
    );
  }

  /** Waits for a segment that is large enough. Nothing is written yet, so a shortage can be retried. */
  async #rollWhenReady(extentBytes: number, batch: Batch): Promise<void> {
    let prepared: PreparedSegment;
    try {
      prepared = await this.#supply.obtain(DISK_BLOCK_BYTES + extentBytes);
    } catch (cause) {
      throw isShortage(cause) ? this.#diskFull(cause) : cause;
    }
    await this.#roll(prepared, extentBytes, batch);
  }

  /** Writes the first batch of a segment, behind its header. It becomes `#open` only in `#advance`. */
  #roll(prepared: PreparedSegment, extentBytes: number, batch: Batch): Promise<void> | void {
    const { ordinal, file, segmentBytes } = prepared;
    const path = join(this.#location.directory, segmentName(ordinal));
    const target = { path, file, segmentBytes, end: DISK_BLOCK_BYTES };
    return this.#write({ target, prepared, batch, request: this.#requestFor(target, extentBytes) });
  }

  /**
   * Writes and syncs a batch. A failed fsync fails the storage and is never retried, because the data may be
   * lost even if a later fsync succeeds.
   */
  #write(pending: PendingWrite): Promise<void> | void {
    const { request } = pending;
    const beganAtMs = this.#settings.clock.nowMs();
    const isSlow = this.#writeMs > SLOW_WRITE_MS || beganAtMs < (this.#files.syncTimes?.slowUntilMs ?? 0);
    if (!this.#isSmall(request) || isSlow) return this.#writeInBackground(pending);
    try {
      writeAllSync(this.#files, request);
    } catch (cause) {
      throw this.#handleWriteError(pending, cause);
    }
    try {
      this.#files.flushSync(request.file);
    } catch (cause) {
      throw this.#abandon(pending, cause);
    }
    this.#writeMs = this.#latencySince(beganAtMs, this.#writeMs);
    this.#advance(pending);
  }

  async #writeInBackground(pending: PendingWrite): Promise<void> {
    const { request } = pending;
    const beganAtMs = this.#settings.clock.nowMs();
    try {
      // Usually only the fsync waits for the disk. Each trip through the thread pool wakes two threads, which
      // costs more than the copy, and on a busy machine each of them waits for a CPU.
      if (this.#mayCopyNow(request)) writeAllSync(this.#files, request);
      else await writeAll(this.#files, request);
    } catch (cause) {
      throw this.#handleWriteError(pending, cause);
    }
    if (request.to - request.from <= MAX_COPIED_BYTES)
      this.#copyMs = this.#latencySince(beganAtMs, this.#copyMs);
    await this.#files.flush(request.file).catch((cause: unknown) => {
      throw this.#abandon(pending, cause);
    });
    if (this.#isSmall(request)) this.#writeMs = this.#latencySince(beganAtMs, this.#writeMs);
    this.#advance(pending);
  }

  /** Updates a latency estimate, which rises at once and falls gradually. */
  #latencySince(beganAtMs: number, estimateMs: number): number {
    return Math.max(this.#settings.clock.nowMs() - beganAtMs, estimateMs * SLOWNESS_DECAY);
  }

  #isSmall({ from, to }: WriteRequest): boolean {
    return to - from <= this.#settings.synchronousBytes;
  }

  #mayCopyNow({ from, to }: WriteRequest): boolean {
    return (
      this.#settings.synchronousBytes > 0 && to - from <= MAX_COPIED_BYTES && this.#copyMs <= SLOW_WRITE_MS
    );
  }

  /**
   * Handles a failed write, and returns the error to throw. A copy-on-write file system can run out of space
   * even in a preallocated segment. The range is then zeroed, so that recovery never finds a partial batch.
   */
  #handleWriteError(pending: PendingWrite, cause: unknown): unknown {
    if (!isShortage(cause)) return this.#abandon(pending, cause);
    const { request } = pending;
    const byteLength = request.to - request.from;
    try {
      const bytes = Buffer.alloc(byteLength);
      writeAllSync(this.#files, { ...request, bytes, from: 0, to: byteLength });
      this.#files.flushSync(request.file);
    } catch {
      // Any I/O error. A partial batch may remain, so report the first error as it is, which is fatal.
      return this.#abandon(pending, cause);
    }
    return this.#abandon(pending, this.#diskFull(cause));
  }

  /** Returns `cause`. A new segment goes back to the supply, which hands it out again or closes it. */
  #abandon({ prepared }: PendingWrite, cause: unknown): unknown {
    if (prepared !== null) this.#supply.putBack(prepared);
    return cause;
  }

  #diskFull(cause: unknown): DiskFullError {
    return new DiskFullError(this.#location.directory, 'entries', cause);
  }

  /** Updates the in-memory state once a batch is durable. */
  #advance({ target, prepared, batch, request }: PendingWrite): void {
    const { entries, resetsAfter, sequence } = batch;
    if (prepared !== null) {
      if (this.#open !== null) this.#files.close(this.#open.file);
      this.#open = target;
      this.#held.push({ ordinal: prepared.ordinal, highestIndex: 0, followsGap: false });
      this.#supply.prepare(prepared.ordinal + 1);
      this.#settings.onNewSegment(sequence);
    }
    const byteLength = request.to - request.from;
    const stored = new StoredBatch({ path: target.path, offset: request.position, sequence }, this.#batches);
    this.#recent?.add({ entries, stored, byteLength });
    target.end = request.position + byteLength;
    this.#nextSequence = sequence + 1;
    if (resetsAfter !== null) {
      // No earlier entry is needed any more. Old indexes above the new start would keep their segments.
      this.#held = this.#held.map((segment) => ({ ...segment, highestIndex: 0 }));
      this.#startIndex = resetsAfter.index;
      this.#lastIndex = resetsAfter.index;
      this.#restartsAfter = null;
    }
    this.#lastIndex = entries.at(-1)?.index ?? this.#lastIndex;
    const newest = this.#held.at(-1);
    if (newest !== undefined) newest.highestIndex = Math.max(newest.highestIndex, this.#lastIndex);
  }
}
