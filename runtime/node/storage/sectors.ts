/** The units in which disks write, and the test for a sector that was never written. */

/**
 * The smallest unit that a disk writes. After a torn write, each sector has either its old or its new
 * content.
 */
export const SECTOR_BYTES = 512;

/**
 * The largest unit that a disk writes at once. A power failure can destroy the whole block that is being
 * written, so a block with acknowledged data is never written again.
 */
export const DISK_BLOCK_BYTES = 4096;

/** The smallest segment has room for a header and one minimal batch. */
export const SMALLEST_SEGMENT_BYTES = 2 * DISK_BLOCK_BYTES;

/** A segment header that declares a larger size is invalid. */
export const LARGEST_SEGMENT_BYTES = 2 ** 31;

const zeros = Buffer.alloc(65_536);

export function roundUpToSector(bytes: number): number {
  return Math.ceil(bytes / SECTOR_BYTES) * SECTOR_BYTES;
}

export function roundUpToDiskBlock(bytes: number): number {
  return Math.ceil(bytes / DISK_BLOCK_BYTES) * DISK_BLOCK_BYTES;
}

/** Pads the bytes with zeros to a whole number of units, at least one. */
export function paddedTo(unitBytes: number, bytes: Buffer): Buffer {
  const byteLength = Math.max(1, Math.ceil(bytes.length / unitBytes)) * unitBytes;
  return bytes.length === byteLength ? bytes : Buffer.concat([bytes], byteLength);
}

function isZero(bytes: Buffer, from: number, to: number): boolean {
  for (let start = from; start < to; start += zeros.length) {
    const end = Math.min(to, start + zeros.length);
    if (bytes.compare(zeros, 0, end - start, start, end) !== 0) return false;
  }
  return true;
}

/**
 * True if a sector was never written: at most one bit of it is set. Every written sector begins with a byte
 * of at least three set bits, so one flipped bit cannot make a written sector look blank, or a blank one look
 * written.
 */
export function isBlankSector(bytes: Buffer, offset: number): boolean {
  const end = Math.min(bytes.length, offset + SECTOR_BYTES);
  if (isZero(bytes, offset, end)) return true;
  let found = false;
  for (let at = offset; at < end; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte === 0) continue;
    if (found || (byte & (byte - 1)) !== 0) return false;
    found = true;
  }
  return true;
}

/** True if no sector from `from` on was ever written. */
export function isBlank(bytes: Buffer, from: number, to: number): boolean {
  if (isZero(bytes, from, to)) return true;
  for (let at = from; at < to; at += SECTOR_BYTES) {
    if (!isBlankSector(bytes, at)) return false;
  }
  return true;
}
