import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { allBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { textsWith } from '../../../../tools/verification/bugs/known-bug.ts';

const root = join(import.meta.dirname, '../../../..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');

test('every known bug can be made in the current sources', () => {
  for (const bug of allBugs)
    for (const [path, text] of Object.entries(textsWith(bug, read))) expect(text).not.toBe(read(path));
});

test('a replacement fails if its text occurs nowhere, or more than once', () => {
  const bug = (from: string) => ({
    id: 'sample',
    name: 'none',
    why: 'The test expects an error.',
    changes: [{ path: 'spec/rules/log.ts', from, to: '' }],
  });

  expect(() => textsWith(bug('return nothing;'), read)).toThrow(/sample in spec\/rules\/log.ts.* 0 times/);
  expect(() => textsWith(bug('export function'), read)).toThrow(/9 times instead of once/);
});

test('every id is unique', () => {
  expect(new Set(allBugs.map(({ id }) => id)).size).toBe(allBugs.length);
});
