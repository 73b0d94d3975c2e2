/** `raftchart new DIR`: creates a project, and installs its packages. */

import { cpSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { CommandLineError } from '../../../../runtime/server/command-line/command-errors.ts';
import { repository } from '../../../build/repository.ts';
import { StatusLine } from '../../../lib/terminal/status-line.ts';
import { installPackages, type PackageSources, packPackages } from './npm.ts';

/** `raftchart` is the folder in which the raftchart package is installed. */
export function newCommand({ raftchart }: { readonly raftchart: string }): Command {
  return new Command('new')
    .description('Create a project with an example: a lock server, its clients, and the properties to check.')
    .argument('<folder>', 'the folder of the project, which must be empty or not exist')
    .addOption(new Option('--from <protocol>', 'start from the Raft protocol instead').choices(['raft']))
    .action(async (given: string, { from = 'lock' }: { readonly from?: keyof typeof nextSteps }) => {
      const folder = resolve(given);
      const name = packageName(given, folder);
      assertEmptyFolder(given, folder);
      const status = new StatusLine();
      status.show('packing raftchart and raftchart-kit');
      const packages = await packPackages(folder, [raftchart, repository]);
      writeProject(join(repository, 'templates', from), folder, name, packages);
      status.show('installing the packages');
      await installPackages(folder, given);
      status.clear();
      console.log(nextSteps[from](given));
    });
}

/** npm's rules for unscoped package names. */
const validName = /^[a-z0-9][a-z0-9._-]{0,213}$/;

function packageName(given: string, folder: string): string {
  const name = basename(folder);
  if (validName.test(name)) return name;
  const suggestion = name
    .toLowerCase()
    .replaceAll(/[^a-z0-9._-]+/g, '-')
    .replace(/^[^a-z0-9]+|-+$/g, '');
  const example = validName.test(suggestion) ? suggestion : 'my-protocol';
  throw new CommandLineError(
    `Cannot create a project in ${given}: "${name}" cannot be the name of a package. Use lowercase letters, digits ` +
      `and hyphens: raftchart new ${example}`,
  );
}

/** A folder that contains only `.git` counts as empty. */
function assertEmptyFolder(given: string, folder: string): void {
  const present = existsSync(folder) ? readdirSync(folder).filter((name) => name !== '.git') : [];
  if (present.length === 0) return;
  throw new CommandLineError(
    `Cannot create a project in ${given}: the folder contains ${present[0]}` +
      `${present.length === 1 ? '' : ' and other files'}. Choose a new or an empty folder.`,
  );
}

const nextSteps = {
  lock: (folder: string) => `Created a project in ${folder}. Next:

  cd ${folder}
  npm run verify     checks every interleaving of messages, timeouts and crashes
  npm start          runs the charts in a program

README.md describes the files. To see a counterexample, replace
\`token >= context.written\` in spec/server.machine.ts with \`true\`, and verify again.`,
  raft: (folder: string) => `Created a project with the Raft protocol in ${folder}. Next:

  cd ${folder}
  git init && git add . && git commit -m "Raft, unchanged"
  npm start          runs a cluster of three with this protocol
  npm run verify     after editing spec/: searches for a counterexample, and reports changed behaviour`,
};

/** Copies the folder `template` to a new project. `name` is the name of its package. */
function writeProject(template: string, folder: string, name: string, packages: PackageSources): void {
  cpSync(template, folder, { recursive: true });
  // npm omits .gitignore from packages, so the template stores it under another name.
  renameSync(join(folder, 'gitignore'), join(folder, '.gitignore'));
  const path = join(folder, 'package.json');
  const manifest = JSON.parse(readFileSync(path, 'utf8'));
  const devDependencies = { ...packages, ...manifest.devDependencies };
  writeFileSync(path, `${JSON.stringify({ ...manifest, name, devDependencies }, null, 2)}\n`);
}
