/** Decodes commands and results. Never throws: invalid input makes {@link ByteReader.isValid} false. */
import { type ByteString, byteString, EMPTY_KEY, isByteString } from './byte-string.ts';

const EMPTY = new Uint8Array(0);
const scratch = new DataView(new ArrayBuffer(8));

export class ByteReader {
  readonly #bytes: Uint8Array;
  #offset = 0;
  #isValid = true;
  /** A transaction usually names its key several times. */
  #lastKey = EMPTY_KEY;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** True if all bytes so far were valid. Once false it stays false, and all further reads return zeros. */
  get isValid(): boolean {
    return this.#isValid;
  }

  /** True if all bytes were valid, and all were read. */
  get isFinished(): boolean {
    return this.#isValid && this.#offset === this.#bytes.length;
  }

  /** Marks the bytes as invalid. */
  reject(): void {
    this.#isValid = false;
  }

  byte(): number {
    return this.#take(1) ? (this.#bytes[this.#offset - 1] as number) : 0;
  }

  /** 0 or 1; other values are invalid. */
  boolean(): boolean {
    const value = this.byte();
    if (value > 1) this.#isValid = false;
    return value === 1;
  }

  /** An integer within ±2^53. Other doubles, including negative zero, are invalid. */
  integer(): number {
    if (!this.#loadEight()) return 0;
    const value = scratch.getFloat64(0, true);
    if (!Number.isSafeInteger(value) || Object.is(value, -0)) this.#isValid = false;
    return this.#isValid ? value : 0;
  }

  int64(): bigint {
    return this.#loadEight() ? scratch.getBigInt64(0, true) : 0n;
  }

  key(): ByteString {
    const length = this.length();
    const start = this.#offset;
    if (length === 0 || !this.#take(length)) return EMPTY_KEY;
    if (!isByteString(this.#bytes, start, this.#offset, this.#lastKey))
      this.#lastKey = byteString(this.#bytes, start, this.#offset);
    return this.#lastKey;
  }

  /** A view of the bytes, not a copy. */
  value(): Uint8Array {
    const length = this.length();
    if (!this.#take(length)) return EMPTY;
    return this.#bytes.subarray(this.#offset - length, this.#offset);
  }

  /**
   * The length of the next field, or the number of items that follow. Invalid if it is larger than the number
   * of remaining bytes: each item takes at least one byte.
   */
  length(): number {
    if (!this.#take(4)) return 0;
    const at = this.#offset;
    const bytes = this.#bytes;
    const low =
      (bytes[at - 4] as number) | ((bytes[at - 3] as number) << 8) | ((bytes[at - 2] as number) << 16);
    const length = low + (bytes[at - 1] as number) * 0x1000000;
    if (length > bytes.length - at) this.#isValid = false;
    return this.#isValid ? length : 0;
  }

  #loadEight(): boolean {
    if (!this.#take(8)) return false;
    for (let i = 0; i < 8; i++) scratch.setUint8(i, this.#bytes[this.#offset - 8 + i] as number);
    return true;
  }

  #take(count: number): boolean {
    if (!this.#isValid || count > this.#bytes.length - this.#offset) {
      this.#isValid = false;
      return false;
    }
    this.#offset += count;
    return true;
  }
}

/** Reads a count, followed by that many items. */
export function readItems<Item>(reader: ByteReader, read: () => Item): Item[] {
  const items: Item[] = [];
  for (let left = reader.length(); left > 0 && reader.isValid; left--) items.push(read());
  return items;
}
