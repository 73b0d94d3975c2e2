/**
 * Ensures that only one process uses a data directory. The lock is the file `lock-<n>` with the highest
 * generation n. It is never removed, only superseded by n + 1, which exactly one process can create, so
 * taking over from a dead holder is free of races. See "The lock" in ../README.md.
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
  /** A lock on the directory itself, which still protects it if the lock file is deleted. */
  readonly #directoryKernelLock: KernelLock | null;
  readonly #stopResponding: () => void;

  private constructor(files: FileSystem, path: string, claim: Claim) {
    this.#directoryKernelLock = claim.isReal ? KernelLock.take(dirname(path)) : null;
    this.#files = files;
    this.#path = path;
    this.#claim = claim;
    this.#stopResponding = claim.isReal ? keepLockRecord(path, claim.record) : () => undefined;
  }

  /** Throws StorageLockedError if a live process, including this one, holds the directory. */
  static acquire(files: FileSystem, directory: string): DirectoryLock {
    for (;;) {
      const lock = DirectoryLock.#attempt(files, directory);
      if (lock !== null) return lock;
    }
  }

  /**
   * Returns null if another process won the race. Each attempt needs a new claim file, because the lock
   * holder removes all leftover files, including claims.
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
   * On a full disk no claim file can be written. The directory then goes to the process that gets the kernel
   * lock on the current lock file, which needs no space. Returns null if another process won the race. Throws
   * `diskError` if kernel locks are unavailable.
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

  /** Empties the lock file. The claim file, a hard link to it, was already removed by `acquire`. */
  release(): void {
    this.#stopResponding();
    // Release the kernel locks first, because a successor takes them as soon as the file is empty.
    this.#directoryKernelLock?.release();
    this.#claim.kernelLock?.release();
    emptyIfPresent(this.#files, this.#path);
  }
}

/**
 * For read-only commands. Throws StorageLockedError if a process is known to hold the directory. It writes
 * nothing, so it cannot probe (see lock-probe.ts), and misses a holder that only a probe would detect.
 */
export function throwIfInUse(files: FileSystem, directory: string): void {
  freeGeneration(files, directory, isHeldWithoutProbe);
}

/** A complete lock file under a temporary name. Hard-linking it to `lock-<n>` takes the lock atomically. */
interface Claim {
  readonly path: string;
  /** Null if the system has no kernel locks. */
  readonly kernelLock: KernelLock | null;
  /** The content of the lock file. */
  readonly record: Buffer;
  /** False on the in-memory file system of tests. */
  readonly isReal: boolean;
}

/** Returns the path of the lock file, or null if another process won the race and a new attempt is needed. */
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
  // This may race with a process that reuses the old lock file on a full disk. That process locks the old
  // file and then checks for a higher generation. Here the order is reversed, so at least one of the two sees
  // the other.
  const isReused = claim.isReal && isGuarded(directory, highest);
  const present = generations(files, directory);
  const isHighest = present.at(-1) === own && !isReused;
  for (const each of isHighest ? present.slice(0, -1) : [own])
    removeIfPresent(files, pathOf(directory, each));
  return isHighest ? path : null;
}

/** Returns the generation of the current lock file, or 0. Throws StorageLockedError if it is held. */
function freeGeneration(files: FileSystem, directory: string, isAlive: typeof isHeldWithoutProbe): number {
  const highest = highestGeneration(files, directory);
  const holder = highest === 0 ? null : readHolder(files, pathOf(directory, highest));
  if (holder !== null && isAlive(holder, pathOf(directory, highest))) throw lockedError(directory, holder);
  if (holder === null && isGuarded(directory, highest)) throw unknownHolderError(directory);
  return highest;
}

/**
 * Returns the path on which a live holder would have a kernel lock: the current lock file or, if that was
 * deleted or not copied, the directory itself. Returns null for a directory without data, because its kernel
 * lock may belong to the command that started this server.
 */
function guardOf(directory: string, generation: number): string | null {
  if (generation > 0) return pathOf(directory, generation);
  return existsSync(join(directory, VOTE_FILE)) ? directory : null;
}

function isGuarded(directory: string, generation: number): boolean {
  const guard = guardOf(directory, generation);
  return guard !== null && kernelLockOf(guard) === 'held';
}

/**
 * Takes the kernel lock before writing the content, so that no process ever sees a complete but unlocked lock
 * file.
 */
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

/** Returns null if the lock was released, or if a machine crash left the file incomplete. */
function readHolder(files: FileSystem, path: string): LockHolder | null {
  try {
    return holderIn(files.readAll(path).toString('utf8'));
  } catch (cause) {
    if (isMissing(cause)) return null;
    throw cause;
  }
}
