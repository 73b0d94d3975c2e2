/** Corrupts segments in the log of a stopped server. */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DISK_BLOCK_BYTES, SECTOR_BYTES } from '../../../runtime/node/storage/sectors.ts';
import { type Choose, oneOf } from './seeded-random.ts';

interface WrittenSegment {
  readonly path: string;
  readonly bytes: Buffer;
  /** The offset after its last non-zero byte. */
  readonly writtenBytes: number;
}

/**
 * Flips one bit of a non-zero byte in the middle half of the written range; zeros between two batches are
 * only padding. Returns a description of the location.
 */
export async function flipBit(dataDir: string, choose: Choose): Promise<string> {
  const { path, bytes, writtenBytes } = await lastWrittenSegment(dataDir);
  const quarter = Math.floor(writtenBytes / 4);
  const middle = Array.from({ length: 2 * quarter }, (_, i) => quarter + i);
  const offset = oneOf(
    middle.filter((position) => bytes[position] !== 0),
    choose,
  );
  const bit = choose(8);
  bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << bit), offset);
  await writeFile(path, bytes);
  return `Bit ${bit} of byte ${offset} of the ${writtenBytes} in ${path} was flipped.`;
}

/** True if a segment of the log contains this string. */
export async function logIncludes(dataDir: string, text: string): Promise<boolean> {
  const names = (await readdir(dataDir)).filter((name) => name.endsWith('.segment'));
  const segments = await Promise.all(names.map((name) => readFile(join(dataDir, name))));
  return segments.some((segment) => segment.includes(text));
}

/** Zeroes the last written sectors, as a power failure may. Returns a description of the location. */
export async function tearTail(dataDir: string, choose: Choose): Promise<string> {
  const { path, bytes, writtenBytes } = await lastWrittenSegment(dataDir);
  const length = SECTOR_BYTES * Math.floor((writtenBytes - 1 - choose(512)) / SECTOR_BYTES);
  await writeFile(path, bytes.fill(0, length));
  return `Of the ${writtenBytes} bytes in ${path}, ${length} are left.`;
}

async function lastWrittenSegment(dataDir: string): Promise<WrittenSegment> {
  const names = (await readdir(dataDir)).filter((name) => name.endsWith('.segment')).sort();
  for (const name of names.reverse()) {
    const path = join(dataDir, name);
    const bytes = await readFile(path);
    const length = lengthOf(bytes);
    // A preallocated segment has only its header.
    if (length > DISK_BLOCK_BYTES) return { path, bytes, writtenBytes: length };
  }
  throw new Error(`No segment in ${dataDir} was written to.`);
}

const emptyBlock = Buffer.alloc(DISK_BLOCK_BYTES);

/** The offset after the last non-zero byte. Most blocks are empty, and comparing whole blocks is faster. */
function lengthOf(segment: Buffer): number {
  let end = segment.length;
  while (segment.subarray(end - DISK_BLOCK_BYTES, end).equals(emptyBlock)) end -= DISK_BLOCK_BYTES;
  return segment.subarray(0, end).findLastIndex((byte) => byte !== 0) + 1;
}
