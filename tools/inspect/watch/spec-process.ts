/** Runs a tool from its sources in a child process, because Node.js never reloads an imported module. */

import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Subprocess } from '../../lib/subprocess.ts';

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
  const tool = new Subprocess([process.execPath, '--import', loader, ...command], {
    cwd: root,
    // Starts a new process group. Windows has none.
    detached: process.platform !== 'win32',
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const kill = () => tool.signal('SIGKILL');
  signal.addEventListener('abort', kill);
  const { code } = await tool.ended;
  signal.removeEventListener('abort', kill);
  signal.throwIfAborted();
  return { isSuccess: code === 0, stdout: tool.stdout, stderr: tool.stderr };
}
