/**
 * Allows one process per directory. A lock is a file `lock-<n>`, and the highest n counts. It is never
 * removed, only superseded by n + 1, which exactly one process can create. So taking over from a dead holder
 * has no race. The README of the storage explains how a dead holder is recognized.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { codeOf } from '../../../raft/value-kinds.ts';
import { type FileSystem, isMissing, writeAllSync } from '../file-system.ts';
import { VOTE_FILE } from '../vote-file.ts';
import { KernelLock, kernelLockOf } from './kernel-lock.ts';
import { holderIn, type LockHolder, thisProcess } from './lock-holder.ts';
import { answerLockProbes } from './lock-probe.ts';
import { deletedLockError, isHeld, lockedError } from './lock-state.ts';

const fileName = /^lock-(\d+)$/;

export class DirectoryLock {
  readonly #files: FileSystem;
  readonly #path: string;
  readonly #claim: Claim;
  /** The lock of the directory itself. It holds even if the lock file is deleted. */
  readonly #second: KernelLock | null;
  readonly #stopAnswering: () => void;

  private constructor(files: FileSystem, path: string, claim: Claim) {
    this.#second = claim.isReal ? KernelLock.take(dirname(path)) : null;
    this.#files = files;
    this.#path = path;
    this.#claim = claim;
    this.#stopAnswering = claim.isReal ? answerLockProbes(path, claim.byteLength) : () => undefined;
  }

  /** Throws StorageLockedError if a living process, this one included, holds the directory. */
  static acquire(files: FileSystem, directory: string): DirectoryLock {
    for (;;) {
      const lock = DirectoryLock.#attempt(files, directory);
      if (lock !== null) return lock;
    }
  }

  /**
   * Returns null if another process was faster. Each attempt needs a new claim, because the holder of the
   * lock removes all leftover files, including claims.
   */
  static #attempt(files: FileSystem, directory: string): DirectoryLock | null {
    const claimPath = join(directory, `claim-${process.pid}-${randomBytes(6).toString('hex')}.new`);
    let claim: Claim | null = null;
    let path: string | null = null;
    try {
      claim = writeClaim(files, claimPath);
      path = tryAcquire(files, directory, claim);
      return path === null ? null : new DirectoryLock(files, path, claim);
    } finally {
      if (path === null) claim?.kernelLock?.release();
      removeIfPresent(files, claimPath);
    }
  }

  /** An empty lock file is free. The claim was another name of the same file, and has been removed before. */
  release(): void {
    this.#stopAnswering();
    // Released first, because a successor takes it as soon as the file is empty.
    this.#second?.release();
    try {
      this.#files.truncate(this.#path, 0);
    } catch (cause) {
      if (!isMissing(cause)) throw cause;
    } finally {
      this.#claim.kernelLock?.release();
    }
  }
}

interface Claim {
  readonly path: string;
  /** Null if the system provides none. */
  readonly kernelLock: KernelLock | null;
  readonly byteLength: number;
  /** False for files that a test keeps in memory. */
  readonly isReal: boolean;
}

/** Returns the path of the lock, or null if another process was faster and a new attempt is needed. */
function tryAcquire(files: FileSystem, directory: string, claim: Claim): string | null {
  const highest = generations(files, directory).at(-1) ?? 0;
  if (highest === 0 && claim.isReal) refuseIfLockWasDeleted(files, directory);
  const holder = highest === 0 ? null : readHolder(files, pathOf(directory, highest));
  if (holder !== null && isHeld(holder, pathOf(directory, highest))) throw lockedError(directory, holder);
  const own = highest + 1;
  const path = pathOf(directory, own);
  try {
    files.link(claim.path, path);
  } catch (cause) {
    const isTaken = codeOf(cause) === 'EEXIST';
    if (isTaken || isMissing(cause)) return null;
    throw cause;
  }
  const present = generations(files, directory);
  const isHighest = present.at(-1) === own;
  for (const each of isHighest ? present.slice(0, -1) : [own])
    removeIfPresent(files, pathOf(directory, each));
  return isHighest ? path : null;
}

/**
 * A used directory has a lock file, unless the file was deleted or not copied. In an empty directory the lock
 * may belong to the command that started this server.
 */
function refuseIfLockWasDeleted(files: FileSystem, directory: string): void {
  if (!files.list(directory).includes(VOTE_FILE) || kernelLockOf(directory) !== 'held') return;
  throw deletedLockError(directory);
}

/** Takes the kernel lock first, so that no process ever sees the file without it. */
function writeClaim(files: FileSystem, path: string): Claim {
  const file = files.open(path, 'create');
  try {
    const isReal = existsSync(path);
    const kernelLock = isReal ? KernelLock.take(path) : null;
    const bytes = Buffer.from(JSON.stringify(thisProcess(kernelLock !== null)));
    writeAllSync(files, { file, bytes, from: 0, to: bytes.length, position: 0 });
    return { path, kernelLock, byteLength: bytes.length, isReal };
  } finally {
    files.close(file);
  }
}

function pathOf(directory: string, generation: number): string {
  return join(directory, `lock-${generation}`);
}

function generations(files: FileSystem, directory: string): number[] {
  const found = files.list(directory).flatMap((name) => fileName.exec(name)?.[1] ?? []);
  return found.map(Number).sort((one, other) => one - other);
}

function removeIfPresent(files: FileSystem, path: string): void {
  try {
    files.remove(path);
  } catch (cause) {
    if (!isMissing(cause)) throw cause;
  }
}

/** Returns null if the lock was released, or not completely written because the machine went down. */
function readHolder(files: FileSystem, path: string): LockHolder | null {
  try {
    return holderIn(files.readAll(path).toString('utf8'));
  } catch (cause) {
    if (isMissing(cause)) return null;
    throw cause;
  }
}
