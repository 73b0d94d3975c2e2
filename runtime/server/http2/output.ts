/**
 * Batches a connection's outgoing frames into one write per event loop iteration. Small frames share a
 * buffer, because allocating one each would cost more than encoding them.
 */
import type { Duplex } from 'node:stream';

/** When this many bytes are waiting to be sent, no more response data is taken from the streams. */
const FULL_BYTES = 256 * 1024;
/**
 * When this many bytes are waiting, the connection stops reading. Only replies to control frames, such as
 * PING acknowledgements, keep the queue growing beyond `FULL_BYTES`.
 */
const FLOODED_BYTES = 2 * FULL_BYTES;
/** Longer chunks are written without copying. */
const COPIED_BYTES = 2048;
const BUFFER_BYTES = 64 * 1024;
/** Each connection with frames to send needs a buffer until the end of the turn. */
const MAX_SPARE_BUFFERS = 32;

/** A pool of buffers shared by all connections, so that an idle connection holds none. */
const spareBuffers: Buffer[] = [];

export class Output {
  readonly #socket: Duplex;
  readonly #onDrained: () => void;
  readonly #flush = () => this.flush();
  #chunks: Buffer[] = [];
  #chunkBytes = 0;
  /** The frames after `#chunks`. */
  #buffer: Buffer | undefined;
  #position = 0;
  #isFlushScheduled = false;
  #wasFull = false;

  /** @param onDrained Called when the socket drains after `isFull` was true. */
  constructor(socket: Duplex, onDrained: () => void) {
    this.#socket = socket;
    this.#onDrained = onDrained;
    socket.on('drain', () => this.#checkDrained());
  }

  /** True if the client reads more slowly than the server sends. */
  get isFull(): boolean {
    const isFull = this.#waitingBytes >= FULL_BYTES;
    this.#wasFull ||= isFull;
    return isFull;
  }

  /** True if the client keeps triggering replies without reading them. */
  get isFlooded(): boolean {
    return this.isFull && this.#waitingBytes >= FLOODED_BYTES;
  }

  send(chunk: Buffer): void {
    if (chunk.length <= COPIED_BYTES) {
      this.reserve(chunk.length).set(chunk, this.#position);
      this.#position += chunk.length;
    } else {
      this.#endBuffer();
      this.#scheduleFlush();
      this.#chunks.push(chunk);
      this.#chunkBytes += chunk.length;
    }
  }

  /**
   * Returns a buffer with room for `bytes`, which must be at most 64 KiB. The caller writes from `position`
   * on, and then sets `position` to the end of what it wrote.
   */
  reserve(bytes: number): Buffer {
    if (this.#position + bytes > BUFFER_BYTES) this.#endBuffer();
    this.#buffer ??= spareBuffers.pop() ?? Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.#scheduleFlush();
    return this.#buffer;
  }

  get position(): number {
    return this.#position;
  }

  set position(end: number) {
    this.#position = end;
  }

  flush(): void {
    this.#isFlushScheduled = false;
    this.#endBuffer();
    const chunks = this.#chunks;
    if (chunks.length === 0) return;
    this.#chunks = [];
    this.#chunkBytes = 0;
    if (!this.#socket.writable) return;
    if (chunks.length === 1) {
      this.#socket.write(chunks[0]);
    } else {
      this.#socket.cork();
      for (const chunk of chunks) this.#socket.write(chunk);
      this.#socket.uncork();
    }
    this.#checkDrained();
  }

  get #waitingBytes(): number {
    return this.#chunkBytes + this.#position + this.#socket.writableLength;
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(this.#flush);
  }

  /** The socket gets a copy, because the buffer may be reused before the write completes. */
  #endBuffer(): void {
    const buffer = this.#buffer;
    if (buffer === undefined) return;
    if (this.#position > 0) {
      this.#chunks.push(Buffer.from(buffer.subarray(0, this.#position)));
      this.#chunkBytes += this.#position;
    }
    this.#position = 0;
    this.#buffer = undefined;
    if (spareBuffers.length < MAX_SPARE_BUFFERS) spareBuffers.push(buffer);
  }

  #checkDrained(): void {
    if (!this.#wasFull || this.#socket.writableLength > 0) return;
    this.#wasFull = false;
    this.#onDrained();
  }
}
