/**
 * What Windows does differently with files and processes. The rules are those of libuv, SQLite and etcd.
 * macOS needs nothing of its own: libuv syncs with F_FULLFSYNC there, and flock(2) works as on Linux.
 */

import type { ChildProcess } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { codeOf } from '../../base/value-kinds.ts';
import { optionalKoffi } from './optional-koffi.ts';

export const isWindows = () => process.platform === 'win32';

/** Windows flushes only what is open for writing, so etcd opens a directory so. Others forbid that. */
export const directoryFlags = () => (isWindows() ? 'r+' : 'r');

/**
 * True if the system cannot sync this directory: the user may only pass through it, or its volume on Windows
 * has no such call. SQLite goes on then too.
 */
export function cannotSyncDirectory(cause: unknown): boolean {
  if (!isWindows()) return codeOf(cause) === 'EACCES' && (cause as NodeJS.ErrnoException).syscall === 'open';
  return ['EACCES', 'EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP'].includes(codeOf(cause));
}

/** As in SQLite: ten pauses that grow by this much, 1.4 s in all. */
const RETRIES = 10;
const RETRY_STEP_MS = 25;

/** Windows does not rename or remove a file while a virus scanner or an indexer has it open. That passes. */
export function despiteScanners<Result>(change: () => Result): Result {
  for (let retry = 1; ; retry += 1) {
    try {
      return change();
    } catch (cause) {
      const isInUse = isWindows() && ['EPERM', 'EBUSY', 'EACCES'].includes(codeOf(cause));
      if (!isInUse || retry > RETRIES) throw cause;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retry * RETRY_STEP_MS);
    }
  }
}

/** libuv's UV_FS_O_EXLOCK, which Node does not name. Until the file is closed, every other open fails. */
const UNSHARED = 0x1000_0000;

/** True if a process has this file open through `openUnshared`. */
export function isOpenUnshared(path: string): boolean {
  try {
    closeSync(openSync(path, 'r'));
    return false;
  } catch (cause) {
    return codeOf(cause) === 'EBUSY';
  }
}

/**
 * Windows' kernel lock: it lasts as long as the process, also while that is paused. Throws EBUSY if it is
 * held. Returns null if the volume does not enforce it, as some shared folders of virtual machines do not.
 */
export function openUnshared(path: string): number | null {
  const file = openSync(path, constants.O_RDWR | constants.O_CREAT | UNSHARED, 0o600);
  if (isOpenUnshared(path)) return file;
  closeSync(file);
  return null;
}

const PROCESS_SUSPEND_RESUME = 0x0800;

/**
 * Windows has no signals, and Node ends the process at once for each that it accepts. So a server is asked to
 * stop by closing its channel to this process. Without the package koffi, a pause does nothing.
 */
export function signalServer(server: ChildProcess, signal: NodeJS.Signals): void {
  if (!isWindows() || signal === 'SIGKILL') server.kill(signal);
  else if (signal === 'SIGSTOP') callOn(server, 'NtSuspendProcess');
  else if (signal === 'SIGCONT') callOn(server, 'NtResumeProcess');
  else if (server.connected) server.disconnect();
}

function callOn({ pid, exitCode }: ChildProcess, name: string): void {
  const koffi = optionalKoffi();
  if (koffi === null || pid === undefined || exitCode !== null) return;
  const kernel = koffi.load('kernel32.dll');
  const handle = kernel.func('void *OpenProcess(uint32_t, int, uint32_t)')(PROCESS_SUSPEND_RESUME, 0, pid);
  koffi.load('ntdll.dll').func(`int ${name}(void *)`)(handle);
  kernel.func('int CloseHandle(void *)')(handle);
}
