/** A disk with injected faults, on top of the real files. */

import type { DiskFaults } from './disk-faults.ts';
import { SECTOR_BYTES, type UnsyncedWrites } from './unsynced-writes.ts';

/** How often a sync on a stalled disk reads the faults again. */
export const POLL_MS = 5;

/** An error with the properties of Node's own file errors. */
function systemError(code: 'ENOSPC' | 'EIO', text: string, syscall: string): Error {
  return Object.assign(new Error(`${code}: ${text}, ${syscall}`), { code, syscall });
}

export class UnreliableDisk {
  readonly #faults: () => DiskFaults;
  readonly #unsynced: UnsyncedWrites;
  #generation = -1;
  #writtenBytes = 0;

  /** `faults` is called on every operation, so that a change takes effect immediately. */
  constructor(faults: () => DiskFaults, unsynced: UnsyncedWrites) {
    this.#faults = faults;
    this.#unsynced = unsynced;
  }

  /**
   * Returns how many bytes of a write fit on the disk, and throws ENOSPC if there is no room. A write is cut
   * at the end of a sector, because file systems allocate whole blocks. If `isDelayed`, the caller must pass
   * the write to `delay` instead of the file.
   */
  admit(length: number, position: number): { readonly length: number; readonly isDelayed: boolean } {
    const { generation, roomBytes, losesUnsynced } = this.#faults();
    if (generation !== this.#generation) this.#writtenBytes = 0;
    this.#generation = generation;
    const left = roomBytes === null ? length : roomBytes - this.#writtenBytes;
    const room = left >= length ? length : left - ((position + left) % SECTOR_BYTES);
    if (room <= 0 && length > 0) throw systemError('ENOSPC', 'no space left on device', 'write');
    this.#writtenBytes += room;
    return { length: room, isDelayed: losesUnsynced };
  }

  /** Keeps a write in memory until the next sync. */
  delay(file: number, bytes: Buffer, position: number): void {
    this.#unsynced.add(file, bytes, position);
  }

  /**
   * How long a sync that began `elapsedMs` ago must sleep before it calls this method again. 0 if it may
   * proceed.
   */
  pauseMs(elapsedMs: number): number {
    const { isStalled, syncDelayMs } = this.#faults();
    if (isStalled) return POLL_MS;
    return Math.max(0, syncDelayMs - elapsedMs);
  }

  /** Called when the delay is over. Returns true if the caller must sync the real file. May throw EIO. */
  sync(file: number): boolean {
    const { failsSyncs, lies } = this.#faults();
    if (lies) return false;
    if (failsSyncs) {
      this.#unsynced.drop(file);
      throw systemError('EIO', 'i/o error', 'fdatasync');
    }
    this.#unsynced.save(file);
    return true;
  }

  /** Called before files are opened, closed, read or renamed: these calls must see all writes. */
  saveAll(): void {
    this.#unsynced.saveAll();
  }
}
