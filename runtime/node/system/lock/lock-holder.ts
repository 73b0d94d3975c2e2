/** Identifies the process named in a lock file, and checks whether it is still running. */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { codeOf } from '../../../base/value-kinds.ts';
import type { Unchecked } from '../../base/json.ts';

/** Pids are reused, but the combination of pid, boot id and process start time is unique. */
export interface LockHolder {
  readonly pid: number;
  /**
   * The kernel's boot id, and the start time of the process. Each is null if the system does not provide it.
   */
  readonly boot: string | null;
  readonly start: string | null;
  /** The PID namespace of `pid`; null if unknown. The first releases do not write it. */
  readonly pidNamespace: string | null;
  /** True if the process has a kernel lock on the file: see directory-lock.ts. */
  readonly hasKernelLock: boolean;
  /** The host name of the machine or container, for error messages. The first releases do not write it. */
  readonly host: string | null;
}

/** Cached, because the values come from /proc and never change. */
let ownIdentity: Pick<LockHolder, 'boot' | 'start' | 'pidNamespace'> | null = null;

export function thisProcess(hasKernelLock: boolean): LockHolder {
  ownIdentity ??= { ...bootAndStartOf(process.pid), pidNamespace: ownPidNamespace() };
  return { pid: process.pid, ...ownIdentity, hasKernelLock, host: hostname() };
}

/** Parses a lock file. Returns null if the lock was released, or if a machine crash left it incomplete. */
export function holderIn(text: string): LockHolder | null {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    return null;
  }
  if (typeof parsed !== 'object' || parsed === null) return null;
  const { pid, boot, start, pidNamespace, hasKernelLock, host }: Unchecked<LockHolder> = parsed;
  if (!Number.isInteger(pid) || Number(pid) < 1) return null;
  return {
    pid: Number(pid),
    boot: stringOrNull(boot),
    start: stringOrNull(start),
    pidNamespace: stringOrNull(pidNamespace),
    hasKernelLock: hasKernelLock === true,
    host: stringOrNull(host),
  };
}

/** Whether the holder's process is alive. Valid only for a holder in the PID namespace of this process. */
export function isRunning(holder: LockHolder): boolean {
  try {
    process.kill(holder.pid, 0);
  } catch (cause) {
    if (codeOf(cause) !== 'EPERM') return false;
  }
  const now = bootAndStartOf(holder.pid);
  if (holder.boot !== null && now.boot !== null && holder.boot !== now.boot) return false;
  if (holder.start !== null && now.start !== null && holder.start !== now.start) return false;
  return !isZombie(holder.pid);
}

const stringOrNull = (value: unknown) => (typeof value === 'string' ? value : null);

/**
 * Returns null if /proc belongs to another namespace, as in a container that has not mounted its own. The
 * same pids would then refer to different processes.
 */
function ownPidNamespace(): string | null {
  try {
    return readlinkSync('/proc/self') === String(process.pid) ? readlinkSync('/proc/self/ns/pid') : null;
  } catch {
    // This system has no /proc.
    return null;
  }
}

function bootAndStartOf(pid: number): Pick<LockHolder, 'boot' | 'start'> {
  const boot = readSystemFile('/proc/sys/kernel/random/boot_id')?.trim() ?? null;
  return { boot, start: statFields(pid)?.[19] ?? null };
}

/** True for a zombie: all threads have exited, but the parent has not reaped the process yet. */
function isZombie(pid: number): boolean {
  if (statFields(pid)?.[0] !== 'Z') return false;
  return threadsOf(pid).every((thread) => /^[ZX]$/.test(statFields(`${pid}/task/${thread}`)?.[0] ?? 'X'));
}

function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch {
    // The process has been reaped meanwhile.
    return [];
  }
}

/**
 * Returns the fields of /proc/<pid>/stat, starting with the state. The command name before it may contain
 * spaces and parentheses.
 */
function statFields(process: number | string): string[] | null {
  const text = readSystemFile(`/proc/${process}/stat`);
  return text === null ? null : text.slice(text.lastIndexOf(')') + 2).split(' ');
}

function readSystemFile(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // This system has no such file, or the process is gone or hidden.
    return null;
  }
}
