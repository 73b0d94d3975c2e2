/** Identifies the process in a lock file, and checks whether it still runs. */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { codeOf } from '../../../raft/value-kinds.ts';

/** A pid can be reused, but not with the same start time in the same boot. */
export interface LockHolder {
  readonly pid: number;
  /** Null if the system does not provide it. */
  readonly boot: string | null;
  readonly start: string | null;
  /** The PID namespace of `pid`; null if unknown. Released builds do not write it. */
  readonly pidNamespace: string | null;
  /** True if the process has a kernel lock on the file: see kernel-lock.ts. */
  readonly hasKernelLock: boolean;
  /** The name of the machine or the container, for messages. Null from released builds. */
  readonly host: string | null;
}

/** Cached, because they never change and are read from files. */
let knownOwnMarks: Pick<LockHolder, 'boot' | 'start' | 'pidNamespace'> | null = null;

export function thisProcess(hasKernelLock: boolean): LockHolder {
  knownOwnMarks ??= { ...marksOf(process.pid), pidNamespace: ownPidNamespace() };
  return { pid: process.pid, ...knownOwnMarks, hasKernelLock, host: hostname() };
}

/** Returns null if the lock was released, or not completely written because the machine went down. */
export function holderIn(text: string): LockHolder | null {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    return null;
  }
  if (typeof parsed !== 'object' || parsed === null) return null;
  const { pid, boot, start, pidNamespace, hasKernelLock, host } = parsed as Record<string, unknown>;
  if (!Number.isInteger(pid) || Number(pid) < 1) return null;
  return {
    pid: Number(pid),
    boot: textOrNull(boot),
    start: textOrNull(start),
    pidNamespace: textOrNull(pidNamespace),
    hasKernelLock: hasKernelLock === true,
    host: textOrNull(host),
  };
}

/** Only for a holder in the PID namespace of this process. */
export function isRunning(holder: LockHolder): boolean {
  try {
    process.kill(holder.pid, 0);
  } catch (cause) {
    if (codeOf(cause) !== 'EPERM') return false;
  }
  const now = marksOf(holder.pid);
  if (holder.boot !== null && now.boot !== null && holder.boot !== now.boot) return false;
  if (holder.start !== null && now.start !== null && holder.start !== now.start) return false;
  return !isDying(holder.pid);
}

const textOrNull = (value: unknown) => (typeof value === 'string' ? value : null);

/**
 * Returns null if /proc belongs to another namespace, as in a container that has not mounted its own. It
 * would show other processes under the same pids.
 */
function ownPidNamespace(): string | null {
  try {
    return readlinkSync('/proc/self') === String(process.pid) ? readlinkSync('/proc/self/ns/pid') : null;
  } catch {
    return null;
  }
}

function marksOf(pid: number): Pick<LockHolder, 'boot' | 'start'> {
  const boot = readSystemFile('/proc/sys/kernel/random/boot_id')?.trim() ?? null;
  return { boot, start: statFields(pid)?.[19] ?? null };
}

/** True if the process was killed and has no running thread, but its parent has not yet waited for it. */
function isDying(pid: number): boolean {
  if (statFields(pid)?.[0] !== 'Z') return false;
  return threadsOf(pid).every((thread) => /^[ZX]$/.test(statFields(`${pid}/task/${thread}`)?.[0] ?? 'X'));
}

function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch {
    return [];
  }
}

/**
 * Returns the fields of /proc/<pid>/stat from the state on. The name before them may contain spaces and
 * brackets.
 */
function statFields(process: number | string): string[] | null {
  const text = readSystemFile(`/proc/${process}/stat`);
  return text === null ? null : text.slice(text.lastIndexOf(')') + 2).split(' ');
}

function readSystemFile(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}
