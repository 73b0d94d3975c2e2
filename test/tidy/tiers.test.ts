import { expect, it } from 'vitest';
import { repository } from '../../tools/build/repository.ts';
import { repositoryPaths } from './source-file.ts';

it('each file of the long tier has a short counterpart, which CI runs', () => {
  const paths = repositoryPaths(repository);

  const long = paths.filter((path) => path.endsWith('.long.test.ts'));

  expect(long).not.toEqual([]);
  expect(long.filter((path) => !paths.includes(path.replace('.long.', '.system.')))).toEqual([]);
});
