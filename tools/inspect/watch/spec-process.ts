/** Runs a tool from its sources in a child process, because Node.js never reloads an imported module. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';

const loader = pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href;

export interface ToolResult {
  readonly isSuccess: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * `command` is a script, relative to `root`, and its arguments. An abort kills the tool and its own children,
 * such as the compiler, which would otherwise go on writing files. The promise rejects once they have exited.
 */
export async function runTool(
  root: string,
  command: readonly string[],
  signal: AbortSignal,
): Promise<ToolResult> {
  signal.throwIfAborted();
  const child = spawn(process.execPath, ['--import', loader, ...command], {
    cwd: root,
    // Starts a new process group. Windows has none.
    detached: process.platform !== 'win32',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const kill = () => {
    try {
      process.kill(-(child.pid as number), 'SIGKILL');
    } catch {
      // There is no process group.
      child.kill('SIGKILL');
    }
  };
  signal.addEventListener('abort', kill);
  try {
    const [stdout, stderr] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    signal.throwIfAborted();
    return { isSuccess: child.exitCode === 0, stdout, stderr };
  } finally {
    signal.removeEventListener('abort', kill);
  }
}
