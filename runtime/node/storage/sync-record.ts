/**
 * Records which batches are certainly durable. After a failed fsync, the data can still be read from the page
 * cache, but the kernel never writes it to disk and does not report the error again.
 */

import { join } from 'node:path';
import { isFullDisk } from '../../raft/storage/storage-errors.ts';
import { type FileSystem, writeAllSync } from '../system/file-system.ts';

/**
 * The file exists as long as no fsync has failed. It contains the sequence number of a durable batch; all
 * earlier batches are durable too, and a log that lacks one of them is refused. The file itself need not
 * survive a power failure, which empties the page cache, so that everything still readable is durable.
 */
const FILE = 'synced';

export class SyncRecord {
  readonly #files: FileSystem;
  readonly #path: string;
  /** True if everything that can be read is durable, or becomes so with the next sync. */
  readonly isClean: boolean;
  /** The sequence number of the last batch that is certainly durable; 0 if unknown. */
  readonly lastSequence: number;

  constructor(files: FileSystem, directory: string) {
    this.#files = files;
    this.#path = join(directory, FILE);
    this.isClean = files.list(directory).includes(FILE);
    this.lastSequence = this.isClean ? this.#read() : 0;
  }

  /** Call this on a clean shutdown, if no fsync has failed. */
  end(lastSequence: number): void {
    try {
      this.begin(lastSequence);
    } catch {
      this.forget();
    }
  }

  /**
   * Call this at startup, after recovery has rewritten everything that may not have been durable. If there is
   * no space for the file, the next start rewrites it all again.
   */
  begin(lastSequence: number): void {
    try {
      this.#write(lastSequence, 'create');
    } catch (cause) {
      if (!isFullDisk(cause)) throw cause;
    }
  }

  /**
   * Call this when the first batch of a segment is durable, so that the loss of that file is noticed after a
   * crash too. It does not bring back a file that `forget` has deleted.
   */
  advance(lastSequence: number): void {
    try {
      this.#write(lastSequence, 'existing');
    } catch {
      // Ignore the error: the earlier number is still true.
    }
  }

  /**
   * Deletes the file, so that the next start rewrites everything that may not be durable. Call this when an
   * fsync has failed. Also call it before zeroing a torn batch, because the fsync of those zeros may fail and
   * the process may be killed before it can record that.
   */
  forget(): void {
    try {
      this.#files.remove(this.#path);
    } catch {
      // Either the file is already missing, or the directory is not writable, and then no server can start on
      // it anyway.
    }
  }

  #write(lastSequence: number, mode: 'create' | 'existing'): void {
    const file = this.#files.open(this.#path, mode);
    try {
      const bytes = Buffer.from(String(lastSequence));
      writeAllSync(this.#files, { file, bytes, from: 0, to: bytes.length, position: 0 });
    } finally {
      this.#files.close(file);
    }
  }

  /** Returns 0 if the file is unreadable. */
  #read(): number {
    try {
      const text = this.#files.readAll(this.#path).toString('latin1');
      return /^\d{1,15}$/.test(text) ? Number(text) : 0;
    } catch {
      return 0;
    }
  }
}
