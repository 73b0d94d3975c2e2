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

function startTool(root: string, command: readonly string[], ...channel: 'ipc'[]): Subprocess {
  const options = command[0]?.endsWith('.ts') ? ['--import', loader] : [];
  return new Subprocess([process.execPath, ...options, ...command], {
    cwd: root,
    // Starts a new process group. Windows has none.
    detached: process.platform !== 'win32',
    stdio: ['ignore', 'pipe', 'pipe', ...channel],
  });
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
  const tool = startTool(root, command);
  const kill = () => tool.signal('SIGKILL');
  signal.addEventListener('abort', kill);
  const { code } = await tool.ended;
  signal.removeEventListener('abort', kill);
  signal.throwIfAborted();
  return { isSuccess: code === 0, stdout: tool.stdout, stderr: tool.stderr };
}

/** Finishing a needless run is quicker than a cold start, unless the spec has an endless loop. */
const GRACE_MS = 10_000;

/** Keeps warm-generator.ts running. Calls must not overlap. */
export class GeneratorProcess {
  readonly #root: string;
  #tool: Subprocess | null = null;

  constructor(root: string) {
    this.#root = root;
  }

  async run(task: 'generate' | 'warm up', signal: AbortSignal): Promise<ToolResult> {
    signal.throwIfAborted();
    if (!this.#tool?.isRunning)
      this.#tool = startTool(this.#root, ['tools/inspect/watch/warm-generator.ts'], 'ipc');
    const tool = this.#tool;
    let result: ToolResult | undefined;
    tool.child.prependOnceListener('message', (message: ToolResult) => (result = message));
    tool.child.send(task);
    signal.addEventListener('abort', () => setTimeout(() => result ?? tool.end(), GRACE_MS).unref());
    return tool.until(() => result);
  }

  async close(): Promise<void> {
    await this.#tool?.end();
  }
}
