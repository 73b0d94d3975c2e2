/** Finds the tests of edited functions and files that no lemma covers, and of the migration chart. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { EditedBranches } from './edited-branches.ts';
import { protocolFunctions } from './spec-edit.ts';
import { testsOfUncoveredFiles } from './uncovered-files.ts';

type Unsearched = Pick<EditedBranches, 'unsearched' | 'reached'> & { readonly editsMigration?: boolean };

/** It tries every interleaving within small bounds. */
const migrationTests = ['test/groups/migration-chart.test.ts'];

export function testsOfFunctions(root: string, edited: Unsearched): readonly string[] {
  // A project created from the Raft template has only some of the tests.
  const listed = edited.unsearched
    .flatMap((path) => testsOfUncoveredFiles.get(path) ?? [])
    .concat(edited.editsMigration ? migrationTests : [])
    .filter((test) => existsSync(join(root, test)));
  return [...new Set([...listed, ...testsThatName(root, edited)])].sort();
}

/** The test files that name such a function or a caller in its file, or that are named after that file. */
function testsThatName(root: string, { unsearched, reached }: Unsearched): readonly string[] {
  const functions = protocolFunctions(root);
  const paths = functions.filter(({ name }) => unsearched.includes(name)).map(({ path }) => path);
  if (paths.length === 0) return [];
  const names = functions
    .filter(({ name, path }) => reached.has(name) && paths.includes(path))
    .map(({ name }) => name);
  const imported = new RegExp(`^import [^;]*\\b(${names.join('|')})\\b`, 'm');
  const isNamedAfter = (test: string) =>
    paths.some((path) => basename(test).startsWith(basename(path, '.ts')));
  return readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((name) => `test/${name.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts'))
    .filter((path) => isNamedAfter(path) || imported.test(readFileSync(join(root, path), 'utf8')));
}
