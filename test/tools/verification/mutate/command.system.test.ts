/** Runs `npm run mutate` on a copy of the repository. Only the long tier starts Stryker. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { byTier } from '../../../setup/tier.ts';

const stryker = join(repository, '.cache', 'stryker');
mkdirSync(stryker, { recursive: true });
/** It is inside the repository, so that its imports find node_modules. */
const copy = mkdtempSync(join(repository, '.cache', 'checkout-'));
const git = (...words: string[]) => execFileSync('git', words, { cwd: copy, encoding: 'utf8' });

/** One file of tests is enough, and saves time. */
const filter = (path: string) => !path.endsWith('.test.ts') || path.endsWith('takeover.test.ts');
const sources = ['spec', 'generated', 'runtime', 'tools', 'test/spec'];
for (const path of [...sources, 'package.json', 'vitest.config.ts', '.gitignore'])
  cpSync(join(repository, path), join(copy, path), { recursive: true, filter });
mkdirSync(join(copy, '.cache'));
symlinkSync(stryker, join(copy, '.cache', 'stryker'), 'junction');
git('init', '--quiet');
git('add', '.');
git('-c', 'user.name=copy', '-c', 'user.email=copy@localhost', 'commit', '--quiet', '--message', 'unchanged');

afterEach(() => {
  git('checkout', '--quiet', '.');
  git('clean', '--quiet', '--force');
});
afterAll(() => rmSync(copy, { recursive: true }));

/** Skips the script's `npm run refresh`, which is slow and finds no chart changed. */
function mutate(...flags: string[]) {
  const env = { ...process.env, NO_COLOR: '1', NODE_EXTRA_CA_CERTS: process.env.MACHINE_CA_CERTS };
  const program = ['--import', 'tsx', 'tools/verification/mutate/main.ts'];
  return spawnSync(process.execPath, [...program, ...flags], { cwd: copy, env, encoding: 'utf8' });
}

if (byTier({ system: false, long: true }))
  test('--changed kills the mutants of an edited rule, and reports those of an untested new file', () => {
    const rule = join(copy, 'spec/rules/takeover.ts');
    const edited = readFileSync(rule, 'utf8').replace('peer === leaderId', 'leaderId === peer');
    writeFileSync(rule, edited);
    writeFileSync(join(copy, 'spec/rules/untested.ts'), 'export const isUntested = true;\n');

    const { status, stdout, stderr } = mutate('--changed', '--workers', '1');

    expect(stdout, stderr).toContain('1 of 5 mutants survived.');
    expect(stdout).toContain('spec/rules/untested.ts:1');
    expect(status).toBe(1);
    expect(readFileSync(rule, 'utf8')).toBe(edited);
  });

test('--changed succeeds if nothing has changed', () => {
  expect(mutate('--changed')).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('Nothing to mutate'),
  });
});

test.each([
  ['--only', 'backOff', '--only takes a part of a path'],
  ['--changed', 'no-such-commit', 'git does not know this commit'],
])('%s %s is refused', (flag, value, message) => {
  expect(mutate(flag, value)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
});
