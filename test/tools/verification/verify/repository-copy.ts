/** Copies of the repository with edits and git histories, and `verify` on them. */

import { execFile, execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const copied = [
  'spec',
  'generated',
  'runtime',
  'docs',
  'tools',
  'test',
  'package.json',
  'tsconfig.json',
  'vitest.config.ts',
];

const git = (cwd: string, ...words: string[]) =>
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...words], { cwd });

/** No test edits the model, so the copies share the proof of this checkout. */
const proofCache = join(repository, '.cache/proved');

export function newCopy(): string {
  const root = newDirectory();
  for (const name of copied) cpSync(join(repository, name), join(root, name), { recursive: true });
  symlinkSync(join(repository, 'node_modules'), join(root, 'node_modules'), 'junction');
  mkdirSync(join(root, '.cache'));
  mkdirSync(proofCache, { recursive: true });
  symlinkSync(proofCache, join(root, '.cache/proved'), 'junction');
  git(root, 'init', '--quiet');
  git(root, 'add', 'spec', 'generated');
  git(root, 'commit', '--quiet', '--message', 'unedited');
  return root;
}

export function edit(path: string, from: string, to: string): void {
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(from);
  writeFileSync(path, text.replace(from, to));
}

export async function verify(
  cwd: string,
  ...flags: readonly string[]
): Promise<{ code: number; verdict: string; text: string }> {
  const words = ['--import', 'tsx', 'tools/verification/verify/main.ts', '--json', ...flags];
  const {
    code = 0,
    stdout,
    stderr,
  } = await promisify(execFile)(process.execPath, words, { cwd }).catch((end) => end);
  expect(stdout, stderr).toMatch(/^\{/);
  return { code, ...JSON.parse(stdout) };
}

export function buryEditInHistory(root: string): void {
  git(root, 'commit', '--all', '--quiet', '--message', 'the edit');
  appendFileSync(join(root, 'spec/paper.md'), '\n');
  git(root, 'commit', '--all', '--quiet', '--message', 'an empty line');
}

export const removeHistory = (root: string) => rmSync(join(root, '.git'), { recursive: true });

export function shortenHistory(root: string): void {
  const shallow = newDirectory();
  git(shallow, 'clone', '--quiet', '--depth=1', pathToFileURL(root).href, '.');
  removeHistory(root);
  cpSync(join(shallow, '.git'), join(root, '.git'), { recursive: true });
}

export function voteTwiceBehindLongLog(root: string): void {
  const isSame = 'state.votedFor === event.candidateId';
  edit(join(root, 'spec/rules/elections.ts'), isSame, `${isSame} || state.log.length > 1000`);
}
