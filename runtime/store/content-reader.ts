/** A streaming reader for the content of a snapshot. Its generators yield until the next chunk arrives. */
import { joinBytes } from '../base/join-bytes.ts';
import { type ByteString, byteString } from './byte-string.ts';
import { offsetOf } from './snapshot-format.ts';

const EMPTY = new Uint8Array(0);

/** Each `yield` evaluates to the next chunk, which is valid until the following `yield`. */
export type Waiting<Result = void> = Generator<void, Result, Uint8Array>;

export class ContentReader {
  #bytes: Uint8Array = EMPTY;
  #view: DataView = new DataView(EMPTY.buffer);
  #at = 0;
  /** The offset of `#bytes` in the content. */
  #start = 0;

  /** The offset of the next byte, from the start of the snapshot. */
  get offset(): number {
    return offsetOf(this.#start + this.#at);
  }

  /** True if all bytes that have arrived were read. */
  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  has(count: number): boolean {
    return this.#bytes.length - this.#at >= count;
  }

  /** Waits until `count` bytes are available. Call this before reading numbers. */
  *wait(count: number): Waiting {
    while (!this.has(count)) {
      const rest = this.#bytes.slice(this.#at);
      const more = yield;
      this.#start += this.#at;
      this.#at = 0;
      this.#bytes = rest.length === 0 ? more : joinBytes([rest, more]);
      this.#view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset, this.#bytes.length);
    }
  }

  byte(): number {
    return this.#bytes[this.#at++] as number;
  }

  /** A double, which may have any value. */
  double(): number {
    this.#at += 8;
    return this.#view.getFloat64(this.#at - 8, true);
  }

  count(): number {
    this.#at += 4;
    return this.#view.getUint32(this.#at - 4, true);
  }

  /** An unsigned 64-bit integer. */
  uint64(): bigint {
    this.#at += 8;
    return this.#view.getBigUint64(this.#at - 8, true);
  }

  /**
   * Reads `length` bytes, which must have arrived. Returns a view that is valid until the next `yield`.
   *
   * @param isNeeded If false, the bytes are skipped, and the result is empty.
   */
  view(length: number, isNeeded = true): Uint8Array {
    this.#at += length;
    return isNeeded ? this.#bytes.subarray(this.#at - length, this.#at) : EMPTY;
  }

  /** Reads any number of bytes. Allocates only for bytes that have arrived, since `length` may be corrupt. */
  *gather(length: number, isNeeded = true): Waiting<Uint8Array> {
    if (this.has(length)) return this.view(length, isNeeded);
    const parts: Uint8Array[] = [];
    for (let left = length; left > 0; ) {
      if (this.isAtEnd) yield* this.wait(1);
      const count = Math.min(left, this.#bytes.length - this.#at);
      parts.push(this.view(count, isNeeded).slice());
      left -= count;
    }
    return joinBytes(parts);
  }

  /** A length and that many bytes. */
  *key(): Waiting<ByteString> {
    if (!this.has(4)) yield* this.wait(4);
    return byteString(yield* this.gather(this.count()));
  }

  /** Whether the whole next key has arrived. */
  get hasKey(): boolean {
    return this.has(4) && this.has(4 + this.#view.getUint32(this.#at, true));
  }

  /** A fast path of `key` that avoids a generator. The whole key must have arrived. */
  bufferedKey(): ByteString {
    const length = this.count();
    this.#at += length;
    return byteString(this.#bytes, this.#at - length, this.#at);
  }
}
