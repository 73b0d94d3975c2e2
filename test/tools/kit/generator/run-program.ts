/** Runs `program.ts` of a project. */

import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { newDirectory } from '../../../setup/new-directory.ts';

const tsx = createRequire(import.meta.url).resolve('tsx/cli');

export function outputOf(cwd: string): string {
  const { stdout, stderr } = spawnSync(process.execPath, [tsx, 'program.ts'], { cwd, encoding: 'utf8' });
  return stdout + stderr;
}

export function outputWithoutPackages(project: string): string {
  const copy = newDirectory();
  cpSync(project, copy, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
  return outputOf(copy);
}
