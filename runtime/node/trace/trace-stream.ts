/** Streams a trace to a client. While the client is slow, lines are buffered up to a limit. */

import { QueuedTrace } from './trace-queue.ts';

/** The subset of an HTTP response that the stream needs. */
export interface StreamSink {
  /** Returns false if the caller should wait for 'drain'. */
  write(chunk: Uint8Array): boolean;
  once(event: 'drain' | 'close', listener: () => void): unknown;
  end(): unknown;
}

/** Lines are collected for this long and then written together. */
const BATCH_MS = 10;
const CHUNK_CHARACTERS = 262_144;
/** The maximum number of characters buffered for a slow client. Further lines are dropped. */
const DEFAULT_BUFFER_CHARACTERS = 4 * 1_048_576;

export class TraceStream extends QueuedTrace {
  readonly #sink: StreamSink;
  #timer: NodeJS.Timeout | null = null;
  #isBlocked = false;

  constructor(sink: StreamSink, bufferCharacters = DEFAULT_BUFFER_CHARACTERS) {
    super(bufferCharacters);
    this.#sink = sink;
    sink.once('close', () => this.#release());
  }

  /** Sends the lines that were collected since the last write, unless the client is slow. */
  close(): void {
    if (this.isClosed) return;
    this.#write();
    this.#release();
    this.#sink.end();
  }

  protected scheduleWrite(): void {
    if (this.#timer !== null || this.#isBlocked) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.#write();
    }, BATCH_MS).unref();
  }

  #write(): void {
    while (!this.isClosed && !this.#isBlocked && !this.isEmpty) {
      if (this.#sink.write(this.take(CHUNK_CHARACTERS))) continue;
      this.#isBlocked = true;
      this.#sink.once('drain', () => {
        this.#isBlocked = false;
        this.#write();
      });
    }
  }

  #release(): void {
    this.isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.clear();
  }
}
