/** `verify` on copies of the repository: its verdict is about the files, whatever git knows of them. */

import { execFile, execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { searchedBranches } from '../../../../tools/verification/search/searched-branches.ts';
import { ACCEPTED_FAILURES } from '../../../../tools/verification/verify/differences/accepted-failures.ts';
import { findEditedBranches } from '../../../../tools/verification/verify/safety/edited-branches.ts';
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

/** The usual limit against a hang, for each of three runs. */
const HANG_MS = 3 * 900_000;

const git = (cwd: string, ...words: string[]) =>
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...words], { cwd });

/** No test edits the model, so only the first one waits for its proof. */
const proofCache = newDirectory(afterAll);

function newCopy(): string {
  const root = newDirectory();
  for (const name of copied) cpSync(join(repository, name), join(root, name), { recursive: true });
  symlinkSync(join(repository, 'node_modules'), join(root, 'node_modules'), 'junction');
  mkdirSync(join(root, '.cache'));
  symlinkSync(proofCache, join(root, '.cache/proved'), 'junction');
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

function buryEditInHistory(root: string): void {
  git(root, 'commit', '--all', '--quiet', '--message', 'the edit');
  appendFileSync(join(root, 'spec/paper.md'), '\n');
  git(root, 'commit', '--all', '--quiet', '--message', 'an empty line');
}

const removeHistory = (root: string) => rmSync(join(root, '.git'), { recursive: true });

function shortenHistory(root: string): void {
  const shallow = newDirectory();
  git(shallow, 'clone', '--quiet', '--depth=1', pathToFileURL(root).href, '.');
  removeHistory(root);
  cpSync(join(shallow, '.git'), join(root, '.git'), { recursive: true });
}

function voteTwiceBehindLongLog(root: string): void {
  const isSame = 'state.votedFor === event.candidateId';
  edit(join(root, 'spec/rules/elections.ts'), isSame, `${isSame} || state.log.length > 1000`);
}

/** A run of `verify` takes minutes of CPU time, so the edits below share these histories among them. */
it('a further commit, a history of depth 1 and no history all give the same edited branches', () => {
  const root = newCopy();
  voteTwiceBehindLongLog(root);
  const uncommitted = findEditedBranches(root, searchedBranches);

  const [buried, ...others] = [buryEditInHistory, shortenHistory, removeHistory].map((change) => {
    change(root);
    return findEditedBranches(root, searchedBranches);
  });

  expect(buried).not.toEqual(uncommitted);
  expect(others).toEqual([buried, buried]);
});

it('the unedited spec is told what was proved, what was searched, and how long the list is', async () => {
  const result = await verify(newCopy(), '--search-only');

  expect(result.text).toMatch(/^PROVED .*^SEARCHED: .*^LISTED: \S+ has \d+ entries.*^Result: no objection/ms);
  expect(result).toMatchObject({ code: 0, verdict: 'searched' });
});

it(
  'a second vote behind a long log is not checked, also after further commits and in a shallow clone',
  async () => {
    const root = newCopy();
    voteTwiceBehindLongLog(root);

    const results = [await verify(root, '--search-only')];
    buryEditInHistory(root);
    results.push(await verify(root, '--search-only'));
    shortenHistory(root);
    results.push(await verify(root, '--search-only'));

    const text = expect.stringContaining('`state.log.length > 1000` was always false');
    expect(results).toMatchObject(Array(3).fill({ code: 1, verdict: 'not checked', text }));
  },
  HANG_MS,
);

it(
  'a promise that a restart can end is objected to, also without git, and cannot be accepted',
  async () => {
    const root = newCopy();
    const path = join(root, 'spec/rules/takeover.ts');
    const isEarly = 'uptimeMs < leaseLimits.minimumElectionTimeoutMs';
    edit(path, '{ leaseLimits, leaseWish }', '{ leaseLimits, leaseWish, log, logStart, currentTerm }');
    edit(path, isEarly, `(${isEarly} && (log.at(-1) ?? logStart).term === currentTerm)`);

    const results = [await verify(root, '--accept')];
    removeHistory(root);
    results.push(await verify(root, '--accept'));

    expect(results[0]?.verdict).toMatch(/^(uncertain|unsafe)$/);
    expect(results).toMatchObject(Array(2).fill({ code: 1, verdict: results[0]?.verdict }));
    expect(existsSync(join(root, ACCEPTED_FAILURES))).toBe(false);
  },
  HANG_MS,
);
