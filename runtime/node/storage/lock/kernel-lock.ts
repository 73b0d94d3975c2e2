/**
 * Locks files with flock(2). The kernel holds the lock exactly as long as the process lives, across
 * namespaces and while the process is paused. Node has no flock, so this uses the koffi package, or falls
 * back to the `flock` utility.
 */

import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import module from 'node:module';
import { moduleFile } from '../../module-file.ts';

/** The timeout of the `flock` utility, which may hang on a network file system whose server is gone. */
const UTILITY_TIMEOUT_MS = 10_000;
const UTILITY = 'flock';
/** Searched after PATH, which may be unset. */
const UTILITY_DIRECTORIES = '/usr/bin:/bin:/usr/sbin:/sbin';

type LockKind = 'shared' | 'exclusive';

/** As in sys/file.h. */
const operations: Readonly<Record<LockKind, number>> = { shared: 1, exclusive: 2 };
const LOCK_NB = 4;

/**
 * `unknown`: neither koffi nor the `flock` utility is available, the file system has no locks, or the file
 * exists only in a test's memory.
 */
export type KernelLockState = 'held' | 'free' | 'unknown';

export class KernelLock {
  readonly #file: number;

  private constructor(file: number) {
    this.#file = file;
  }

  /** Returns null if the lock is held or not available. */
  static take(path: string): KernelLock | null {
    const file = openedOrNull(path);
    if (file === null) return null;
    if (tryLock(file, 'exclusive') === 'free') return new KernelLock(file);
    closeSync(file);
    return null;
  }

  release(): void {
    closeSync(this.#file);
  }
}

/**
 * Tests the lock by trying a shared lock, so that concurrent checks disturb neither each other nor the
 * holder.
 */
export function kernelLockOf(path: string): KernelLockState {
  const file = openedOrNull(path);
  if (file === null) return 'unknown';
  try {
    return tryLock(file, 'shared');
  } finally {
    closeSync(file);
  }
}

/** Tries to lock the open file without blocking. Returns `free` if it got the lock. */
function tryLock(file: number, kind: LockKind): KernelLockState {
  const call = systemCall();
  return call === null ? tryLockWithUtility(file, kind) : call(file, kind);
}

type SystemCall = (file: number, kind: LockKind) => KernelLockState;

/** Undefined before the first use, null if it is not available. */
let knownSystemCall: SystemCall | null | undefined;

function systemCall(): SystemCall | null {
  if (knownSystemCall === undefined) knownSystemCall = loadSystemCall();
  return knownSystemCall;
}

function loadSystemCall(): SystemCall | null {
  try {
    const koffi: typeof import('koffi') = module.createRequire(moduleFile())('koffi');
    const flock = koffi.load(null).func('int flock(int, int)');
    return (file, kind) => {
      if (flock(file, operations[kind] | LOCK_NB) === 0) return 'free';
      return koffi.errno() === koffi.os.errno.EAGAIN ? 'held' : 'unknown';
    };
  } catch {
    return null;
  }
}

/**
 * An flock belongs to the open file description, not to the process. So the `flock` utility of util-linux or
 * BusyBox can take it on an inherited descriptor and exit.
 */
function tryLockWithUtility(file: number, kind: LockKind): KernelLockState {
  const { status, stderr } = spawnSync(UTILITY, ['-n', kind === 'shared' ? '-s' : '-x', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', file],
    env: { PATH: `${process.env.PATH ?? ''}:${UTILITY_DIRECTORIES}` },
    timeout: UTILITY_TIMEOUT_MS,
    killSignal: 'SIGKILL',
    windowsHide: true,
  });
  if (status === 0) return 'free';
  // Both implementations print nothing if the lock is held, and a message for every other failure.
  return status === 1 && stderr.length === 0 ? 'held' : 'unknown';
}

/** Opens a file for writing if possible, because NFS grants exclusive locks only then. */
function openedOrNull(path: string): number | null {
  for (const flags of ['r+', 'r']) {
    try {
      return openSync(path, flags);
    } catch {
      // Try again read-only: a directory or a read-only file can still be locked.
    }
  }
  return null;
}
