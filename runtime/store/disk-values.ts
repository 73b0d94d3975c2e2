/** Values that have been spilled from memory to a file. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { defined } from '../base/assert.ts';
import { messageOf } from '../base/value-kinds.ts';
import { StorageFailedError } from '../raft/storage/storage-errors.ts';

/** Creates spill files. The store is rebuilt at each start, so they need not outlive the process. */
export interface ValueFiles {
  create(): ValueFile;
  /** Old values stay in memory until they exceed this total size. Default: 32 MiB. */
  readonly leastBytes?: number;
  /** @internal A file ends once it has this size. Default: 1 GiB. */
  readonly maxFileBytes?: number;
}

export interface ValueFile {
  /** Rejects if the disk is full or fails. */
  append(bytes: Uint8Array): Promise<void>;
  /** Like {@link append}, but blocks the event loop and throws. */
  appendSync(bytes: Uint8Array): void;
  /** Reads `length` bytes, or fewer at the end of the file. */
  read(position: number, length: number): Uint8Array;
  /** Deletes the file. Otherwise it is deleted some time after this object becomes unreachable. */
  close(): void;
}

const EMPTY = new Uint8Array(0);

/** A file of values in blocks. Each block is read and checksummed as a whole; the last one read is cached. */
export class DiskValues {
  readonly #files: ValueFiles;
  readonly #checksum: Checksum;
  /** Undefined before the first block. */
  #file: ValueFile | undefined;
  /** The offset of each block, followed by the end of the last one. */
  readonly #starts: number[] = [0];
  readonly #checksums: number[] = [];
  #block: Uint8Array = EMPTY;
  #blockStart = 0;
  /** The total size of the values that are still referenced. */
  #liveBytes = 0;
  #isComplete = false;

  constructor(files: ValueFiles, checksum: Checksum) {
    this.#files = files;
    this.#checksum = checksum;
  }

  /** The position of the next block. */
  get byteLength(): number {
    return defined(this.#starts.at(-1));
  }

  /**
   * Appends blocks of whole values. Returns false if the disk is full or fails; append no more after that.
   * @param ends Where each block ends in `bytes`.
   */
  async append(bytes: Uint8Array, ends: readonly number[]): Promise<boolean> {
    try {
      this.#file ??= this.#files.create();
      await this.#file.append(bytes);
    } catch {
      // The disk is full or has failed. The values stay in memory.
      return false;
    }
    this.#add(bytes, ends);
    return true;
  }

  /** Like {@link append}, but blocks the event loop. */
  appendSync(bytes: Uint8Array, ends: readonly number[]): boolean {
    try {
      this.#file ??= this.#files.create();
      this.#file.appendSync(bytes);
    } catch {
      // The disk is full or has failed. The values stay in memory.
      return false;
    }
    this.#add(bytes, ends);
    return true;
  }

  /** A value, as a view that never changes. @throws StorageFailedError */
  read(position: number, length: number): Uint8Array {
    let start = position - this.#blockStart;
    if (start < 0 || start >= this.#block.length) {
      this.#readBlock(position);
      start = position - this.#blockStart;
    }
    return this.#block.subarray(start, start + length);
  }

  /** Records a reference to a value. */
  keep(length: number): void {
    this.#liveBytes += length;
  }

  /** Drops a reference to a value. The file is deleted once no value is referenced. */
  release(length: number): void {
    this.#liveBytes -= length;
    this.#closeIfUnused();
  }

  /** Call this once all references are recorded, or a write has failed. Only then may the file be deleted. */
  complete(): void {
    this.#isComplete = true;
    this.#closeIfUnused();
  }

  #closeIfUnused(): void {
    if (this.#isComplete && this.#liveBytes === 0) this.#file?.close();
  }

  #add(bytes: Uint8Array, ends: readonly number[]): void {
    const start = this.byteLength;
    for (const end of ends) {
      this.#checksums.push(this.#checksum(bytes, this.byteLength - start, end));
      this.#starts.push(start + end);
    }
  }

  #readBlock(position: number): void {
    const at = this.#blockWith(position);
    const start = defined(this.#starts[at]);
    const byteLength = defined(this.#starts[at + 1]) - start;
    const block = this.#readFile(start, byteLength);
    if (block.length < byteLength || this.#checksum(block, 0, byteLength) !== this.#checksums[at])
      throw failure('its bytes have changed');
    this.#block = block;
    this.#blockStart = start;
  }

  #readFile(start: number, byteLength: number): Uint8Array {
    const file = defined(this.#file);
    try {
      return file.read(start, byteLength);
    } catch (cause) {
      throw failure(messageOf(cause), cause);
    }
  }

  #blockWith(position: number): number {
    let low = 0;
    for (let high = this.#checksums.length; high - low > 1; ) {
      const middle = (low + high) >>> 1;
      if ((this.#starts[middle] as number) <= position) low = middle;
      else high = middle;
    }
    return low;
  }
}

function failure(reason: string, cause?: unknown): StorageFailedError {
  return new StorageFailedError(
    `Cannot read an old value of a key from the disk: ${reason}. Restart the server, which builds its ` +
      'store again from the snapshot and the log. If it happens again, replace the disk.',
    { cause },
  );
}
