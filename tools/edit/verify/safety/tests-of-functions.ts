/** Finds the tests of edited functions that no lemma covers. They are the only evidence for such an edit. */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { EditedBranches } from './edited-branches.ts';
import { protocolFunctions } from './spec-edit.ts';

/** The test files that name such a function or a caller in its file, or that are named after that file. */
export function testsOfFunctions(
  root: string,
  { unsearched, reached }: Pick<EditedBranches, 'unsearched' | 'reached'>,
): readonly string[] {
  if (unsearched.length === 0) return [];
  const functions = protocolFunctions(root);
  const paths = functions.filter(({ name }) => unsearched.includes(name)).map(({ path }) => path);
  const names = functions
    .filter(({ name, path }) => reached.has(name) && paths.includes(path))
    .map(({ name }) => name);
  const imported = new RegExp(`^import [^;]*\\b(${names.join('|')})\\b`, 'm');
  const isNamedAfter = (test: string) =>
    paths.some((path) => basename(test).startsWith(basename(path, '.ts')));
  return readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((name) => `test/${name.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts'))
    .filter((path) => isNamedAfter(path) || imported.test(readFileSync(join(root, path), 'utf8')))
    .sort();
}
