/** The rows of a comparison that start a process of the library. They compare built checkouts. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { repository } from '../build/repository.ts';
import { temporaryFolder } from './with-servers.ts';
import type { Measurement, Workload } from './workloads.ts';

export const libraryWorkloads: readonly Workload<string>[] = [
  {
    name: 'import',
    title: 'A process that imports raftchart/node',
    measure: (checkout) => measureProgram(checkout, "import 'raftchart/node';"),
  },
  {
    name: 'example',
    title: 'The program in the README',
    measure: (checkout) => measureProgram(checkout, readmeExample()),
  },
];

function readmeExample(): string {
  const blocks = readFileSync(join(repository, 'README.md'), 'utf8').split(/```(?:ts)?/);
  const example = blocks.find((block) => block.includes("from 'raftchart/node'"));
  if (example === undefined) throw new Error('README.md has no program that imports raftchart/node.');
  return transformSync(example, { loader: 'ts' }).code;
}

/** Runs the code in a new project that depends on the checkout. The CPU time includes the start of Node. */
async function measureProgram(checkout: string, code: string): Promise<Measurement> {
  const cwd = temporaryFolder();
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(checkout, join(cwd, 'node_modules/raftchart'), 'junction');
  writeFileSync(join(cwd, 'main.mjs'), `${code}\nconsole.log(JSON.stringify(process.cpuUsage()));`);
  const lines = execFileSync(process.execPath, ['main.mjs'], { cwd, encoding: 'utf8' }).trim().split('\n');
  const { user, system }: NodeJS.CpuUsage = JSON.parse(lines.at(-1) ?? '');
  return { cpuMicroseconds: user + system };
}
