/** Random access to the content of a snapshot file. */
import { createHash } from 'node:crypto';
import { readFullySync, readingFileSystem } from '../../node/system/file-system.ts';
import { progressOf } from './progress.ts';

const CHUNK_BYTES = 1024 ** 2;

/** The message completes "the file is damaged: …". */
export class DamagedFileError extends Error {}

export class FileReader {
  readonly #file: number;
  /** The offset at which the content ends. */
  readonly end: number;

  constructor(file: number, end: number) {
    this.#file = file;
    this.end = end;
  }

  /** Returns `length` bytes, or fewer at the end of the content. */
  read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, this.end - position)));
    if (readFullySync(readingFileSystem, this.#file, bytes, position) === bytes.length) return bytes;
    throw new DamagedFileError('it became shorter while it was read');
  }

  sha256(): Buffer {
    const hash = createHash('sha256');
    const progress = progressOf('Computing the SHA-256', this.end);
    for (let position = 0; position < this.end; position += CHUNK_BYTES) {
      progress(position);
      hash.update(this.read(position, CHUNK_BYTES));
    }
    return hash.digest();
  }
}
