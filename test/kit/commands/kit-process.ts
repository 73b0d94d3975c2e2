/** One process for many commands of projects, because most of them take less time than its start. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Ended } from './kit-projects.ts';

const program = `
const { runProjectCommand } = await import(process.argv[1]);
process.on('message', async ({ folder, words }) => {
  let text = '';
  process.stdout.write = process.stderr.write = (part) => {
    text += part;
    return true;
  };
  process.chdir(folder);
  const code = await runProjectCommand({ words, raftchart: '', hasOwnRaft: false });
  process.send({ code, text });
});`;

export class KitProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;

  /** `project` has the kit installed. */
  constructor(project: string) {
    const commands = join(project, 'node_modules/raftchart-kit/dist/tools/kit/commands/project-commands.js');
    this.#child = spawn(process.execPath, ['--input-type=module', '--eval', program, commands], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#exited = once(this.#child, 'exit');
  }

  /** Node never reads a module again, so each version of a project needs a folder of its own. */
  async run(folder: string, ...words: readonly string[]): Promise<Ended> {
    this.#child.send({ folder, words });
    const ended = this.#exited.then(() => {
      throw new Error(`The process has ended while it ran ${words.join(' ')}.`);
    });
    const [answer] = await Promise.race([once(this.#child, 'message'), ended]);
    return answer;
  }

  end(): void {
    this.#child.kill();
  }
}
