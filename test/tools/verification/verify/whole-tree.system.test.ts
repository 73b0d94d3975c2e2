/** `verify` on copies of the repository: its verdict is about the files, whatever git knows of them. */

import { execFile, execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { ACCEPTED_FAILURES } from '../../../../tools/verification/verify/differences/accepted-failures.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const copied = [
  'spec',
  'generated',
  'runtime',
  'tools',
  'test',
  'package.json',
  'tsconfig.json',
  'vitest.config.ts',
];

/** The usual limit against a hang, for each of four runs. */
const HANG_MS = 4 * 900_000;

const git = (cwd: string, ...words: string[]) =>
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...words], { cwd });

function newCopy(): string {
  const root = newDirectory();
  for (const name of copied) cpSync(join(repository, name), join(root, name), { recursive: true });
  symlinkSync(join(repository, 'node_modules'), join(root, 'node_modules'), 'junction');
  git(root, 'init', '--quiet');
  git(root, 'add', 'spec', 'generated');
  git(root, 'commit', '--quiet', '--message', 'unedited');
  return root;
}

function edit(path: string, from: string, to: string): void {
  const text = readFileSync(path, 'utf8');
  expect(text).toContain(from);
  writeFileSync(path, text.replace(from, to));
}

async function verify(cwd: string, flag: string): Promise<{ code: number; verdict: string; text: string }> {
  const words = ['--import', 'tsx', 'tools/verification/verify/main.ts', '--json', flag];
  const {
    code = 0,
    stdout,
    stderr,
  } = await promisify(execFile)(process.execPath, words, { cwd }).catch((end) => end);
  expect(stdout, stderr).toMatch(/^\{/);
  return { code, ...JSON.parse(stdout) };
}

/** With the edit uncommitted, after a further commit, with a history of depth 1, and without git. */
async function resultsWithEachHistory(root: string, flag: string) {
  const results = [await verify(root, flag)];
  git(root, 'commit', '--all', '--quiet', '--message', 'the edit');
  appendFileSync(join(root, 'spec/paper.md'), '\n');
  git(root, 'commit', '--all', '--quiet', '--message', 'an empty line');
  results.push(await verify(root, flag));
  const shallow = newDirectory();
  git(shallow, 'clone', '--quiet', '--depth=1', pathToFileURL(root).href, '.');
  rmSync(join(root, '.git'), { recursive: true });
  results.push(await verify(root, flag));
  cpSync(join(shallow, '.git'), join(root, '.git'), { recursive: true });
  return [...results, await verify(root, flag)];
}

it('the unedited spec is told what was proved, what was searched, and how long the list is', async () => {
  const result = await verify(newCopy(), '--search-only');

  expect(result.text).toMatch(/^PROVED .*^SEARCHED: .*^LISTED: \S+ has \d+ entries.*^Result: no objection/ms);
  expect(result).toMatchObject({ code: 0, verdict: 'searched' });
});

it(
  'a second vote behind a long log is not checked, with any history',
  async () => {
    const root = newCopy();
    const isSame = 'state.votedFor === event.candidateId';
    edit(join(root, 'spec/rules/elections.ts'), isSame, `${isSame} || state.log.length > 1000`);

    const results = await resultsWithEachHistory(root, '--search-only');

    const text = expect.stringContaining('`state.log.length > 1000` was always false');
    expect(results).toMatchObject(Array(4).fill({ code: 1, verdict: 'not checked', text }));
  },
  HANG_MS,
);

it(
  'a promise that a restart can end is objected to with any history, and cannot be accepted',
  async () => {
    const root = newCopy();
    const path = join(root, 'spec/rules/takeover.ts');
    const isEarly = 'uptimeMs < leaseLimits.minimumElectionTimeoutMs';
    edit(path, '{ leaseLimits, leaseWish }', '{ leaseLimits, leaseWish, log, logStart, currentTerm }');
    edit(path, isEarly, `(${isEarly} && (log.at(-1) ?? logStart).term === currentTerm)`);

    const results = await resultsWithEachHistory(root, '--accept');

    expect(results[0]?.verdict).toMatch(/^(uncertain|unsafe)$/);
    expect(results).toMatchObject(Array(4).fill({ code: 1, verdict: results[0]?.verdict }));
    expect(existsSync(join(root, ACCEPTED_FAILURES))).toBe(false);
  },
  HANG_MS,
);
