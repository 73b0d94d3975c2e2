// @module-tag safety

import { describe, expect, test } from 'vitest';
import type { LogIndex } from '../../../spec/vocabulary.ts';
import { appendEntries, snapshotMark } from './events.ts';
import { configurationEntry, members } from './members.ts';
import { entriesOf, entryOf, follower } from './server-fixture.ts';

describe('a server that starts with a snapshot', () => {
  const snapshot = snapshotMark(3, 2);

  test('knows that exactly the entries that it covers are committed and applied (§7)', () => {
    const { server } = follower({ term: 2, snapshot, log: [2, 2] });

    expect(server).toMatchObject({ commitIndex: 3, lastApplied: 3, durableIndex: 5 });
    expect(server.logStart).toEqual({ index: 3, term: 2 });
  });

  test('has at least the term of its last entry, without a vote in it (§5.1, §7)', () => {
    const ballotAfter = (term: number) => {
      const { currentTerm, votedFor } = follower({ term, votedFor: 'n2', snapshot }).server;
      return [currentTerm, votedFor];
    };

    expect([ballotAfter(1), ballotAfter(2), ballotAfter(3)]).toEqual([
      [2, null],
      [2, 'n2'],
      [3, 'n2'],
    ]);
  });

  test('applies only the entries after it (§7)', () => {
    const server = follower({ term: 2, snapshot, log: [2, 2] });

    server.step(appendEntries({ term: 2, prevLogIndex: 5, prevLogTerm: 2, leaderCommit: 4 }));

    expect(server.last.applied.map(({ index }) => index)).toEqual([4]);
  });

  test('drops the entries that it covers (§7)', () => {
    const { server } = follower({ term: 2, snapshot, log: entriesOf([1, 2, 2, 2]) });

    expect(server.log.map(({ index }) => index)).toEqual([4]);
  });

  test.each([
    ['begins with its last entry', entriesOf([2, 2], 2)],
    ['has other terms on both sides of its last entry', entriesOf([1, 1, 2, 3])],
  ])('keeps the later entries of a log that %s (§7, Figure 13)', (_what, log) => {
    const { server } = follower({ term: 3, snapshot, log });

    expect(server.log.map(({ index }) => index)).toEqual([4]);
    expect(server.durableIndex).toBe(4);
  });

  test.each([
    ['has another entry at its end', entriesOf([1, 1, 1, 1])],
    ['has an entry of a later term at its end', entriesOf([1, 1, 3, 3])],
    ['ends before it', entriesOf([1, 1])],
    ['begins before it and ends before it', entriesOf([1], 1)],
  ])('drops a log that %s, because it belongs to another history (§7, Figure 13)', (_what, log) => {
    const { server } = follower({ term: 2, snapshot, log });

    expect(server).toMatchObject({ log: [], durableIndex: 3 as LogIndex });
  });

  test('takes the members from it, also those of a joint configuration (§6, §7)', () => {
    const joint = members('n1 n2 n3 to n1 n4 + n5');

    const { server } = follower({ term: 2, snapshot: snapshotMark(3, 2, 25, joint) });

    expect(server.configuration).toEqual(joint);
    expect(server.configurations).toEqual([{ index: 3, configuration: joint }]);
  });

  test('takes the members from its log if that has a later configuration (§6)', () => {
    const log = [entryOf(4, 2), configurationEntry(5, 2, 'n1 n2 n4')];

    const { server } = follower({ term: 2, snapshot, log });

    expect(server.configuration).toEqual(members('n1 n2 n4'));
    expect(server.configurations.map(({ index }) => index)).toEqual([3, 5]);
  });
});
