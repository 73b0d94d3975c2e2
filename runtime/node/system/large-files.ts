/**
 * Frees the blocks of large files in the thread pool. The kernel frees them when the last name and the last
 * descriptor are gone, and that call can take a second per gigabyte.
 */

import * as fs from 'node:fs';
import { promisify } from 'node:util';
import { LOCAL_FILE_SYSTEMS } from './local-volumes.ts';
import { optionalKoffi } from './optional-koffi.ts';

/** A file up to this size is freed at once, in about a millisecond. */
const SMALL_FILE_BYTES = 1024 * 1024;
/** A sync of the log waits while the disk discards blocks, so only this many bytes are freed per call. */
const STEP_BYTES = 8 * 1024 * 1024;

/** The end of the queue. Files are freed one at a time, because the log's syncs need the thread pool too. */
let queue: Promise<void> = Promise.resolve();

/** Resolves when the files that this thread has deleted so far are freed. Never rejects. */
export const whenFreed = () => queue;

/** Closes a descriptor. If its file is large and has no name left, that happens in the background. */
export function closeFile(file: number): void {
  const stats = unlessFailing(() => fs.fstatSync(file));
  if (stats?.nlink !== 0 || stats.size <= SMALL_FILE_BYTES) fs.closeSync(file);
  // Nobody needs the content, so an error has no consequence. It must not stop the queue.
  else queue = queue.then(() => free(file)).catch(() => undefined);
}

/** Calls `unlink`, which removes the name `path`. The blocks are freed in the background. */
export function unlinkFile(path: string, unlink: () => void): void {
  const file = hold(path);
  try {
    unlink();
  } finally {
    if (file !== undefined) closeFile(file);
  }
}

/**
 * Opens a large file, so that it outlives its name. Only on local Linux volumes: on NFS, FUSE and Windows, an
 * open file keeps a name, and its directory could not be removed.
 */
function hold(path: string): number | undefined {
  return unlessFailing(() => {
    const isLarge = fs.lstatSync(path).size > SMALL_FILE_BYTES;
    return isLarge && LOCAL_FILE_SYSTEMS.has(fs.statfsSync(path).type) ? fs.openSync(path, 'r+') : undefined;
  });
}

/**
 * A journal records the removal of the name before the truncation, so a power failure does not bring back a
 * shortened file.
 */
async function free(file: number): Promise<void> {
  try {
    if (unlessFailing(() => isOnlyDescriptor(file))) await shrink(file, 0);
  } finally {
    await promisify(fs.close)(file);
  }
}

/** Truncates a file in steps, until at most one step is left beyond `byteLength`. */
export async function shrink(file: number, byteLength: number): Promise<void> {
  for (let size = fs.fstatSync(file).size - STEP_BYTES; size > byteLength; size -= STEP_BYTES)
    await promisify(fs.ftruncate)(file, size);
}

/** As in Linux's fcntl.h. */
const [F_SETLEASE, F_WRLCK, F_UNLCK] = [1024, 1, 2];
let fcntl: ((...values: unknown[]) => number) | undefined;

/**
 * Truncation would cut off another reader, such as a `cp` of the snapshot. Linux grants a write lease only if
 * no process has the file open a second time. Returns false if that cannot be checked.
 */
function isOnlyDescriptor(file: number): boolean {
  if (process.platform === 'linux') fcntl ??= optionalKoffi()?.load(null).func('int fcntl(int, int, ...)');
  return fcntl?.(file, F_SETLEASE, 'int', F_WRLCK) === 0 && fcntl(file, F_SETLEASE, 'int', F_UNLCK) === 0;
}

/** A deletion must succeed without these calls, for example when no descriptor is left. */
function unlessFailing<Result>(call: () => Result): Result | undefined {
  try {
    return call();
  } catch {
    return undefined;
  }
}
