/** One process for many commands of projects, because most of them take less time than its start. */

import { join } from 'node:path';
import { Subprocess } from '../../../../tools/lib/subprocess.ts';
import type { Ended } from './kit-projects.ts';

const program = `
const { runProjectCommand } = await import(process.argv[1]);
process.on('message', async ({ folder, words }) => {
  const output = { stdout: '', stderr: '' };
  for (const name of Object.keys(output))
    process[name].write = (part) => {
      output[name] += part;
      return true;
    };
  process.chdir(folder);
  const code = await runProjectCommand({ words, raftchart: '', hasOwnRaft: false });
  process.send({ code, text: output.stdout + output.stderr });
});`;

export class KitProcess extends Subprocess {
  readonly #results: Ended[] = [];

  /** `kit` is the folder of the installed kit, or the repository. */
  constructor(kit: string) {
    const commands = join(kit, 'dist/tools/kit/commands/project-commands.js');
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
