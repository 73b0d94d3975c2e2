/** Field encodings that Buffer lacks: integers up to 2^53 - 1, and length-prefixed strings. */

const HIGH = 2 ** 32;

/** Writes an integer from 0 to 2^53 - 1 as 8 bytes, little endian. */
export function writeInteger(bytes: Buffer, value: number, offset: number): void {
  bytes.writeUInt32LE(value % HIGH, offset);
  bytes.writeUInt32LE(Math.floor(value / HIGH), offset + 4);
}

/**
 * Skips the multiplication by 2^32 if the high half is 0. V8 would store the product as a double, entries
 * with such a term would get a different hidden class, and throughput after a restart would halve.
 */
export function readInteger(bytes: Buffer, offset: number): number {
  const low = bytes.readUInt32LE(offset);
  const high = bytes.readUInt32LE(offset + 4);
  return high === 0 ? low : high * HIGH + low;
}

/** Writes a 2-byte length followed by UTF-8. Returns the offset after the string. */
export function writeText(bytes: Buffer, text: string, offset: number): number {
  const length = bytes.write(text, offset + 2, 'utf8');
  bytes.writeUInt16LE(length, offset);
  return offset + 2 + length;
}

/** Returns the string and the offset after it. The string is empty if it would run past the buffer. */
export function readText(bytes: Buffer, offset: number): readonly [string, number] {
  const end = offset + 2 > bytes.length ? Infinity : offset + 2 + bytes.readUInt16LE(offset);
  if (end > bytes.length) return ['', bytes.length];
  return [bytes.toString('utf8', offset + 2, end), end];
}
