/** Runs `raftchart` as a separate process. */

import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { COMMAND_LINE } from '../../../tools/build/built-program.ts';
import { type AtEnd, newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { PROGRAM } from '../server/server-process.ts';

/** Tests run these hundreds of times, and the bundle starts in half the time. The others run as shipped. */
const BUNDLED_COMMANDS = ['serve', 'start', 'admin', 'snapshot'];
const programFor = (command = '') => (BUNDLED_COMMANDS.includes(command) ? PROGRAM : COMMAND_LINE);

export class RaftchartProcess extends TestProcess {
  constructor(words: readonly string[], environment: NodeJS.ProcessEnv = {}, atEnd: AtEnd = onTestFinished) {
    super([process.execPath, programFor(words[0]), ...words], {
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      // The data directory is removed next, and the servers of a killed `start` would still be writing to it.
      killSignal: words[0] === 'start' ? 'SIGTERM' : 'SIGKILL',
      atEnd,
    });
  }

  /** The JSON lines on stdout. */
  get events(): readonly Record<string, unknown>[] {
    return this.stdout
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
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
