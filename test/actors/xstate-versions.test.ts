/** Actors work with both ends of the accepted range of XState. package.json pins both versions. */

import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../../tools/build/repository.ts';
import { newDirectory } from '../new-directory.ts';
import { linkPackage } from '../packaging/packed-package.ts';

const files = ['deploys', 'events', 'random-charts', 'refusals', 'stored-format', 'workers'];

it('all other tests use the oldest XState that the package accepts', () => {
  const manifest = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));

  expect(manifest.peerDependencies.xstate).toBe(`^${manifest.devDependencies.xstate}`);
});

it('the tests of actors pass with the newest XState', () => {
  const cwd = newDirectory();
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  linkPackage(cwd, 'xstate', 'xstate-newest');
  linkPackage(cwd, 'vitest');
  // Copies, because Node would resolve the imports of a link in the repository.
  for (const folder of ['spec', 'generated', 'runtime', 'tools/lib', 'test/actors'])
    cpSync(join(repository, 'dist', folder), join(cwd, folder), { recursive: true });
  cpSync(join(import.meta.dirname, 'format-1.json'), join(cwd, 'test/actors/format-1.json'));
  const test = {
    include: files.map((name) => `test/actors/${name}.test.js`),
    testTimeout: 900_000,
    expect: { poll: { timeout: 240_000 } },
    server: { deps: { external: ['/spec/', '/generated/', '/runtime/'] } },
    isolate: false,
    maxWorkers: 1,
  };
  writeFileSync(join(cwd, 'vitest.config.js'), `export default ${JSON.stringify({ test })};`);

  const env = { ...process.env, CHART_SEEDS: '6' };
  const vitest = join(repository, 'node_modules/vitest/vitest.mjs');
  const { status, stdout, stderr } = spawnSync(process.execPath, [vitest, 'run'], {
    cwd,
    env,
    encoding: 'utf8',
  });

  expect(status, stdout + stderr).toBe(0);
});
