/** CRC-32 (IEEE 802.3) in plain JavaScript, for environments without zlib and for short inputs. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';

const STRIDE = 8;

/** Slicing-by-8 table: entry 256 * n + byte is the remainder of that byte followed by n zero bytes. */
const TABLE = new Int32Array(256 * STRIDE);
for (let byte = 0; byte < 256; byte++) {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit++)
    remainder = remainder & 1 ? (remainder >>> 1) ^ 0xedb8_8320 : remainder >>> 1;
  TABLE[byte] = remainder;
}
for (let index = 256; index < TABLE.length; index++) {
  const before = TABLE[index - 256] as number;
  TABLE[index] = (before >>> 8) ^ (TABLE[before & 0xff] as number);
}

/** The remainder of the lowest byte of `value`, followed by `after` zero bytes. */
const remainderOf = (value: number, after: number) => TABLE[256 * after + (value & 0xff)] as number;

const integerAt = (bytes: Uint8Array, at: number) =>
  (bytes[at] as number) |
  ((bytes[at + 1] as number) << 8) |
  ((bytes[at + 2] as number) << 16) |
  ((bytes[at + 3] as number) << 24);

/** The same results as zlib.crc32, and as fast for up to 300 bytes. */
export const crc32: Checksum = (bytes, start, end) => {
  let remainder = -1;
  let at = start;
  for (; at + STRIDE <= end; at += STRIDE) {
    const low = remainder ^ integerAt(bytes, at);
    const high = integerAt(bytes, at + 4);
    remainder =
      remainderOf(low, 7) ^
      remainderOf(low >>> 8, 6) ^
      remainderOf(low >>> 16, 5) ^
      remainderOf(low >>> 24, 4) ^
      remainderOf(high, 3) ^
      remainderOf(high >>> 8, 2) ^
      remainderOf(high >>> 16, 1) ^
      remainderOf(high >>> 24, 0);
  }
  for (; at < end; at++) remainder = (remainder >>> 8) ^ remainderOf(remainder ^ (bytes[at] as number), 0);
  return ~remainder >>> 0;
};
