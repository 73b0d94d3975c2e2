import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  allInjectableBugs,
  inexpressibleBugs,
  namedBugs,
} from '../../../../tools/verification/bugs/all-bugs.ts';
import { namedMutants } from '../../../../tools/verification/mutate/all-mutants.ts';

const root = join(import.meta.dirname, '../../../..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

test('every known bug can be made in the current sources', () => {
  const bugs = [...new Set([...namedBugs, ...allInjectableBugs.values()])];

  const mutants = namedMutants(bugs, read);

  expect(mutants).toHaveLength(bugs.length);
  for (const { texts } of mutants)
    for (const [path, text] of Object.entries(texts)) expect(text).not.toBe(read(path));
});

test('a replacement fails if its text occurs nowhere, or more than once', () => {
  const bug = (from: string) => ({
    id: 'B00',
    name: 'none',
    why: 'The test expects an error.',
    changes: [{ path: 'spec/rules/log.ts', from, to: '' }],
  });

  expect(() => namedMutants([bug('return nothing;')], read)).toThrow(/B00 in spec\/rules\/log.ts.* 0 times/);
  expect(() => namedMutants([bug('export function')], read)).toThrow(/9 times instead of once/);
});

test('no bug is in both lists, and every id is unique', () => {
  const expressed = namedBugs.map(({ id }) => id.replace(/[a-z]$/, ''));

  expect(inexpressibleBugs.filter(({ id }) => expressed.includes(id))).toEqual([]);
  expect(new Set(namedBugs.map(({ id }) => id)).size).toBe(namedBugs.length);
});
