/** What is known about commits if the timeline lacks the beginning of a run. */

import { expect, test } from 'vitest';
import type { KnownView } from '../../../tools/inspect/protocol/inspection.ts';
import { recordedFateAt } from '../../../tools/inspect/run/entry-fate.ts';
import { Commits } from '../../../tools/inspect/timeline/commits.ts';

/** A server whose log is compacted up to its commit index. */
const compactedTo = (index: number, term: number) =>
  ({ commitIndex: index, logStart: { index, term } }) as unknown as KnownView;

test('the fate of an entry is unknown if only a snapshot of a later term covers it (§7)', () => {
  const commits = new Commits();

  commits.follow('n1', compactedTo(3, 2), null, 0);

  const fateOf = (index: number, term: number) => recordedFateAt(commits, { index, term }, 0);
  expect([fateOf(2, 1), fateOf(2, 2), fateOf(3, 1), fateOf(4, 2)]).toEqual([
    'unknown',
    'committed',
    'lost',
    'open',
  ]);
});

test('an entry of another term does not become committed when old moments are dropped', () => {
  const commits = new Commits();
  for (const index of [3, 4, 5]) commits.follow('n1', compactedTo(index, 2), null, index);

  commits.forgetBefore(5);

  expect([commits.momentOf({ index: 3, term: 2 }), commits.momentOf({ index: 3, term: 1 })]).toEqual([
    4,
    null,
  ]);
});

test('commits end with their cluster: when a server returns without entries that it had committed', () => {
  const commits = new Commits();
  const stored = (index: number) => ({ ...compactedTo(index, 1), durableIndex: index, lastLogIndex: index });
  commits.follow('n1', stored(9), null, 0);
  commits.noticeGap('n1', stored(9));
  commits.follow('n1', { ...stored(9), commitIndex: 0 }, null, 1);

  commits.noticeGap('n1', stored(2));
  commits.follow('n1', stored(2), null, 2);

  const fates = [0, 1, 2].map((moment) => recordedFateAt(commits, { index: 3, term: 1 }, moment));
  expect(fates).toEqual(['committed', 'committed', 'open']);
});
