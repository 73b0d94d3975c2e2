/** Runs a program of this folder in its own process, always from its sources. */

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repository } from '../../build/repository.ts';

const loader = pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href;

export function startProcess(program: string): ChildProcess {
  const child = fork(resolve(repository, 'tools/inspect/watch', program), {
    cwd: repository,
    // In a process group of its own, which Windows does not have.
    detached: process.platform !== 'win32',
    execArgv: ['--import', loader],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  child.on('error', () => {});
  return child;
}

/** Kills the process and its compiler, which would still write files. Resolves when the process has ended. */
export async function endProcess(child: ChildProcess | null): Promise<void> {
  if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The process has no group.
    child.kill('SIGKILL');
  }
  await once(child, 'exit');
}
