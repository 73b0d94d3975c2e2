import { expect, test } from 'vitest';
import { weightOf } from '../../../spec/rules/kept-bytes.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, proposal, snapshotMark, snapshotSaved } from './events.ts';
import { entriesOf, entryOf, follower, leader } from './server-fixture.ts';

const keptBytes = 2 * weightOf(entryOf(1, 1));

test.each([
  ['the last keptBytes of its snapshot', 51, 49],
  ['what a lagging follower lacks', 30, 30],
  ['at most sixteen times keptBytes for a follower', 1, 19],
])('a leader keeps %s (§7)', (_what, matchIndex, logStart) => {
  const leading = leader({ term: 2, log: new Array<number>(50).fill(1), keptBytes }).saved();
  leading.step(accepted({ from: 'n2', term: 2, matchIndex: 51 }));
  leading.step(accepted({ from: 'n3', term: 2, matchIndex }));

  leading.step({ type: 'CompactionRequested' }).step(snapshotSaved(snapshotMark(51, 2)));

  expect(leading.server.logStart.index).toBe(logStart);
});

test('with keptBytes, a restart keeps the entries of the snapshot, and does not apply them (§7)', () => {
  const { server } = follower({
    term: 1,
    snapshot: snapshotMark(5, 1),
    log: entriesOf([1, 1, 1, 1], 2),
    keptBytes,
  });

  expect(server.log.map(({ index }) => index)).toEqual([4, 5, 6]);
  expect(server).toMatchObject({ logStart: { index: 3 }, lastApplied: 5, commitIndex: 5, durableIndex: 6 });
});

test('a restart keeps no entry from before the configuration of the snapshot (§7)', () => {
  const configuration = simpleConfiguration(['n1', 'n2', 'n3'] as NodeId[]);
  const log = entriesOf([1, 1, 1, 1, 1]).with(3, { ...entryOf(4, 1), kind: 'configuration', configuration });

  const { server } = follower({ term: 1, snapshot: snapshotMark(5, 1), log, keptBytes });

  expect(server).toMatchObject({ logStart: { index: 4 }, configurations: [{ index: 4 }] });
});

test.each([
  ['conflicts with the snapshot', [1, 1, 1, 1]],
  ['ends before the snapshot', [2, 2]],
])('a restart keeps nothing of a log that %s (§7)', (_what, terms) => {
  const { server } = follower({ term: 2, snapshot: snapshotMark(3, 2), log: entriesOf(terms), keptBytes });

  expect(server).toMatchObject({ logStart: { index: 3 }, log: [] });
});

test.each([
  ['what a follower lacks that has advanced', [20, 30], 16, 30],
  ['nothing for one that has stalled since the last snapshot', [20, 20], 100, 51],
  ['nothing if the snapshot is much smaller than those entries', [20, 30], 10, 51],
])('after two snapshots, a leader keeps %s (thesis §5.1)', (_what, [early, late], size, logStart) => {
  const leading = leader({ term: 2, log: new Array<number>(49).fill(1), keptEntries: 0 }).saved();
  const bytes = size * weightOf(entryOf(1, 1));
  const compact = (index: number, matchIndex = 0) => {
    leading.step(accepted({ from: 'n2', term: 2, matchIndex: index }));
    leading.step(accepted({ from: 'n3', term: 2, matchIndex }));
    leading.step({ type: 'CompactionRequested' }).step(snapshotSaved({ ...snapshotMark(index, 2), bytes }));
  };
  compact(50, early);
  leading.step(proposal(1, 7)).saved();

  compact(51, late);

  expect(leading.server.logStart.index).toBe(logStart);
});
