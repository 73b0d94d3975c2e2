/** Commands do not run code that was generated from an earlier spec. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { SpecFixture } from './spec-fixture.ts';

const chart = 'spec/machines/follower-progress.machine.ts';

let clone: SpecFixture;
beforeEach(() => {
  clone = new SpecFixture();
  for (const path of ['spec', 'generated', 'runtime', 'tools', 'package.json'])
    cpSync(join(repository, path), join(clone.root, path), { recursive: true });
});
afterEach(() => clone.remove());

const run = (program: string, ...args: string[]) =>
  spawnSync(program, args, { cwd: clone.root, encoding: 'utf8' });
const refresh = () => run(process.execPath, '--import', 'tsx', 'tools/generate/refresh.ts');

it('does not run the generator in a new clone', () => {
  expect(refresh()).toMatchObject({ status: 0, stdout: '', stderr: '' });
  expect(existsSync(join(clone.root, '.cache'))).toBe(false);
});

it('ignores the dangling link with which Emacs locks a file', () => {
  symlinkSync('user@host.1', join(clone.root, 'spec/machines/.#leader.ts'));

  expect(refresh()).toMatchObject({ status: 0, stderr: '' });
});

it('regenerates after an edit, once', () => {
  clone.plant(chart, 'probeRetry: 3', 'probeRetry: 7');

  const [first, second] = [refresh(), refresh()];

  expect(first).toMatchObject({ status: 0, stdout: '', stderr: expect.stringContaining('out of date') });
  expect(readFileSync(join(clone.root, 'generated/delays.ts'), 'utf8')).toContain('probeRetry: 7');
  expect(second).toMatchObject({ status: 0, stderr: '' });
});

it.each(['start', 'test:model'])('npm run %s stops at an edit that the generator refuses', (script) => {
  clone.plant(chart, 'probeRetry: 3', 'probeRetry: 0');

  const result = run('npm', 'run', '--silent', script);

  expect(result).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining(chart) });
});
