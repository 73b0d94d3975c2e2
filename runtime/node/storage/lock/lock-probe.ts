/**
 * Checks through the lock file whether its holder lives, if neither the kernel nor a pid can tell, for
 * example because it runs on another machine. The checking process appends a space, which JSON ignores. A
 * living holder removes it.
 */

import { closeSync, fstatSync, ftruncateSync, openSync, writeSync } from 'node:fs';

/** The interval at which a holder checks the file. */
const LOOK_MS = 500;
/**
 * Longer than several intervals, because the holder may be late, and a network file system may show an
 * outdated size for a second.
 */
const ANSWER_TIMEOUT_MS = 5000;
const LOOK_FOR_ANSWER_MS = 50;

/**
 * Keeps `record` in the lock file until the returned function is called: answers probes, and writes
 * the record as soon as a full disk has room for it. Does not keep the process alive.
 */
export function keepLockRecord(path: string, record: Buffer): () => void {
  const restore = () =>
    withFile(path, (file) => {
      const { size } = fstatSync(file);
      if (size > record.length) ftruncateSync(file, record.length);
      if (size < record.length) writeSync(file, record, 0, record.length, 0);
    });
  restore();
  const timer = setInterval(restore, LOOK_MS);
  timer.unref();
  return () => clearInterval(timer);
}

/**
 * Returns whether a living process answers. Blocks the event loop meanwhile, because a server does nothing
 * else before its storage is open.
 */
export function holderAnswers(path: string): boolean {
  const asked = withFile(path, (file) => {
    const { size } = fstatSync(file);
    writeSync(file, ' ', size);
    return size + 1;
  });
  if (asked === null) return false;
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  for (const endMs = performance.now() + ANSWER_TIMEOUT_MS; performance.now() < endMs; ) {
    Atomics.wait(sleeper, 0, 0, LOOK_FOR_ANSWER_MS);
    // NFS updates the size only for a new descriptor.
    const size = withFile(path, (file) => fstatSync(file).size);
    // An empty or missing file means that the lock was released.
    if (size === null || size === 0) return false;
    if (size < asked) return true;
  }
  return false;
}

/** Returns null if the file is missing or cannot be used. */
function withFile<Result>(path: string, use: (file: number) => Result): Result | null {
  let file: number | null = null;
  try {
    file = openSync(path, 'r+');
    return use(file);
  } catch {
    return null;
  } finally {
    if (file !== null) closeSync(file);
  }
}
