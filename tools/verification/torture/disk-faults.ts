/**
 * The faults of one server's disk. The server reads them from a file, because a process that is blocked on
 * its disk cannot handle IPC messages.
 */

import { readFileSync, renameSync, writeFileSync } from 'node:fs';

export type DiskFaults = Readonly<typeof noDiskFaults>;

export const noDiskFaults = {
  /**
   * Incremented whenever the faults change. The bytes written are counted against `roomBytes` from then on.
   */
  generation: 0,
  /** The additional time that every sync takes. */
  syncDelayMs: 0,
  /** While true, no sync returns. */
  isStalled: false,
  /** The number of bytes that can still be written. Null: no limit. */
  roomBytes: null as number | null,
  /** If false, the file system is copy-on-write: even a write within a file needs room. */
  overwritesInPlace: false,
  /** Syncs fail with EIO. An unsynced write may be lost, or written in part. */
  failsSyncs: false,
  /** When the process is killed, unsynced writes are lost, except for random sectors. */
  losesUnsynced: false,
  /** An injected bug: a sync returns at once and persists nothing. Has no effect without `losesUnsynced`. */
  lies: false,
};

/**
 * Environment variables with the data directory of the server, and the path of the file with its disk faults.
 */
export const DISK_DIRECTORY = 'TORTURE_DISK_DIRECTORY';
export const DISK_FAULTS = 'TORTURE_DISK_FAULTS';

/** Replaces the file atomically. */
export function writeDiskFaults(path: string, faults: DiskFaults): void {
  writeFileSync(`${path}.new`, JSON.stringify(faults));
  renameSync(`${path}.new`, path);
}

export function readDiskFaults(path: string, read: typeof readFileSync = readFileSync): DiskFaults {
  return JSON.parse(read(path, 'utf8')) as DiskFaults;
}
