/**
 * Batches a connection's outgoing frames into one write per event loop iteration. The buffers are reused,
 * because V8 marks the whole heap after every 64 MiB of new ones.
 */
import type { Duplex } from 'node:stream';

/** When this many bytes are waiting to be sent, no more response data is taken from the streams. */
const FULL_BYTES = 256 * 1024;
/**
 * When this many bytes are waiting, the connection stops reading. Only replies to control frames, such as
 * PING acknowledgements, keep the queue growing beyond `FULL_BYTES`.
 */
const FLOODED_BYTES = 2 * FULL_BYTES;
/** A shorter write is copied, so that its buffer is free at once. */
const MIN_LENT_BYTES = 16 * 1024;
const START_BYTES = 64 * 1024;
/** Each connection with frames to send needs a buffer until the end of the turn. */
const MAX_SPARE_BUFFERS = 32;

/** A pool of buffers shared by all connections, so that an idle connection holds none. */
const spareBuffers: Buffer[] = [];

function recycle(buffer: Buffer): void {
  if (spareBuffers.length < MAX_SPARE_BUFFERS && buffer.length <= FLOODED_BYTES) spareBuffers.push(buffer);
}

export class Output {
  readonly #socket: Duplex;
  readonly #onDrained: () => void;
  readonly #flush = () => this.flush();
  /** Undefined unless a flush is scheduled. */
  #buffer: Buffer | undefined;
  #position = 0;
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

  /** Copies the bytes, so the caller may reuse them. */
  send(chunk: Buffer): void {
    this.reserve(chunk.length).set(chunk, this.#position);
    this.#position += chunk.length;
  }

  /**
   * Returns a buffer with room for `bytes`. The caller writes from `position` on, and then sets `position` to
   * the end of what it wrote.
   */
  reserve(bytes: number): Buffer {
    if (this.#buffer === undefined) {
      this.#buffer = spareBuffers.pop() ?? Buffer.allocUnsafeSlow(START_BYTES);
      setImmediate(this.#flush);
    }
    while (this.#position + bytes > this.#buffer.length) {
      const full = this.#buffer;
      this.#buffer = Buffer.allocUnsafeSlow(2 * full.length);
      full.copy(this.#buffer, 0, 0, this.#position);
    }
    return this.#buffer;
  }

  get position(): number {
    return this.#position;
  }

  set position(end: number) {
    this.#position = end;
  }

  flush(): void {
    const buffer = this.#buffer;
    if (buffer === undefined) return;
    const frames = buffer.subarray(0, this.#position);
    this.#buffer = undefined;
    this.#position = 0;
    if (!this.#socket.writable) return recycle(buffer);
    // A socket borrows at most one buffer, so a client that does not read cannot retain many half-empty ones.
    if (frames.length >= MIN_LENT_BYTES && this.#socket.writableLength === 0) {
      this.#socket.write(frames, () => recycle(buffer));
    } else {
      this.#socket.write(Buffer.from(frames));
      recycle(buffer);
    }
    this.#checkDrained();
  }

  get #waitingBytes(): number {
    return this.#position + this.#socket.writableLength;
  }

  #checkDrained(): void {
    if (!this.#wasFull || this.#socket.writableLength > 0) return;
    this.#wasFull = false;
    this.#onDrained();
  }
}
