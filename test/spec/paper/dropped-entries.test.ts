/** The runtime has entries dropped from the log, in spite of `keptEntries`. */

import { expect, test } from 'vitest';
import type { LogIndex } from '../../../spec/vocabulary.ts';
import { applied } from './applied-entries.ts';
import { accepted, entriesApplied, proposal, rejected, snapshotMark, snapshotSaved } from './events.ts';
import { safety } from './safety-tag.ts';
import { leader, type ServerUnderTest } from './server-fixture.ts';

const drop = (index: number) => ({ type: 'CompactionRequested', dropThrough: index as LogIndex }) as const;

const withSnapshot = (server: ServerUnderTest, index: number) =>
  server.step({ type: 'CompactionRequested' }).step(snapshotSaved(snapshotMark(index, 1)));

test('a server drops the requested entries that its snapshot covers, and no others (§7)', safety, () => {
  const server = withSnapshot(applied(3, { keptEntries: 10 }), 3);

  server.step(drop(2));

  expect(server.last.logStarts).toEqual([{ start: { index: 2, term: 1 }, keepsRest: true }]);
  expect(server.server.log.map(({ index }) => index)).toEqual([3]);
});

test('a server takes a snapshot first, and drops the entries when it is asked again (§7)', () => {
  const server = applied(3, { keptEntries: 10 }).step(drop(3));
  expect(server.last).toMatchObject({ takenSnapshots: [{ lastIncludedIndex: 3 }], logStarts: [] });
  expect(server.step(drop(3)).last.orders).toEqual([]);

  server.step(snapshotSaved(snapshotMark(3, 1))).step(drop(3));

  expect(server.server.logStart).toEqual({ index: 3, term: 1 });
});

test('a request for entries that are already dropped causes no snapshot (§7)', () => {
  const only = withSnapshot(leader({ voters: ['n1'] }).saved(), 1);
  only.step(proposal(1, 7)).saved();

  only.step(drop(1));

  expect(only.last.orders).toEqual([]);
});

test('entries that are still being applied stay in the log (§7)', safety, () => {
  const server = applied(3, { keptEntries: 10, machineLags: true }).step(entriesApplied(1));
  server.step(snapshotSaved(snapshotMark(3, 1)));

  server.step(drop(3));

  expect(server.server.logStart.index).toBe(1);
});

test('a follower that needs a dropped entry gets the snapshot instead (§7)', () => {
  const leading = leader({ keptEntries: 10 }).step(proposal(1, 7)).saved();
  leading.step(accepted({ matchIndex: 2 })).step(rejected({ from: 'n3', prevLogIndex: 1, conflictIndex: 1 }));
  withSnapshot(leading, 2);
  const roles = () => [...leading.server.followers.values()].map(({ role }) => role.split('.')[0]);
  expect(roles()).toEqual(['replicate', 'probe']);

  leading.step(drop(2));

  expect(roles()).toEqual(['replicate', 'snapshot']);
});
