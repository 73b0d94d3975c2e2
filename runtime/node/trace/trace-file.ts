/** A trace file. Lines are buffered in memory, up to a limit, while a write is in progress. */

import { closeSync, writeSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { atLeast, type TypesOf } from '../../base/option-checks.ts';
import { QueuedTrace } from './trace-queue.ts';

export interface TraceFileOptions {
  /** The maximum number of buffered characters. Further lines are dropped. Default: 16 Mi. */
  readonly bufferCharacters?: number;
  /** Called once if the file can no longer be written. The trace ends there. */
  readonly onProblem?: (cause: unknown) => void;
}

export const traceFileOptions: TypesOf<TraceFileOptions> = {
  bufferCharacters: atLeast(0),
  onProblem: 'function',
};

/** Lines are collected for this long and then written together. */
const BATCH_MS = 10;
/** The approximate number of characters per write. */
const WRITE_CHARACTERS = 1_048_576;
const DEFAULT_BUFFER_CHARACTERS = 16 * 1_048_576;

export class TraceFile extends QueuedTrace {
  readonly #file: FileHandle;
  readonly #onProblem: (cause: unknown) => void;
  /** The offset of the next write. */
  #position: number;
  /** The bytes of the write in progress, which may be partially written. */
  #inFlight: Buffer | null = null;
  #writing: Promise<void> | null = null;
  #timer: NodeJS.Timeout | null = null;
  readonly #finishNow = () => this.#writeAllNow();

  private constructor(file: FileHandle, position: number, options: TraceFileOptions) {
    super(options.bufferCharacters ?? DEFAULT_BUFFER_CHARACTERS);
    this.#file = file;
    this.#position = position;
    this.#onProblem = options.onProblem ?? (() => {});
    // Flush on exit, because the last steps usually show why the process exited.
    process.on('exit', this.#finishNow);
  }

  /** Opens the file for appending, or creates it. Rejects with the error of the file system. */
  static async open(path: string, options: TraceFileOptions = {}): Promise<TraceFile> {
    // Do not use append mode. If the process exits during a write, the exit handler repeats that write, and
    // the bytes must land at the same offset.
    const file = await open(path, 'r+').catch((cause: NodeJS.ErrnoException) => {
      if (cause.code !== 'ENOENT') throw cause;
      return open(path, 'wx+', 0o600);
    });
    try {
      const stats = await file.stat();
      const { size } = stats;
      // Restrict the mode, because a trace contains client data and an existing file may be readable by
      // others. Devices are left alone. chmod may fail on another user's file, or on a file system without
      // modes.
      if (stats.isFile()) await file.chmod(0o600).catch(() => undefined);
      const last = Buffer.alloc(1);
      if (size > 0) await file.read(last, 0, 1, size - 1);
      const trace = new TraceFile(file, size, options);
      // If the previous process was killed, its last line may be incomplete.
      if (size > 0 && last[0] !== 0x0a) trace.append('');
      return trace;
    } catch (cause) {
      await file.close();
      throw cause;
    }
  }

  /** Resolves when everything is written, or the file cannot be written. */
  async close(): Promise<void> {
    if (this.isClosed) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    while (!this.isClosed && (this.#writing !== null || !this.isEmpty)) {
      this.#write();
      await this.#writing;
    }
    await this.#release();
  }

  protected scheduleWrite(): void {
    if (this.#writing !== null || this.#timer !== null) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.#write();
    }, BATCH_MS).unref();
  }

  #write(): void {
    if (this.#writing !== null || this.isClosed || this.isEmpty) return;
    const bytes = this.take(WRITE_CHARACTERS);
    this.#inFlight = bytes;
    this.#writing = this.#put(bytes).then(
      () => this.#continue(bytes.length),
      (cause: unknown) => this.#fail(cause),
    );
  }

  async #put(bytes: Buffer): Promise<void> {
    for (let done = 0; done < bytes.length; ) {
      const { bytesWritten } = await this.#file.write(
        bytes,
        done,
        bytes.length - done,
        this.#position + done,
      );
      done += bytesWritten;
    }
  }

  #continue(written: number): void {
    this.#position += written;
    this.#inFlight = null;
    this.#writing = null;
    if (this.holds(WRITE_CHARACTERS)) this.#write();
    else if (!this.isEmpty) this.scheduleWrite();
  }

  async #fail(cause: unknown): Promise<void> {
    this.#writing = null;
    this.#inFlight = null;
    await this.#release();
    this.#onProblem(cause);
  }

  async #release(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    this.clear();
    process.off('exit', this.#finishNow);
    await this.#file.close();
  }

  #writeAllNow(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    const rest = this.take(Number.POSITIVE_INFINITY);
    const bytes = this.#inFlight === null ? rest : Buffer.concat([this.#inFlight, rest]);
    try {
      for (let done = 0; done < bytes.length; )
        done += writeSync(this.#file.fd, bytes, done, bytes.length - done, this.#position + done);
      closeSync(this.#file.fd);
    } catch {
      // The process is exiting anyway.
    }
  }
}
