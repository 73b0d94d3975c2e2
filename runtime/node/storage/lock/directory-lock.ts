/**
 * Allows one process per directory. A lock is a file `lock-<n>`, and the highest n counts. It is never
 * removed, only superseded by n + 1, which exactly one process can create. So taking over from a dead holder
 * has no race. The README of the storage explains how a dead holder is recognized.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isFullDisk } from '../../../raft/storage/storage-errors.ts';
import { codeOf } from '../../../raft/value-kinds.ts';
import { type FileSystem, isMissing, writeAllSync } from '../file-system.ts';
import { VOTE_FILE } from '../vote-file.ts';
import { KernelLock, kernelLockOf } from './kernel-lock.ts';
import { holderIn, type LockHolder, thisProcess } from './lock-holder.ts';
import { keepLockRecord } from './lock-probe.ts';
import { isHeld, isHeldWithoutProbe, lockedError, unknownHolderError } from './lock-state.ts';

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
    this.#stopAnswering = claim.isReal ? keepLockRecord(path, claim.record) : () => undefined;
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
    } catch (cause) {
      if (!isFullDisk(cause)) throw cause;
      return DirectoryLock.#reuse(files, directory, cause);
    } finally {
      if (path === null) claim?.kernelLock?.release();
      removeIfPresent(files, claimPath);
    }
  }

  /**
   * A full disk has no room for a claim. Then the kernel lock of the present lock file decides, which needs
   * none. Returns null if another process was faster. Throws `diskError` if there is no kernel lock.
   */
  static #reuse(files: FileSystem, directory: string, diskError: unknown): DirectoryLock | null {
    const highest = freeGeneration(files, directory, isHeld);
    const guard = guardOf(directory, highest);
    const kernelLock = guard === null ? null : KernelLock.take(guard);
    if (highestGeneration(files, directory) !== highest) {
      kernelLock?.release();
      return null;
    }
    if (kernelLock === null) throw isGuarded(directory, highest) ? unknownHolderError(directory) : diskError;
    const path = pathOf(directory, highest);
    try {
      emptyIfPresent(files, path);
    } catch (cause) {
      kernelLock.release();
      throw cause;
    }
    return new DirectoryLock(files, path, { path, kernelLock, record: recordOf(true), isReal: true });
  }

  /** The claim was another name of the same file, and has been removed before. */
  release(): void {
    this.#stopAnswering();
    // Released first, because a successor takes them as soon as the file is empty.
    this.#second?.release();
    this.#claim.kernelLock?.release();
    emptyIfPresent(this.#files, this.#path);
  }
}

/**
 * For commands that only read. Throws StorageLockedError if a process is known to hold the directory. Writes
 * nothing, so a holder that only a probe would find is missed.
 */
export function refuseIfInUse(files: FileSystem, directory: string): void {
  freeGeneration(files, directory, isHeldWithoutProbe);
}

interface Claim {
  readonly path: string;
  /** Null if the system provides none. */
  readonly kernelLock: KernelLock | null;
  /** The content of the lock file. */
  readonly record: Buffer;
  /** False for files that a test keeps in memory. */
  readonly isReal: boolean;
}

/** Returns the path of the lock, or null if another process was faster and a new attempt is needed. */
function tryAcquire(files: FileSystem, directory: string, claim: Claim): string | null {
  const highest = freeGeneration(files, directory, isHeld);
  const own = highest + 1;
  const path = pathOf(directory, own);
  try {
    files.link(claim.path, path);
  } catch (cause) {
    const isTaken = codeOf(cause) === 'EEXIST';
    if (isTaken || isMissing(cause)) return null;
    throw cause;
  }
  // A process that reuses the old file locks it, and then looks for a higher one. Here the order is the
  // reverse, so at least one of the two sees the other.
  const isReused = claim.isReal && isGuarded(directory, highest);
  const present = generations(files, directory);
  const isHighest = present.at(-1) === own && !isReused;
  for (const each of isHighest ? present.slice(0, -1) : [own])
    removeIfPresent(files, pathOf(directory, each));
  return isHighest ? path : null;
}

/** Returns the number of the present lock file, or 0. Throws StorageLockedError if it is held. */
function freeGeneration(files: FileSystem, directory: string, isAlive: typeof isHeldWithoutProbe): number {
  const highest = highestGeneration(files, directory);
  const holder = highest === 0 ? null : readHolder(files, pathOf(directory, highest));
  if (holder !== null && isAlive(holder, pathOf(directory, highest))) throw lockedError(directory, holder);
  if (holder === null && isGuarded(directory, highest)) throw unknownHolderError(directory);
  return highest;
}

/**
 * The path whose kernel lock shows a holder. A used directory has a lock file, unless the file was deleted or
 * not copied. In an empty directory the lock may belong to the command that started this server.
 */
function guardOf(directory: string, generation: number): string | null {
  if (generation > 0) return pathOf(directory, generation);
  return existsSync(join(directory, VOTE_FILE)) ? directory : null;
}

function isGuarded(directory: string, generation: number): boolean {
  const guard = guardOf(directory, generation);
  return guard !== null && kernelLockOf(guard) === 'held';
}

/** Takes the kernel lock first, so that no process ever sees the file without it. */
function writeClaim(files: FileSystem, path: string): Claim {
  const file = files.open(path, 'create');
  const isReal = existsSync(path);
  const kernelLock = isReal ? KernelLock.take(path) : null;
  try {
    const record = recordOf(kernelLock !== null);
    writeAllSync(files, { file, bytes: record, from: 0, to: record.length, position: 0 });
    return { path, kernelLock, record, isReal };
  } catch (cause) {
    kernelLock?.release();
    throw cause;
  } finally {
    files.close(file);
  }
}

const recordOf = (hasKernelLock: boolean) => Buffer.from(JSON.stringify(thisProcess(hasKernelLock)));

function pathOf(directory: string, generation: number): string {
  return join(directory, `lock-${generation}`);
}

function generations(files: FileSystem, directory: string): number[] {
  const found = files.list(directory).flatMap((name) => fileName.exec(name)?.[1] ?? []);
  return found.map(Number).sort((one, other) => one - other);
}

function highestGeneration(files: FileSystem, directory: string): number {
  return generations(files, directory).at(-1) ?? 0;
}

function emptyIfPresent(files: FileSystem, path: string): void {
  try {
    files.truncate(path, 0);
  } catch (cause) {
    if (!isMissing(cause)) throw cause;
  }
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
