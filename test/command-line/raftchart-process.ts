/** Runs `raftchart` as a separate process. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { onTestFinished } from 'vitest';
import { freePortRun } from '../../runtime/server/command-line/start/cluster-ports.ts';
import { COMMAND_LINE } from '../../tools/build/built-program.ts';
import { type AtEnd, newDirectory } from '../new-directory.ts';
import { PROGRAM } from '../server/server-process.ts';

export interface ProcessExit {
  readonly code: number | null;
  readonly signal: string | null;
}

/** Servers start faster from the bundle. Other commands run from the separate files, which are shipped. */
const programFor = (command = '') => (['serve', 'start'].includes(command) ? PROGRAM : COMMAND_LINE);

export class RaftchartProcess {
  readonly child: ChildProcess;
  /** Resolves when the process has exited and all its output was read. */
  readonly ended: Promise<ProcessExit>;
  /** The messages that the process has sent to its parent. */
  readonly reports: unknown[] = [];
  stdout = '';
  stderr = '';
  #hasEnded = false;
  /** Makes `until` check its condition again. */
  #onChange: () => void = () => {};

  constructor(words: readonly string[], environment: NodeJS.ProcessEnv = {}, atEnd: AtEnd = onTestFinished) {
    this.child = spawn(process.execPath, [programFor(words[0]), ...words], {
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    this.child.stdout
      ?.setEncoding('utf8')
      .on('data', (text: string) => this.#change(() => (this.stdout += text)));
    this.child.stderr
      ?.setEncoding('utf8')
      .on('data', (text: string) => this.#change(() => (this.stderr += text)));
    this.child.on('message', (report) => this.#change(() => this.reports.push(report)));
    // The child emits no 'close' if this side has disconnected, so the streams are watched instead.
    const { stdout, stderr } = this.child;
    const exit: Promise<[number | null, string | null]> = once(this.child, 'exit') as never;
    const readings = [once(stdout as Readable, 'close'), once(stderr as Readable, 'close')];
    this.ended = Promise.all([exit, ...readings]).then(([[code, signal]]) => {
      this.#hasEnded = true;
      this.#onChange();
      return { code, signal };
    });
    // The data directory is removed next, and the servers of a killed `start` would still be writing to it.
    atEnd(async () => {
      this.child.kill(words[0] === 'start' ? 'SIGTERM' : 'SIGKILL');
      await exit;
    });
  }

  /** Resolves as soon as `find` returns a value for the output so far. Rejects if the process exits first. */
  async until<Found>(find: () => Found | undefined | false): Promise<Found> {
    for (;;) {
      const found = find();
      if (found !== undefined && found !== false) return found;
      if (this.#hasEnded) throw new Error(`raftchart ended too early: ${this.stderr}${this.stdout}`);
      await new Promise<void>((resolve) => {
        this.#onChange = resolve;
      });
    }
  }

  /** The JSON lines on stdout. */
  get events(): readonly Record<string, unknown>[] {
    return this.stdout
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  }

  #change(change: () => void): void {
    change();
    this.#onChange();
  }
}

/** Runs a command to its end. */
export async function run(...words: readonly string[]) {
  const command = new RaftchartProcess(words);
  const { code } = await command.ended;
  return { code, stdout: command.stdout, stderr: command.stderr };
}

/** The flags for a single-server cluster, with free ports and a new directory. */
export async function aloneFlags(): Promise<{ words: string[]; dataDir: string; clientPort: number }> {
  const clientPort = await freePortRun(2);
  const dataDir = join(newDirectory(), 'n1');
  const urls = { client: `http://127.0.0.1:${clientPort}`, peer: `http://127.0.0.1:${clientPort + 1}` };
  const words = ['serve', '--name', 'n1', '--initial-cluster', `n1=${urls.peer}`, '--data-dir', dataDir];
  return { words: [...words, '--listen-client-urls', urls.client], dataDir, clientPort };
}
