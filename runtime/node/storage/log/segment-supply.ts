/** Preallocates the next segment in the background: a header followed by zeros, synced and then renamed. */

import { join } from 'node:path';
import { isFullDisk, isShortage } from '../../../raft/storage/storage-errors.ts';
import { type FileSystem, unlessShortage, writeAll } from '../../system/file-system.ts';
import { syncInSteps } from '../../system/slow-syncs.ts';
import { DISK_BLOCK_BYTES } from '../sectors.ts';
import type { LogDirectory } from './log-recovery.ts';
import { segmentHeaderBlock, segmentName } from './segment-header.ts';

const zeros = Buffer.alloc(256 * 1024);

/** Removes temporary files that a crash has left behind. */
export function removeLeftovers({ files, directory }: Pick<LogDirectory, 'files' | 'directory'>): void {
  for (const name of files.list(directory)) {
    if (name.startsWith('spare-') || name.endsWith('.new')) files.remove(join(directory, name));
  }
}

export interface PreparedSegment {
  readonly ordinal: number;
  readonly file: number;
  /** All bytes after the first block are zero. */
  readonly segmentBytes: number;
}

export class SegmentSupply {
  readonly #files: FileSystem;
  readonly #location: LogDirectory;
  /** Released segments, which are recycled instead of creating new files. */
  readonly #spares: string[] = [];
  #next = 0;
  #ready: PreparedSegment | null = null;
  #work: Promise<void> = Promise.resolve();
  #isWorking = false;
  /** The error of the last preallocation. After a shortage, it is retried. */
  #failure: unknown = null;

  constructor(location: LogDirectory) {
    this.#files = location.files;
    this.#location = location;
  }

  /** Starts to preallocate a segment. Call this only if none is ready. */
  prepare(ordinal: number): void {
    this.#next = ordinal;
    this.#isWorking = true;
    this.#failure = null;
    this.#work = this.#work
      .then(() => this.#create(ordinal, this.#location.segmentBytes))
      .catch((cause: unknown) => {
        this.#failure = cause;
      })
      .finally(() => {
        this.#isWorking = false;
      });
  }

  /** Uses a preallocated segment that recovery has found. */
  adopt(ordinal: number): void {
    const file = this.#files.open(join(this.#location.directory, segmentName(ordinal)), 'existing');
    this.#next = ordinal;
    this.#ready = { ordinal, file, segmentBytes: this.#location.segmentBytes };
  }

  /**
   * Hands the preallocated segment over to the caller. Returns null if there is none, or if it is too small.
   */
  take(byteLength: number): PreparedSegment | null {
    const taken = this.#ready;
    if (taken === null || taken.segmentBytes < byteLength) return null;
    this.#ready = null;
    return taken;
  }

  /**
   * Like `take`, but waits for the preallocation, and rejects with its error. After a shortage it retries
   * once; if that fails too, nothing has changed.
   */
  async obtain(byteLength: number): Promise<PreparedSegment> {
    await this.#work;
    if (this.#ready === null && isShortage(this.#failure)) this.#retry();
    await this.settle();
    const ready = this.#ready;
    if (ready === null) throw new Error(`no segment was prepared in ${this.#location.directory}`);
    if (ready.segmentBytes < byteLength) await this.#create(ready.ordinal, byteLength);
    return this.take(byteLength) ?? ready;
  }

  /**
   * Takes back a segment whose first write failed. That is safe: either the segment has been zeroed again, or
   * the storage has failed and will not use it.
   */
  putBack(segment: PreparedSegment): void {
    this.#ready = segment;
  }

  /** Waits for the current preallocation. Rejects if the most recent preallocation has failed. */
  async settle(): Promise<void> {
    await this.#work;
    if (this.#failure !== null) throw this.#failure;
  }

  /** Returns false if there was no space for the next segment, and retries in the background. */
  hasRoom(): boolean {
    if (!isFullDisk(this.#failure)) return true;
    if (!this.#isWorking) this.#retry();
    return false;
  }

  /** Takes back a segment that the log no longer needs. It is zeroed before it is reused. */
  release(ordinal: number): void {
    const { directory } = this.#location;
    const path = join(directory, segmentName(ordinal));
    const spare = join(directory, `spare-${ordinal}`);
    const isRecycled = this.#spares.length === 0 && unlessShortage(() => this.#files.rename(path, spare));
    if (isRecycled) this.#spares.push(spare);
    else this.#files.remove(path);
  }

  async close(): Promise<void> {
    await this.#work;
    this.#closeReady();
  }

  #closeReady(): void {
    if (this.#ready !== null) this.#files.close(this.#ready.file);
    this.#ready = null;
  }

  /**
   * Retries the preallocation. Unlike with `prepare`, `hasRoom` keeps reporting a full disk until the attempt
   * succeeds.
   */
  #retry(): void {
    const failure = this.#failure;
    this.prepare(this.#next);
    this.#failure = failure;
  }

  /**
   * Creates the next segment, replacing a preallocated one that is too small. All space is allocated here, so
   * that a full disk is detected before a batch is written.
   */
  async #create(ordinal: number, segmentBytes: number): Promise<void> {
    const { directory, identity, format } = this.#location;
    const spare = this.#spares.at(-1);
    const temporary = spare ?? join(directory, `spare-${ordinal}`);
    // The rename to `spare-<n>` must be durable before the content changes. Otherwise a power failure could
    // bring back the old name with the new content.
    if (spare !== undefined) await this.#files.flushDirectory(directory);
    const file = this.#files.open(temporary, spare === undefined ? 'create' : 'existing');
    // Only now, so that a failure above does not leave the file behind.
    if (spare !== undefined) this.#spares.pop();
    let path = temporary;
    try {
      if (spare !== undefined) {
        // The spare is larger than a segment if it was made for a large batch.
        await this.#files.shrink?.(file, segmentBytes);
        this.#files.truncate(temporary, segmentBytes);
      }
      const bytes = segmentHeaderBlock(identity, { version: format, ordinal, segmentBytes });
      await writeAll(this.#files, { file, bytes, from: 0, to: bytes.length, position: 0 });
      await this.#fillWithZeros(file, DISK_BLOCK_BYTES, segmentBytes);
      // Rename only after the sync, so that a crash never exposes a segment with stale batches in it.
      const final = join(directory, segmentName(ordinal));
      this.#files.rename(temporary, final);
      // The rename has replaced any smaller preallocated segment, so close that one even if syncing the
      // directory fails.
      path = final;
      this.#closeReady();
      await this.#files.flushDirectory(directory);
    } catch (cause) {
      this.#files.close(file);
      if (isShortage(cause)) unlessShortage(() => this.#files.remove(path));
      if (this.#ready === null) this.#failure = cause;
      throw cause;
    }
    this.#failure = null;
    this.#ready = { ordinal, file, segmentBytes };
  }

  async #fillWithZeros(file: number, from: number, to: number): Promise<void> {
    const syncIfDue = syncInSteps(this.#files, file, zeros.length);
    for (let position = from; position < to; position += zeros.length) {
      await syncIfDue(position - from);
      const count = Math.min(zeros.length, to - position);
      await writeAll(this.#files, { file, bytes: zeros, from: 0, to: count, position });
    }
    await this.#files.flush(file);
  }
}
