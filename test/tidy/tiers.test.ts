import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repository } from '../../tools/build/repository.ts';
import { repositoryPaths } from './source-file.ts';

it('each file of the long tier has a short counterpart, which CI runs', () => {
  const paths = repositoryPaths(repository);

  const long = paths.filter((path) => path.endsWith('.long.test.ts'));

  expect(long).not.toEqual([]);
  expect(long.filter((path) => !paths.includes(path.replace('.long.', '.system.')))).toEqual([]);
});

it('each file with sizes for the long tier has a long counterpart', () => {
  const paths = repositoryPaths(repository);

  const sized = paths.filter(
    (path) =>
      path.endsWith('.system.test.ts') && readFileSync(join(repository, path), 'utf8').includes('/tier.ts'),
  );

  expect(sized).not.toEqual([]);
  expect(sized.filter((path) => !paths.includes(path.replace('.system.', '.long.')))).toEqual([]);
});

it('`npm test` has a test of each tool that users run', () => {
  const tools = [
    ...['bench', 'command-line', 'generate', 'inspect', 'judge', 'trace', 'kit/checker', 'kit/generator'],
    ...['explore', 'simulate', 'torture', 'verify'].map((name) => `verification/${name}`),
  ];

  const quick = repositoryPaths(repository).filter((path) => /(?<!\.system|\.long)\.test\.ts$/.test(path));

  expect(tools.filter((tool) => !quick.some((path) => path.startsWith(`test/tools/${tool}/`)))).toEqual([]);
});
