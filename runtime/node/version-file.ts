/**
 * The file `version.json`: since when this server has supported its highest machine version, and whether an
 * operator has put the upgrade on hold.
 */

import { join } from 'node:path';
import { StorageFailedError } from '../raft/storage/storage-errors.ts';
import { messageOf } from '../raft/value-kinds.ts';
import { nodeFileSystem as files } from './storage/file-system.ts';
import { replaceFileSync } from './storage/replace-file.ts';

interface VersionRecord {
  readonly supported: number;
  /** Unix time in milliseconds. */
  readonly sinceMs: number;
  readonly isHeld: boolean;
}

export class VersionFile {
  readonly #path: string;
  #record: VersionRecord | null = null;

  constructor(dataDir: string) {
    this.#path = join(dataDir, 'version.json');
  }

  get isHeld(): boolean {
    return this.#record?.isHeld === true;
  }

  /**
   * Call this at each start, once the directory is locked. Returns for how many milliseconds this server has
   * supported the version, so that restarts do not reset the upgrade delay. Returns 0 if the file is missing
   * or unusable.
   */
  noteStart(supported: number): number {
    const nowMs = Date.now();
    this.#record = { supported, sinceMs: nowMs, isHeld: false };
    const known = this.#read();
    try {
      if (known !== null && known.supported >= supported) this.#record = known;
      else this.#write(this.#record);
    } catch {
      // Ignore the error: the next log write reports a full or failing disk.
    }
    return Math.max(0, nowMs - this.#record.sinceMs);
  }

  /** Throws StorageFailedError. */
  hold(): void {
    try {
      this.#write({ ...(this.#record as VersionRecord), isHeld: true });
    } catch (cause) {
      throw new StorageFailedError(
        `Cannot write ${this.#path}: ${messageOf(cause)}. Correct that, then try again.`,
        {
          cause,
        },
      );
    }
  }

  /** Null if there is no usable file. */
  #read(): VersionRecord | null {
    try {
      const { supported, sinceMs, isHeld } = JSON.parse(files.readAll(this.#path).toString('utf8'));
      const isValid = Number.isSafeInteger(supported) && Number.isFinite(sinceMs);
      return isValid ? { supported, sinceMs, isHeld: isHeld === true } : null;
    } catch {
      return null;
    }
  }

  #write(record: VersionRecord): void {
    replaceFileSync(files, this.#path, `${JSON.stringify(record)}\n`);
    this.#record = record;
  }
}
