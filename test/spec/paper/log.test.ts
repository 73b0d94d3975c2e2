import { expect, test } from 'vitest';
import { entriesBetween, firstIndexOfTerm, lastLogTerm, termAt } from '../../../spec/rules/log.ts';
import type { LogIndex, Term } from '../../../spec/vocabulary.ts';
import { safety } from './safety-tag.ts';
import { follower } from './server-fixture.ts';

const { server } = follower({ term: 5, log: [1, 1, 3, 3, 3, 5] });

test.each([
  [1, 1],
  [2, 3],
  [3, 3],
  [4, 6],
  [5, 6],
  [6, 7],
  [0, 0],
])('the first index whose entry has at least term %i is %i (§5.3)', (term, index) => {
  expect(firstIndexOfTerm(server, term as Term)).toBe(index);
});

test.each([2 ** 31, 2 ** 52])(
  'the search for a term also works in a log that starts at %i (§5.3)',
  (start) => {
    const late = { ...server, logStart: { index: start as LogIndex, term: 1 as Term } };

    expect(firstIndexOfTerm(late, 3 as Term)).toBe(start + 3);
  },
);

test('an empty log has last index 0 and last term 0 (§5.4.1)', safety, () => {
  const empty = follower().server;

  expect(firstIndexOfTerm(empty, 1 as Term)).toBe(1);
  expect(lastLogTerm(empty)).toBe(0);
});

test('every index of the log has a term, and no other index has one (§5.3)', () => {
  const terms = [0, 1, 2, 3, 6, 7].map((index) => termAt(server, index as LogIndex));

  expect(terms).toEqual([0, 1, 1, 3, 5, 0]);
});

test('the entries between two indexes include both ends (§5.3)', () => {
  const indexes = entriesBetween(server, 2 as LogIndex, 4 as LogIndex).map(({ index }) => index);

  expect(indexes).toEqual([2, 3, 4]);
});
