/** `npm start` compiles everything, so no file may rely on a state having no children. */

import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { nodesOf } from '../../../tools/lib/chart/state-nodes.ts';
import { machines } from '../../../tools/paths/machines.ts';
import { compilerWords } from '../../product/packaging/typescript-programs.ts';
import { byTier } from '../../setup/tier.ts';
import { SpecFixture } from './spec-fixture.ts';

const projects = byTier({ system: ['runtime'], long: ['.'] });

it('the code compiles after every state has got a child', () => {
  const clone = new SpecFixture();
  onTestFinished(() => clone.remove());
  for (const path of [
    'spec',
    'generated',
    'runtime',
    'docs',
    'tools',
    'test',
    'package.json',
    'tsconfig.json',
    'vitest.config.ts',
  ])
    cpSync(join(repository, path), join(clone.root, path), { recursive: true });
  const nodes = machines.flatMap(({ charts }) => charts.flatMap(({ table }) => nodesOf(table.machine.root)));
  const leaves = nodes.filter(({ type }) => type === 'atomic').map(({ path }) => path.join('.'));
  // Only the types of the roles matter, so the charts need not be edited.
  const role = new RegExp(
    `(?<=(?:\\||role =|Role =|role:|role ===|role !==|case) )'(${leaves.join('|')})'`,
    'g',
  );
  const generated = readdirSync(join(clone.root, 'generated'), { recursive: true, encoding: 'utf8' });
  for (const path of ['spec/followers.ts', ...generated.map((name) => `generated/${name}`)]) {
    const file = join(clone.root, path);
    if (path.endsWith('.ts')) writeFileSync(file, readFileSync(file, 'utf8').replace(role, "'$1.child'"));
  }

  const words = compilerWords('typescript', '-b', ...projects);
  const { status, stdout } = spawnSync(process.execPath, words, { cwd: clone.root, encoding: 'utf8' });

  expect(readFileSync(join(clone.root, 'generated/server/role.ts'), 'utf8')).toContain('hearing.child');
  expect(stdout).toBe('');
  expect(status).toBe(0);
});
