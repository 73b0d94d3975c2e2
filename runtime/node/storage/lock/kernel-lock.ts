/**
 * Locks files with flock(2). The kernel keeps the lock exactly as long as the process lives, in every
 * namespace and also while the process is paused. Node does not provide flock; the package koffi does, and
 * without it a program of the system.
 */

import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import module from 'node:module';
import { moduleFile } from '../../module-file.ts';

/** The timeout, because a network file system may wait for a server that is gone. */
const MOST_MS = 10_000;
const PROGRAM = 'flock';
/** Used in addition to PATH, which may be missing. */
const PROGRAM_FOLDERS = '/usr/bin:/bin:/usr/sbin:/sbin';

type LockKind = 'shared' | 'exclusive';

/** As in sys/file.h. */
const operations: Readonly<Record<LockKind, number>> = { shared: 1, exclusive: 2 };
const DO_NOT_WAIT = 4;

/**
 * `unknown`: neither koffi nor the program is available, the file system has no locks, or the file exists
 * only in a test.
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
    if (ask(file, 'exclusive') === 'free') return new KernelLock(file);
    closeSync(file);
    return null;
  }

  release(): void {
    closeSync(this.#file);
  }
}

/** Several processes can check at the same time without disturbing each other or the holder. */
export function kernelLockOf(path: string): KernelLockState {
  const file = openedOrNull(path);
  if (file === null) return 'unknown';
  try {
    return ask(file, 'shared');
  } finally {
    closeSync(file);
  }
}

/** Returns `free` if the open file has the lock now. */
function ask(file: number, kind: LockKind): KernelLockState {
  const call = systemCall();
  return call === null ? askByProgram(file, kind) : call(file, kind);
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
      if (flock(file, operations[kind] | DO_NOT_WAIT) === 0) return 'free';
      return koffi.errno() === koffi.os.errno.EAGAIN ? 'held' : 'unknown';
    };
  } catch {
    return null;
  }
}

/**
 * The lock belongs to the open file, not to the process. So the program `flock` of util-linux or BusyBox can
 * take it on an inherited descriptor, and end.
 */
function askByProgram(file: number, kind: LockKind): KernelLockState {
  const { status, stderr } = spawnSync(PROGRAM, ['-n', kind === 'shared' ? '-s' : '-x', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', file],
    env: { PATH: `${process.env.PATH ?? ''}:${PROGRAM_FOLDERS}` },
    timeout: MOST_MS,
    killSignal: 'SIGKILL',
    windowsHide: true,
  });
  if (status === 0) return 'free';
  // Both programs print nothing if the lock is held, and a message for every other failure.
  return status === 1 && stderr.length === 0 ? 'held' : 'unknown';
}

/** Opens a file for writing if possible, because NFS grants exclusive locks only then. */
function openedOrNull(path: string): number | null {
  for (const flags of ['r+', 'r']) {
    try {
      return openSync(path, flags);
    } catch {
      // A directory or a read-only file can still be locked.
    }
  }
  return null;
}
