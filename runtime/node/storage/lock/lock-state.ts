/** Decides whether the holder of a lock file can still write to the directory. */

import { statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import { StorageLockedError } from '../../../raft/storage/storage-errors.ts';
import { kernelLockOf } from './kernel-lock.ts';
import { isRunning, type LockHolder, thisProcess } from './lock-holder.ts';
import { holderResponds } from './lock-probe.ts';

/**
 * The statfs magic numbers of local Linux file systems: ext2 to ext4, XFS, Btrfs, tmpfs, ramfs, overlay, ZFS,
 * F2FS, bcachefs, JFS, NILFS, UBIFS. Any other volume may be mounted on several machines.
 */
const LOCAL_FILE_SYSTEMS: ReadonlySet<number> = new Set([
  0xef53, 0x58465342, 0x9123683e, 0x01021994, 0x858458f6, 0x794c7630, 0x2fc12fc1, 0xf2f52010, 0xca451a4e,
  0x3153464a, 0x3434, 0x24051905,
]);

/**
 * Whether the holder is alive. Checks the kernel lock, then the pid, then probes, and stops at the first
 * conclusive result. `isLocalDisk` means that no other machine can use the volume, and that no second mount
 * hides the kernel lock.
 */
export function isHeld(holder: LockHolder, path: string, isLocalDisk = isLocal(dirname(path))): boolean {
  return isHeldWithoutProbe(holder, path, isLocalDisk) ?? holderResponds(path);
}

/** Like `isHeld`, but writes nothing. Returns null if only a probe could decide. */
export function isHeldWithoutProbe(
  holder: LockHolder,
  path: string,
  isLocalDisk = isLocal(dirname(path)),
): boolean | null {
  const kernelLock = kernelLockOf(path);
  if (kernelLock === 'held') return true;
  // The first releases write no host name, take no kernel lock, and do not respond to probes.
  if (holder.host === null) return isRunning(holder);
  // On a local disk, a free kernel lock or a reboot proves that the holder has exited.
  const isOver = !isOfThisBoot(holder) || (holder.hasKernelLock && kernelLock === 'free');
  if (isLocalDisk && isOver) return false;
  return sharesPidNamespace(holder) ? isRunning(holder) : null;
}

export function lockedError(directory: string, holder: LockHolder): StorageLockedError {
  const error = new StorageLockedError(directory, holder.pid);
  if (holder.host === null || sharesPidNamespace(holder)) return error;
  const where = isOfThisBoot(holder) ? 'in another container of this machine' : 'on another machine';
  error.message =
    `Cannot open ${directory}: process ${holder.pid} ${where} (host name ${holder.host}) is using it ` +
    'and is alive. Stop that process, or give this server its own directory.';
  if (!isOfThisBoot(holder)) error.message += ` ${AFTER_MACHINE_LOSS}`;
  return error;
}

/** The error for a kernel lock that is held although no lock file names the holder. */
export function unknownHolderError(directory: string): StorageLockedError {
  const error = new StorageLockedError(directory, 0);
  error.message =
    `Cannot open ${directory}: a running process has locked it, although its lock file was deleted or ` +
    'is empty. Find the process (lsof, or the other containers that mount this volume) and stop it, or ' +
    'give this server its own directory.';
  return error;
}

const AFTER_MACHINE_LOSS =
  'If that machine is gone, nothing needs to be deleted: a network file system releases its lock ' +
  'automatically, NFS after up to 90 seconds. Start this server again then.';

/**
 * True if the holder was started on this machine since its last boot. Systems without a boot id have no
 * containers either, so there the host name identifies the machine.
 */
function isOfThisBoot({ boot, host }: LockHolder): boolean {
  const own = thisProcess(false);
  return boot === own.boot && (boot !== null || host === own.host);
}

/** True if the holder's pid refers to the same process here. Only Linux has PID namespaces. */
function sharesPidNamespace(holder: LockHolder): boolean {
  const { pidNamespace, boot } = thisProcess(false);
  const isSameNamespace = holder.pidNamespace === pidNamespace && (pidNamespace !== null || boot === null);
  return isOfThisBoot(holder) && isSameNamespace;
}

function isLocal(directory: string): boolean {
  try {
    return LOCAL_FILE_SYSTEMS.has(statfsSync(directory).type);
  } catch {
    return true;
  }
}
