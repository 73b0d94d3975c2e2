// Copied from tools/generate/codec/templates/byte-writer.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

/** Writes bytes into a buffer that grows and is reused, so a message needs no allocation. */

import { utf8Encoder, utf8Length } from './utf8.ts';

/** `reset` releases a buffer that has become larger than this. */
const LARGEST_KEPT_BYTES = 1 << 22;
const TWO_TO_THE_28 = 0x1000_0000;

const cannotEncode = (value: number, field: string) =>
  new RangeError(
    `Cannot encode ${value} in ${field}: the codec carries only integers from 0 to 2^53 - 1. ` +
      'Round or scale the number where it is set, or use null for a missing value.',
  );

export class ByteWriter {
  private readonly initialBytes: number;
  private arena: Uint8Array;
  private view: DataView;
  private used = 0;

  constructor(initialBytes = 4096) {
    this.initialBytes = initialBytes;
    this.arena = new Uint8Array(initialBytes);
    this.view = new DataView(this.arena.buffer);
  }

  /** The number of bytes since the last reset, which is also the position of the next byte. */
  get length(): number {
    return this.used;
  }

  /** The written bytes as a view, valid until the next write, reset or release. */
  bytes(start = 0, end = this.used): Uint8Array {
    return new Uint8Array(this.arena.buffer, start, end - start);
  }

  /** The buffer itself. Positions in it are valid until it grows or is released. */
  get arenaBytes(): Uint8Array {
    return this.arena;
  }

  /** Discards the written bytes and keeps the buffer. */
  reset(): void {
    this.used = 0;
    if (this.arena.length > LARGEST_KEPT_BYTES) this.release();
  }

  /** Starts a new buffer, so that existing views of the old one stay valid. */
  release(): void {
    this.used = 0;
    this.arena = new Uint8Array(this.initialBytes);
    this.view = new DataView(this.arena.buffer);
  }

  /** Discards all bytes from this position on. */
  truncate(length: number): void {
    if (length < this.used) this.used = length;
  }

  u8(value: number): void {
    this.reserve(1);
    this.arena[this.used++] = value;
  }

  /** Little-endian. */
  u32(value: number): void {
    this.reserve(4);
    this.view.setUint32(this.used, value, true);
    this.used += 4;
  }

  /** Overwrites four bytes, for a length that is known only afterwards. */
  setU32(position: number, value: number): void {
    this.view.setUint32(position, value, true);
  }

  /**
   * A safe integer >= 0 as a varint of 1 to 8 bytes: 7 bits per byte, the lowest first. All bytes but the
   * last have the high bit set. Throws a RangeError for any other number, which would arrive changed.
   */
  integer(value: number, field = 'a field'): void {
    if (!Number.isSafeInteger(value) || value < 0) throw cannotEncode(value, field);
    this.reserve(8);
    let rest = value;
    while (rest >= TWO_TO_THE_28) {
      this.arena[this.used++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    while (rest > 127) {
      this.arena[this.used++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.arena[this.used++] = rest;
  }

  boolean(value: boolean): void {
    this.u8(value ? 1 : 0);
  }

  /** Length-prefixed UTF-8. A lone surrogate is written as U+FFFD. */
  text(value: string): void {
    const byteLength = utf8Length(value);
    this.integer(byteLength);
    this.reserve(byteLength);
    this.used += utf8Encoder.encodeInto(value, this.arena.subarray(this.used)).written;
  }

  /** Length-prefixed bytes. */
  blob(value: Uint8Array): void {
    this.integer(value.length);
    this.raw(value);
  }

  /** Bytes without their length. */
  raw(value: Uint8Array): void {
    this.reserve(value.length);
    this.arena.set(value, this.used);
    this.used += value.length;
  }

  /** A range of bytes without its length. */
  rawPart(source: Uint8Array, start: number, end: number): void {
    const byteLength = end - start;
    this.reserve(byteLength);
    if (byteLength < 64) {
      for (let position = start; position < end; position++)
        this.arena[this.used++] = source[position] as number;
      return;
    }
    this.arena.set(new Uint8Array(source.buffer, source.byteOffset + start, byteLength), this.used);
    this.used += byteLength;
  }

  private reserve(byteCount: number): void {
    const needed = this.used + byteCount;
    if (needed <= this.arena.length) return;
    const larger = new Uint8Array(Math.max(needed, this.arena.length * 2));
    larger.set(this.bytes());
    this.arena = larger;
    this.view = new DataView(larger.buffer);
  }
}
