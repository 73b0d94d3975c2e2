/** External programs that some tests of the system tier run. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'vitest';

/** The conda-forge package of each program. */
const packages = {
  etcd: 'etcd',
  etcdctl: 'etcd',
  'kube-apiserver': 'kubernetes-server',
  kubeadm: 'kubernetes-server',
} as const;
type Program = keyof typeof packages;

const prefix = join(import.meta.dirname, '../.cache/programs');

export const isInstalled = (program: string) =>
  (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, program)));

/** Ends the test and reports it as skipped if the program is missing. */
export function requireProgram({ skip }: Pick<TestContext, 'skip'>, program: Program): void {
  skip(!isInstalled(program), `${program} is not installed (conda-forge has it in ${packages[program]})`);
}

/** The global setup of the system tier: installs missing programs, if the machine has micromamba. */
export function setup(): void {
  // The tests inherit this variable. Programs of the machine come first.
  process.env.PATH = [process.env.PATH, join(prefix, 'bin')].join(delimiter);
  if (Object.keys(packages).every(isInstalled) || !isInstalled('micromamba')) return;
  const names = [...new Set(Object.values(packages))];
  console.info(`Installing ${names.join(' and ')} from conda-forge into .cache/programs.`);
  const flags = ['--yes', '--quiet', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
  const { status } = spawnSync('micromamba', ['create', ...flags, ...names], { stdio: 'inherit' });
  if (status !== 0) console.info('The installation failed. Tests that need these programs will be skipped.');
}
