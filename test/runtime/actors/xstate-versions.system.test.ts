/** Actors work with both ends of the accepted range of XState. package.json pins both versions. */

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { linkPackage } from '../../product/packaging/packed-package.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const files = [
  'deploys.system',
  'events',
  'random-charts.system',
  'refusals',
  'stored-format',
  'workers.system',
];

const manifest = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));

/** The error of a program that imports actors in a project with this version of XState, or ''. */
function errorWith(version: string): string {
  const cwd = newDirectory();
  const folder = join(cwd, 'node_modules/xstate');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ version }));
  writeFileSync(join(folder, 'index.js'), 'exports.createMachine = () => {};');
  cpSync(join(repository, 'dist/bundle'), join(cwd, 'bundle'), { recursive: true });
  const { stderr } = spawnSync(process.execPath, ['bundle/actors.js'], {
    cwd,
    encoding: 'utf8',
  });
  return /^\w*Error.*/m.exec(stderr)?.[0] ?? '';
}

it('npm installs the package beside any XState', () => {
  expect(manifest.peerDependencies.xstate).toBe('*');
});

it.each(['4.38.3', '5.9.0', '6.0.0'])(
  'actors refuse XState %s, and name the one that the tests use',
  (version) => {
    expect(errorWith(version)).toContain(
      `at least ${manifest.devDependencies.xstate}, and this project has ${version}. Run npm install`,
    );
  },
);

it('actors accept a later XState 5', () => {
  expect(errorWith('5.100.0')).toBe('');
});

it('the tests of actors pass with the newest XState', () => {
  const cwd = newDirectory();
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
  linkPackage(cwd, 'xstate', 'xstate-newest');
  linkPackage(cwd, 'vitest');
  // Copies, because Node would resolve the imports of a link in the repository.
  for (const folder of ['spec', 'generated', 'runtime', 'tools/lib', 'test/setup', 'test/runtime/actors'])
    cpSync(join(repository, 'dist', folder), join(cwd, folder), { recursive: true });
  cpSync(join(import.meta.dirname, 'format-1.json'), join(cwd, 'test/runtime/actors/format-1.json'));
  const test = {
    include: files.map((name) => `test/runtime/actors/${name}.test.js`),
    testTimeout: 900_000,
    expect: { poll: { timeout: 240_000 } },
    server: {
      deps: { external: ['spec', 'generated', 'runtime'].map((folder) => `/${basename(cwd)}/${folder}/`) },
    },
    isolate: false,
    maxWorkers: 1,
  };
  writeFileSync(join(cwd, 'vitest.config.js'), `export default ${JSON.stringify({ test })};`);

  const env = { ...process.env, CHART_SEEDS: '3' };
  const vitest = join(repository, 'node_modules/vitest/vitest.mjs');
  const { status, stdout, stderr } = spawnSync(process.execPath, [vitest, 'run'], {
    cwd,
    env,
    encoding: 'utf8',
  });

  expect(status, stdout + stderr).toBe(0);
});
