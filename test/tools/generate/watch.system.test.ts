/** `npm run generate -- --watch` keeps running, and must not reuse anything that a save has changed. */

import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { isOutOfDate } from '../../../tools/generate/spec-digest.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { SpecFixture } from './spec-fixture.ts';

const clone = new SpecFixture();
const start = (flag: string) =>
  new Subprocess([process.execPath, '--import', 'tsx/esm', 'tools/generate/main.ts', flag], {
    cwd: clone.root,
  });

let watch: Subprocess;
beforeAll(async () => {
  for (const path of ['spec', 'generated', 'runtime', 'tools', 'package.json'])
    cpSync(join(repository, path), join(clone.root, path), { recursive: true });
  watch = start('--watch');
  await watch.until(() => watch.stdout.includes('is up to date'));
});
afterAll(async () => {
  await watch.end();
  clone.remove();
});

const regenerated = () => watch.until(() => !isOutOfDate(clone.root));

it('generates the same files as a new process, after saves of a chart and of a rule', async () => {
  clone.plant('spec/machines/follower-progress.machine.ts', 'probeRetry: 3', 'probeRetry: 7');
  await regenerated();
  clone.plant('spec/rules/log.ts', 'export function', '// An edit.\nexport function');
  await regenerated();

  expect(readFileSync(join(clone.root, 'generated/delays.ts'), 'utf8')).toContain('probeRetry: 7');
  expect(await start('--check').succeeded()).toBe('');
});

it('refuses an error in a rule, and generates again when it is corrected', async () => {
  const path = 'spec/rules/elections.ts';

  clone.plant(path, 'export function', 'export let callCount = 0;\nexport function');
  await watch.until(() => watch.stdout.includes('Nothing was generated'));
  clone.plant(path, 'let callCount', 'const callCount');
  await regenerated();

  expect(watch.stdout).toContain(`spec/ has one error:\n${path}`);
});

it('sees a save in a folder that was created after its start', async () => {
  const path = join(clone.root, 'spec/rules/added/limits.ts');
  mkdirSync(join(clone.root, 'spec/rules/added'));
  writeFileSync(path, 'export const ADDED_LIMIT = 1;\n');
  await regenerated();

  writeFileSync(path, 'export const ADDED_LIMIT = 2;\n');

  expect(isOutOfDate(clone.root)).toBe(true);
  await regenerated();
});
