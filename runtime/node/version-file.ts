/**
 * The file `version.json` in a data directory: since when its programs have supported the latest version of
 * the state machine, and whether an operator holds the version back.
 */

import { join } from 'node:path';
import { StorageFailedError } from '../raft/storage/storage-errors.ts';
import { messageOf } from '../raft/value-kinds.ts';
import { nodeFileSystem as files } from './storage/file-system.ts';
import { replaceFileSync } from './storage/replace-file.ts';

interface VersionRecord {
  readonly supported: number;
  /** In milliseconds since 1970. */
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
   * Call it at each start, when the directory is locked. Returns for how long programs in this directory have
   * supported the version, in milliseconds. If the file cannot be used, the time begins with this start.
   */
  noteStart(supported: number): number {
    const nowMs = Date.now();
    this.#record = { supported, sinceMs: nowMs, isHeld: false };
    const known = this.#read();
    try {
      if (known !== null && known.supported >= supported) this.#record = known;
      else this.#write(this.#record);
    } catch {
      // A full or damaged disk is reported when the log is written.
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
