/** Every bug of the original list is a mutant, or has a reason why it cannot be one. */

import { expect, test } from 'vitest';
import { inexpressibleBugs, namedBugs } from '../../../../tools/verification/bugs/all-bugs.ts';

/** The ids of all bugs in the list. The missing numbers were never used. */
const listed = [
  ...[1, 2, 3, 4, 5, 7, 8, 10, 11, 12, 14, 15, 17, 18, 20, 21, 23, 24, 26, 27, 29, 30, 31, 32, 33, 35, 36],
  ...[38, 40, 41, 42, 43, 44, 46, 48, 50, 51, 52, 53, 55, 56, 57, 58, 60, 62, 63, 65, 66, 67, 69, 71, 72, 73],
  ...[74, 76, 78, 79, 81, 83, 84, 85, 87, 89, 90, 92, 94, 95, 98, 99, 100, 101, 103, 104],
].map((number) => `B${String(number).padStart(2, '0')}`);

test('every listed bug is a mutant, or has a reason why it cannot be one', () => {
  const mutants = namedBugs.map(({ id }) => id.replace(/[a-z]$/, ''));
  const covered = new Set([...mutants, ...inexpressibleBugs.map(({ id }) => id)]);

  expect(listed.filter((id) => !covered.has(id))).toEqual([]);
  expect([...covered].filter((id) => !listed.includes(id))).toEqual([]);
});
