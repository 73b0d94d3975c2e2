/** Writing a chunk of this size takes less than a millisecond. */
export const CHUNK_BYTES = 64 * 1024;
/** A chunk ends after the pair that fills it, so it can be slightly larger. */
export const CHUNK_CAPACITY = CHUNK_BYTES + 8 * 1024;

/** After so many chunks, a long response yields to the event loop. Until then, they share a socket write. */
export const CHUNKS_PER_TURN = 4;

const NOTHING = Buffer.alloc(0);

/** The buffer for one chunk of a response. It grows to fit a large value. */
export class ChunkBuffer {
  /** The number of written bytes. */
  position = 0;
  readonly #capacity: number;
  #bytes = NOTHING;

  /** @param capacity How many bytes are expected to be written before each `take`. */
  constructor(capacity = CHUNK_CAPACITY) {
    this.#capacity = capacity;
  }

  /** True if a full chunk is buffered. */
  get isFull(): boolean {
    return this.position >= CHUNK_BYTES;
  }

  /**
   * Returns a buffer with room for `count` more bytes. The caller writes from `position` on, and then sets
   * `position` to the end of what it wrote.
   */
  reserve(count: number): Buffer {
    const needed = this.position + count;
    const old = this.#bytes;
    if (needed <= old.length) return old;
    this.#bytes = Buffer.allocUnsafe(Math.max(needed, old.length * 2, this.#capacity));
    if (this.position > 0) old.copy(this.#bytes, 0, 0, this.position);
    return this.#bytes;
  }

  /** Writes ASCII text. */
  text(text: string): void {
    this.position += this.reserve(text.length).write(text, this.position, 'latin1');
  }

  /** Returns the bytes written since the last call. The next write overwrites them. */
  lend(): Buffer {
    const chunk = this.#bytes.subarray(0, this.position);
    this.position = 0;
    return chunk;
  }

  /** Like {@link lend}, but the caller owns the bytes. */
  take(): Buffer {
    const chunk = this.lend();
    this.#bytes = NOTHING;
    return chunk;
  }
}
