/** With vitest.config.ts, a test that checks nothing fails. Other projects are not affected. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { ACCEPTED_FAILURES } from '../../tools/verification/verify/differences/accepted-failures.ts';
import { newDirectory } from '../setup/new-directory.ts';

const repository = join(import.meta.dirname, '../..');

/** Runs `body` as the only test of a checkout that has links to `folders`. */
function run(path: string, body: string, folders: readonly string[], accepted?: string) {
  const cwd = newDirectory();
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  };
  write(path, `import { expect, it } from 'vitest';\nit('works', () => { ${body} });`);
  if (accepted !== undefined) write(ACCEPTED_FAILURES, `${path}: works\n    ${accepted}\n`);
  cpSync(join(repository, 'vitest.config.ts'), join(cwd, 'vitest.config.ts'));
  for (const name of ['node_modules', 'tools', ...folders])
    symlinkSync(join(repository, name), join(cwd, name));
  const words = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=dot', path];
  return spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
}

const PAPER_TEST = 'test/spec/paper/empty.test.ts';
const emptyLoop = 'for (const one of []) expect(one).toBe(1);';

// In test/runtime, a setup file calls `expect` after each test.
it.each(['test/runtime/empty.test.ts', PAPER_TEST])('a test that reaches no `expect` fails: %s', (path) => {
  const { status, stderr } = run(path, emptyLoop, ['test/setup']);

  expect(stderr).toContain('expected any number of assertion, but got none');
  expect(status).toBe(1);
});

it('an accepted failure of a protocol test may come before its first `expect`', () => {
  const { status, stderr } = run(
    PAPER_TEST,
    "throw new Error('no leader');",
    ['test/setup'],
    'Error: no leader',
  );

  expect(status, stderr).toBe(0);
});

it('a project from the Raft template may have tests without `expect`', () => {
  const { status, stderr } = run(PAPER_TEST, emptyLoop, []);

  expect(status, stderr).toBe(0);
});

it('--maxWorkers limits the workers of a project', () => {
  const cwd = newDirectory();
  cpSync(join(repository, 'vitest.config.ts'), join(cwd, 'vitest.config.ts'));
  symlinkSync(join(repository, 'node_modules'), join(cwd, 'node_modules'));
  mkdirSync(join(cwd, 'test'));
  const text = `import { expect, it } from 'vitest';
    it('runs in the first worker', () => expect(process.env.VITEST_POOL_ID).toBe('1'));`;
  for (const name of ['one', 'other']) writeFileSync(join(cwd, `test/${name}.test.ts`), text);

  const words = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=dot', '--maxWorkers=1'];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });

  expect(status, stderr).toBe(0);
});

it('the default tier leaves out the other tiers, and lists its ten slowest files', () => {
  const cwd = newDirectory();
  cpSync(join(repository, 'vitest.config.ts'), join(cwd, 'vitest.config.ts'));
  mkdirSync(join(cwd, 'test'));
  for (const name of ['node_modules', 'test/setup']) symlinkSync(join(repository, name), join(cwd, name));
  const text = "import { expect, it } from 'vitest'; it('works', () => expect(1).toBe(1));";
  for (const name of [...'abcdefghijk', 'a.system', 'a.long'])
    writeFileSync(join(cwd, `test/${name}.test.ts`), text);
  const { scripts } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));

  const words = ['node_modules/vitest/vitest.mjs', 'run', ...scripts.test.match(/--project=[^"]+/g)];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });

  const seconds = [...stdout.matchAll(/([\d.]+) s {2}test\//g)].map(([, number]) => Number(number));
  expect(stdout, stderr).toContain('11 passed');
  expect(seconds).toHaveLength(10);
  expect(seconds).toEqual(seconds.toSorted((one, other) => other - one));
});

it("a project inside the checkout runs with vitest's defaults", () => {
  const checkout = newDirectory();
  const cwd = join(checkout, 'shop');
  mkdirSync(cwd);
  cpSync(join(repository, 'vitest.config.ts'), join(checkout, 'vitest.config.ts'));
  symlinkSync(join(repository, 'node_modules'), join(checkout, 'node_modules'));
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(cwd, 'shop.test.ts'), "import { it } from 'vitest';\nit('works', () => {});");

  const words = ['../node_modules/vitest/vitest.mjs', 'run'];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });

  expect(status, stderr).toBe(0);
});
