/** Writing a chunk of this size takes less than a millisecond. */
const CHUNK_BYTES = 64 * 1024;
/** A chunk ends after the pair that fills it, so it can be slightly larger. */
const CHUNK_CAPACITY = CHUNK_BYTES + 8 * 1024;

const NOTHING = Buffer.alloc(0);

/** The buffer for one chunk of a response. It grows to fit a large value. */
export class ChunkBuffer {
  readonly #capacity: number;
  #bytes = NOTHING;
  #length = 0;

  /** @param capacity How many bytes are expected to be written before each `take`. */
  constructor(capacity = CHUNK_CAPACITY) {
    this.#capacity = capacity;
  }

  /** True if a full chunk is buffered. */
  get isFull(): boolean {
    return this.#length >= CHUNK_BYTES;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** Writes an integer from 0 to 2^53 as a protobuf varint. */
  varint(value: number): void {
    this.#reserve(10);
    let rest = value;
    while (rest >= 128) {
      this.#bytes[this.#length++] = (rest % 128) + 128;
      rest = Math.floor(rest / 128);
    }
    this.#bytes[this.#length++] = rest;
  }

  bytes(source: Uint8Array, start = 0, end = source.length): void {
    this.#reserve(end - start);
    this.#bytes.set(source.subarray(start, end), this.#length);
    this.#length += end - start;
  }

  /** Writes ASCII text. */
  text(text: string): void {
    this.#reserve(text.length);
    this.#length += this.#bytes.write(text, this.#length, 'latin1');
  }

  /** Returns the bytes written since the last call. The caller owns them. */
  take(): Uint8Array {
    const chunk = this.#bytes.subarray(0, this.#length);
    this.#bytes = NOTHING;
    this.#length = 0;
    return chunk;
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const old = this.#bytes;
    this.#bytes = Buffer.allocUnsafe(Math.max(needed, old.length * 2, this.#capacity));
    this.#bytes.set(old.subarray(0, this.#length));
  }
}
