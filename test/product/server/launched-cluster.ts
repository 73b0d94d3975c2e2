/** `raftchart start --json`: one command that starts three servers and prints their events. */

import { join } from 'node:path';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { PROGRAM } from './server-process.ts';

type StartEvent =
  | { readonly event: 'node'; readonly name: string; readonly pid: number; readonly endpoint: string }
  | { readonly event: 'leader'; readonly leaderId: string | null }
  | { readonly event: 'ready' | 'exit' | 'stopped' };

export const installedProgram = (project: string) =>
  join(project, 'node_modules/raftchart/dist/tools/command-line/main.js');

export class LaunchedCluster extends Subprocess {
  /** `project` is a folder in which the package is installed. Default: this repository's build. */
  constructor(dataDir: string, basePort: number, project?: string) {
    const flags = ['start', '--json', '--data-dir', dataDir, '--base-port', String(basePort)];
    const program = project === undefined ? PROGRAM : installedProgram(project);
    super([process.execPath, program, ...flags], { cwd: project });
  }

  get #events(): StartEvent[] {
    const lines = this.stdout.split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line));
  }

  /** The announced servers, sorted by name. */
  get nodes() {
    const nodes = this.#events.filter((each) => each.event === 'node');
    return nodes.sort((a, b) => a.name.localeCompare(b.name));
  }

  get endpoints(): string[] {
    return this.nodes.map(({ endpoint }) => endpoint);
  }

  has(event: StartEvent['event']): boolean {
    return this.#events.some((each) => each.event === event);
  }

  async ready(): Promise<void> {
    await this.until(() => this.has('ready'));
  }

  /** Leaves no process behind, whatever state the command is in. */
  async destroy(): Promise<void> {
    if (this.isRunning) {
      this.signal('SIGKILL');
      for (const { pid } of this.nodes) killIfThere(pid);
    }
    await this.ended;
  }
}

function killIfThere(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (thrown) {
    if (!(thrown instanceof Error && 'code' in thrown && thrown.code === 'ESRCH')) throw thrown;
  }
}
