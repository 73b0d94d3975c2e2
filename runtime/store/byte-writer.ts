/** Encodes commands and results. Integers are little-endian. */

import { MAX_SHARED_BYTES, type SharedBuffer } from '../base/shared-buffer.ts';
import { type ByteString, writeByteString } from './byte-string.ts';

const START_BYTES = 1024;
/** Up to this size, a loop copies faster than `slice`. */
const TINY_BYTES = 64;
/**
 * A buffer that has grown beyond this size is handed to the caller instead of being reused. The writes of a
 * table's migration fit into it.
 */
const KEEP_BYTES = 512 * 1024;

/** A growing buffer, reused after each {@link finish}. */
export class ByteWriter {
  #bytes = new Uint8Array(START_BYTES);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  /** The number of bytes since the last {@link finish}. */
  get length(): number {
    return this.#length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** An integer within ±2^53, as a double, which is exact in that range and fast to write. */
  integer(value: number): void {
    this.#reserve(8);
    this.#view.setFloat64(this.#length, value, true);
    this.#length += 8;
  }

  /** A signed 64-bit integer. */
  int64(value: bigint): void {
    this.#reserve(8);
    this.#view.setBigInt64(this.#length, value, true);
    this.#length += 8;
  }

  /**
   * The number of items that follow, which {@link ByteReader.length} reads. Each item must take at least one
   * byte.
   */
  count(value: number): void {
    this.#reserve(4);
    this.#view.setUint32(this.#length, value, true);
    this.#length += 4;
  }

  /** A length and that many bytes. */
  key(key: ByteString): void {
    this.#lengthOf(key);
    writeByteString(key, this.#bytes, this.#length);
    this.#length += key.length;
  }

  /** A length and that many bytes. */
  value(value: Uint8Array): void {
    this.#lengthOf(value);
    this.bytes(value);
  }

  /** Bytes without their length. */
  bytes(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
  }

  /** Moves the first `count` bytes to `target`. */
  moveTo(target: Uint8Array, start: number, count: number): void {
    target.set(this.#bytes.subarray(0, count), start);
    this.#bytes.copyWithin(0, count, this.#length);
    this.#length -= count;
  }

  /** Returns the bytes since the last call, in an array that the caller owns. */
  finish(): Uint8Array {
    const length = this.#length;
    this.#length = 0;
    if (length <= TINY_BYTES) return this.#copyTiny(length);
    const written = this.#bytes.subarray(0, length);
    if (this.#bytes.length <= KEEP_BYTES) return written.slice();
    this.#replace(START_BYTES);
    return written;
  }

  /** Like {@link finish}, but short results share a buffer. */
  finishIn(buffer: SharedBuffer): Uint8Array {
    if (this.#length > MAX_SHARED_BYTES) return this.finish();
    const copy = buffer.allocate(this.#length);
    copy.set(this.#bytes.subarray(0, this.#length));
    this.#length = 0;
    return copy;
  }

  /** Like {@link finish}, but `copy` makes the caller's array. */
  finishWith(copy: (written: Uint8Array) => Uint8Array): Uint8Array {
    const written = this.#bytes.subarray(0, this.#length);
    this.#length = 0;
    if (this.#bytes.length > KEEP_BYTES) this.#replace(START_BYTES);
    const result = copy(written);
    // A result that is still a view of the buffer now fails in every test.
    written.fill(0xff);
    return result;
  }

  #copyTiny(length: number): Uint8Array {
    const copy = new Uint8Array(length);
    for (let i = 0; i < length; i++) copy[i] = this.#bytes[i] as number;
    return copy;
  }

  #lengthOf(content: { readonly length: number }): void {
    this.#reserve(4 + content.length);
    this.count(content.length);
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const old = this.#bytes;
    this.#replace(Math.max(needed, old.length * 2));
    this.#bytes.set(old.subarray(0, this.#length));
  }

  #replace(capacity: number): void {
    this.#bytes = new Uint8Array(capacity);
    this.#view = new DataView(this.#bytes.buffer);
  }
}
