/** Writes the values of old versions to files, and frees their memory. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { defined } from '../base/assert.ts';
import { DiskValues, type ValueFiles } from './disk-values.ts';
import type { OlderVersions } from './older-versions.ts';
import type { ValueArena } from './value-arena.ts';

const BLOCK_BYTES = 32 * 1024;
/** The write batch size. A round trip through the thread pool costs as much as copying a few blocks. */
const WRITE_BATCH_BYTES = 8 * BLOCK_BYTES;
/** A file ends once it has this size. It must stay below 4 GiB, because a row has 32 bits for the offset. */
export const MAX_FILE_BYTES = 1024 ** 3;

export interface VersionValues {
  readonly older: OlderVersions;
  readonly arena: ValueArena;
}

export interface ValueDisk {
  readonly files: ValueFiles;
  readonly checksum: Checksum;
}

export class OlderValueWriter {
  readonly #values: VersionValues;
  readonly #target: ValueDisk;
  #disk: DiskValues;
  #bytes = new Uint8Array(WRITE_BATCH_BYTES + BLOCK_BYTES);
  #used = 0;
  /** The ends of the complete blocks in `#bytes`. */
  #ends: number[] = [];
  /** The rows of the values in `#bytes`, and their offsets. */
  #rows: number[] = [];
  #offsets: number[] = [];

  constructor(values: VersionValues, target: ValueDisk) {
    this.#values = values;
    this.#target = target;
    this.#disk = new DiskValues(target.files, target.checksum);
  }

  /** Buffers the value of a row, if it is in memory. Returns true when it is time to flush. */
  add(row: number): boolean {
    const version = this.#values.older.read(row);
    if (version === undefined || version.length === 0 || version.chunk instanceof DiskValues) return false;
    this.#reserve(version.length);
    this.#bytes.set(this.#values.arena.borrow(version), this.#used);
    this.#rows.push(row);
    this.#offsets.push(this.#used);
    this.#used += version.length;
    if (this.#used - (this.#ends.at(-1) ?? 0) >= BLOCK_BYTES) this.#ends.push(this.#used);
    return this.#used >= WRITE_BATCH_BYTES;
  }

  /** Writes the buffered values. Returns false if the disk is full or fails; they then stay in memory. */
  async flush(): Promise<boolean> {
    const start = this.#disk.byteLength;
    return this.#settle(start, this.#used === 0 || (await this.#disk.append(this.#written, this.#lastEnds)));
  }

  /** Like {@link flush}, but blocks the event loop. */
  flushSync(): boolean {
    const start = this.#disk.byteLength;
    return this.#settle(start, this.#used === 0 || this.#disk.appendSync(this.#written, this.#lastEnds));
  }

  /** Call this at the end, even after a failure. */
  end(): void {
    this.#disk.complete();
  }

  get #written(): Uint8Array {
    return this.#bytes.subarray(0, this.#used);
  }

  get #lastEnds(): readonly number[] {
    return this.#ends.at(-1) === this.#used ? this.#ends : [...this.#ends, this.#used];
  }

  #reserve(length: number): void {
    const needed = this.#used + length;
    if (needed <= this.#bytes.length) return;
    const full = this.#bytes;
    this.#bytes = new Uint8Array(needed);
    this.#bytes.set(full);
  }

  #settle(start: number, isWritten: boolean): boolean {
    const { arena } = this.#values;
    if (isWritten) {
      for (const [at, row] of this.#rows.entries())
        arena.moveToDisk(row, this.#disk, start + defined(this.#offsets[at]));
    }
    this.#ends = [];
    this.#rows = [];
    this.#offsets = [];
    this.#used = 0;
    this.#endFullFile();
    return isWritten;
  }

  #endFullFile(): void {
    const { files, checksum } = this.#target;
    if (this.#disk.byteLength < (files.maxFileBytes ?? MAX_FILE_BYTES)) return;
    this.#disk.complete();
    this.#disk = new DiskValues(files, checksum);
  }
}
