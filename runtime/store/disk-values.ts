/** Values that are in a file instead of in memory. */
import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { StorageFailedError } from '../raft/storage/storage-errors.ts';
import { messageOf } from '../raft/value-kinds.ts';

/** Creates files for values. The store is built again at each start, so they need not outlive the process. */
export interface ValueFiles {
  create(): ValueFile;
  /** Up to this size, values of earlier versions stay in memory. Default: 32 MiB. */
  readonly leastBytes?: number;
}

export interface ValueFile {
  /** Rejects if the disk is full or fails. */
  append(bytes: Uint8Array): Promise<void>;
  /** As {@link append}, while the event loop waits. Throws. */
  appendSync(bytes: Uint8Array): void;
  /** Reads `length` bytes, or fewer at the end of the file. */
  read(position: number, length: number): Uint8Array;
  /** Removes the file. Without this call, it is removed some time after this object is no longer used. */
  close(): void;
}

const EMPTY = new Uint8Array(0);

/** A file of values in blocks. Each is read and checked as a whole, and the last one is kept. */
export class DiskValues {
  readonly #files: ValueFiles;
  readonly #checksum: Checksum;
  /** Undefined before the first block. */
  #file: ValueFile | undefined;
  /** Where each block begins, and the end of the last one. */
  readonly #starts: number[] = [0];
  readonly #checksums: number[] = [];
  #block: Uint8Array = EMPTY;
  #blockStart = 0;
  /** The size of the values that have an owner. */
  #liveBytes = 0;
  #isComplete = false;

  constructor(files: ValueFiles, checksum: Checksum) {
    this.#files = files;
    this.#checksum = checksum;
  }

  /** The position of the next block. */
  get byteLength(): number {
    return this.#starts.at(-1) as number;
  }

  /**
   * Adds blocks of whole values. False if the disk is full or fails: then add no more.
   * @param ends Where each block ends in `bytes`.
   */
  async append(bytes: Uint8Array, ends: readonly number[]): Promise<boolean> {
    try {
      this.#file ??= this.#files.create();
      await this.#file.append(bytes);
    } catch {
      return false;
    }
    this.#add(bytes, ends);
    return true;
  }

  /** As {@link append}, while the event loop waits. */
  appendSync(bytes: Uint8Array, ends: readonly number[]): boolean {
    try {
      this.#file ??= this.#files.create();
      this.#file.appendSync(bytes);
    } catch {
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

  /** A value has an owner now. */
  keep(length: number): void {
    this.#liveBytes += length;
  }

  /** A value has no owner any more. The file is removed when the last one has none. */
  release(length: number): void {
    this.#liveBytes -= length;
    this.#closeIfUnused();
  }

  /** To be called when all values have their owners, or when the file has failed. */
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
    const start = this.#starts[at] as number;
    const byteLength = (this.#starts[at + 1] as number) - start;
    const block = this.#readFile(start, byteLength);
    if (block.length < byteLength || this.#checksum(block, 0, byteLength) !== this.#checksums[at])
      throw failure('its bytes have changed');
    this.#block = block;
    this.#blockStart = start;
  }

  #readFile(start: number, byteLength: number): Uint8Array {
    try {
      return (this.#file as ValueFile).read(start, byteLength);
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
    `Cannot read the earlier value of a key from the disk: ${reason}. Restart the server, which builds its ` +
      'store again from the snapshot and the log. If it happens again, replace the disk.',
    { cause },
  );
}
