/** `npm run inspect -- --watch` in a terminal, on a copy of the repository. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { CopiedSpec } from './copied-spec.ts';

const CHART = 'spec/machines/follower.ts';
const GUARDS = "'voteIsFree', 'logIsUpToDate'";

let spec: CopiedSpec;
let unedited: string;
let watch: Subprocess;

const start = (...words: string[]) =>
  new Subprocess([process.execPath, '--import', 'tsx', ...words], { cwd: spec.folder });

beforeAll(async () => {
  spec = new CopiedSpec('copied');
  unedited = spec.read(CHART);
  for (const words of [['init'], ['add', 'spec', 'generated'], ['commit', '--message', 'unedited']])
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...words], {
      cwd: spec.folder,
      stdio: 'pipe',
    });
  watch = start('tools/inspect/main.ts', '--watch', '--port', '0', '--endpoints', '');
  await watch.until(() => watch.stdout.includes('Ctrl-C'));
});

afterAll(async () => {
  await watch.end('SIGTERM');
  spec.remove();
});

/** Saves the chart, and resolves with the output for that save once it matches all patterns. */
function save(text: string, ...patterns: RegExp[]): Promise<string> {
  const rounds = () => watch.stdout.split('spec/ was saved');
  const { length } = rounds();
  writeFileSync(join(spec.folder, CHART), text);
  return watch.until(() => {
    const round = rounds()[length];
    return round !== undefined && patterns.every((pattern) => pattern.test(round)) && round;
  });
}

const RESULTS = [/path tests.*\n/i, /First verdict|VIOLATION|NOT SHOWN/];

it('an unsafe edit gets its counterexample from the first search', async () => {
  const output = await save(unedited.replace(GUARDS, "'logIsUpToDate'"), ...RESULTS);

  expect(output).toContain('SAFETY VIOLATION. This property does not hold: At most one leader');
  expect(output).not.toContain('verify is running');
});

it('a safe edit gets the tests of its transition, and the same code as from a new generator', async () => {
  const output = await save(unedited.replace(GUARDS, "'logIsUpToDate', 'voteIsFree'"), ...RESULTS);

  expect(output).toMatch(/edited transitions: 1 of 1 pass.\n {2}✓ follower RequestVoteRequest 1 → follower/);
  expect(output).toContain('has found no violation');
  expect(await start('tools/generate/main.ts', '--check').succeeded()).toBe('');
});

it('an error in loading the chart is reported with its line', async () => {
  const output = await save(`${unedited}JSON.parse('{');\n`, /Fix|Generated/);

  expect(output).toContain(`${CHART}:${unedited.split('\n').length}`);
});

it('all path tests run once the edit is undone', async () => {
  const output = await save(unedited, ...RESULTS);

  expect(output).toMatch(/✓ Path tests of all transitions: (\d+) of \1 pass/);
});
