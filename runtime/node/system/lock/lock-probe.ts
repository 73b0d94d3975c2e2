/**
 * A liveness probe through the lock file, for when neither the kernel lock nor the pid is conclusive, for
 * example because the holder runs on another machine. The prober appends a space, which JSON ignores, and a
 * live holder removes it.
 */

import { closeSync, fstatSync, ftruncateSync, openSync, writeSync } from 'node:fs';

/** How often a holder polls its lock file. */
const HOLDER_POLL_MS = 500;
/**
 * How long a prober waits. It spans several poll intervals of the holder, because the holder may be late, and
 * a network file system may report a stale size for a second.
 */
const PROBE_TIMEOUT_MS = 5000;
const PROBE_POLL_MS = 50;

/**
 * Keeps `record` in the lock file until the returned function is called. This responds to probes, and writes
 * the record once a full disk has space again. It does not keep the process alive.
 */
export function keepLockRecord(path: string, record: Buffer): () => void {
  const restore = () =>
    withFile(path, (file) => {
      const { size } = fstatSync(file);
      if (size > record.length) ftruncateSync(file, record.length);
      if (size < record.length) writeSync(file, record, 0, record.length, 0);
    });
  restore();
  const timer = setInterval(restore, HOLDER_POLL_MS);
  timer.unref();
  return () => clearInterval(timer);
}

/**
 * Returns whether a live holder responds to a probe. Blocking the event loop is acceptable here, because a
 * server does nothing else before its storage is open.
 */
export function holderResponds(path: string): boolean {
  const probedSize = withFile(path, (file) => {
    const { size } = fstatSync(file);
    writeSync(file, ' ', size);
    return size + 1;
  });
  if (probedSize === null) return false;
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  for (const endMs = performance.now() + PROBE_TIMEOUT_MS; performance.now() < endMs; ) {
    Atomics.wait(sleeper, 0, 0, PROBE_POLL_MS);
    // NFS refreshes the size only when the file is reopened.
    const size = withFile(path, (file) => fstatSync(file).size);
    // An empty or missing file means that the lock was released.
    if (size === null || size === 0) return false;
    if (size < probedSize) return true;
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
