/** One process for many commands of projects, because most of them take less time than its start. */

import { join } from 'node:path';
import { Subprocess } from '../../../../tools/lib/subprocess.ts';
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

export class KitProcess extends Subprocess {
  readonly #results: Ended[] = [];

  /** `project` has the kit installed. */
  constructor(project: string) {
    const commands = join(project, 'node_modules/raftchart-kit/dist/tools/kit/commands/project-commands.js');
    const command = [process.execPath, '--input-type=module', '--eval', program, commands];
    super(command, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
    this.child.on('message', (result: Ended) => this.#results.push(result));
  }

  /** Node never reads a module again, so each version of a project needs a folder of its own. */
  run(folder: string, ...words: readonly string[]): Promise<Ended> {
    this.child.send({ folder, words });
    return this.until(() => this.#results.shift());
  }
}
