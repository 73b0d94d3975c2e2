/** Reads a file that may have bad blocks, and salvages the readable ones. */

import { type FileSystem, readFullySync } from '../file-system.ts';
import { DISK_BLOCK_BYTES } from '../sectors.ts';

/** The filler for unreadable blocks. It looks neither like a blank sector nor like valid data. */
const UNREADABLE = 0xff;

/** Give up after this many bad blocks, because reading the rest of a failing disk could take hours. */
const MAX_FAILURES = 16;

export interface ReadBlocks {
  /** Smaller than requested at the end of the file. */
  readonly byteLength: number;
  /** The read errors; empty if all blocks were readable. */
  readonly failures: readonly unknown[];
}

/** Reads into `bytes`, bisecting around read errors. Throws the read error if there are too many. */
export function readBlocksSync(files: FileSystem, file: number, bytes: Buffer, position: number): ReadBlocks {
  const failures: unknown[] = [];
  const readRange = (from: number, to: number): number => {
    try {
      return from + readFullySync(files, file, bytes.subarray(from, to), position + from);
    } catch (cause) {
      if (to - from > DISK_BLOCK_BYTES) {
        const middle = from + Math.ceil((to - from) / 2 / DISK_BLOCK_BYTES) * DISK_BLOCK_BYTES;
        const end = readRange(from, middle);
        return end < middle ? end : readRange(middle, to);
      }
      failures.push(cause);
      if (failures.length > MAX_FAILURES) throw cause;
      bytes.fill(UNREADABLE, from, to);
      return to;
    }
  };
  return { byteLength: readRange(0, bytes.length), failures };
}
