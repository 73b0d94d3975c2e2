/** A slow state machine: which operations wait for it. */

import { describe, expect, test } from 'vitest';
import { applied } from './applied-entries.ts';
import {
  accepted,
  appendEntries,
  entriesApplied,
  installSnapshot,
  proposal,
  reconfiguration,
  requestVote,
  snapshotMark,
  snapshotSaved,
} from './events.ts';
import { safety } from './safety-tag.ts';
import { entriesOf, entryOf, follower, type Given, leader, type ServerUnderTest } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const lagging: Given = { machineLags: true };

/** A leader of term 5 that has committed its noop and a number of proposals, and applied nothing. */
function committed(count: number, given: Given = {}): ServerUnderTest {
  const leading = leader({ term: 5, ...lagging, ...given });
  for (let token = 1; token <= count; token += 1) leading.step(proposal(token, token));
  return leading.saved().step(accepted({ term: 5, matchIndex: count + 1 }));
}

/** A follower of term 1 whose state machine was given a number of entries. */
const given = (count: number, more: Given = {}) => applied(count, { ...lagging, ...more });

describe('a slow state machine', () => {
  test('is given committed entries at once, and each entry once (Figure 2)', () => {
    const server = given(2);
    const first = server.last.applied;

    server.step(
      appendEntries({ prevLogIndex: 2, prevLogTerm: 1, entries: [entryOf(3, 1)], leaderCommit: 3 }),
    );
    server.saved();

    expect(first).toEqual(entriesOf([1, 1]));
    expect(server.last.applied).toEqual([entryOf(3, 1)]);
    expect(server.server).toMatchObject({ lastApplied: 0, applyingIndex: 3 });
  });

  test('does not delay commits (§5.3)', () => {
    const leading = committed(1);

    leading
      .step(proposal(2, 2))
      .saved()
      .step(accepted({ term: 5, prevLogIndex: 2, matchIndex: 3 }));

    expect(leading.server).toMatchObject({ commitIndex: 3, lastApplied: 0 });
  });

  test("does not delay a follower's responses or votes (§5.2)", () => {
    const server = given(2);

    const answered = server.step(appendEntries({ prevLogIndex: 2, prevLogTerm: 1 })).last.to('n2');
    const voted = server.step(
      requestVote({ from: 'n3', term: 2, lastLogIndex: 2, lastLogTerm: 1, mayDisruptLeader: true }),
    ).last;

    expect(answered).toMatchObject([{ type: 'AppendEntriesResponse', success: true }]);
    expect(voted.to('n3')).toMatchObject([{ type: 'RequestVoteResponse', voteGranted: true }]);
  });

  test("does not delay a leader's heartbeats (§5.2)", () => {
    const leading = committed(1);

    leading.timeout('heartbeatInterval');

    expect(leading.last.to('n3')).toMatchObject([{ type: 'AppendEntriesRequest' }]);
  });

  test('starts empty after a restart, and is given all entries again (Figure 2)', safety, () => {
    const { log } = given(2).server;

    const restarted = follower({ term: 1, log, ...lagging });
    restarted.step(appendEntries({ prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 }));

    expect(restarted.last.applied).toEqual(log);
    expect(restarted.server).toMatchObject({ lastApplied: 0, applyingIndex: 2 });
  });
});

describe('a proposal', () => {
  test('is answered when it is applied, not when it is committed (§5.3)', () => {
    const leading = committed(2);
    const atCommit = leading.last.answers;

    const atNoop = leading.step(entriesApplied(1)).last.answers;
    const atFirst = leading.step(entriesApplied(2)).last.answers;
    const atSecond = leading.step(entriesApplied(3)).last.answers;

    expect([atCommit, atNoop]).toEqual([[], []]);
    expect(atFirst).toEqual([{ outcome: 'done', token: 1, count: 1, index: 2 }]);
    expect(atSecond).toEqual([{ outcome: 'done', token: 2, count: 1, index: 3 }]);
  });

  test('with many commands is answered as they are applied (§5.3)', () => {
    const leading = leader({ term: 5, ...lagging })
      .step(proposal(1, 7, 8, 9))
      .saved()
      .step(accepted({ term: 5, matchIndex: 4 }));

    const first = leading.step(entriesApplied(3)).last.answers;
    const second = leading.step(entriesApplied(4)).last.answers;

    expect(first).toEqual([{ outcome: 'done', token: 1, count: 2, index: 2 }]);
    expect(second).toEqual([{ outcome: 'done', token: 3, count: 1, index: 4 }]);
  });

  test('that is being applied is answered as done, even after its leader lost leadership (§8)', () => {
    const former = committed(1).step(appendEntries({ from: 'n3', term: 6 }));
    const atLoss = former.last.answers;

    former.step(entriesApplied(2));

    expect(atLoss).toEqual([]);
    expect(former.last.answers).toEqual([{ outcome: 'done', token: 1, count: 1, index: 2 }]);
  });

  test('that is not committed when its leader loses leadership is answered as unknown, once (§8)', () => {
    const leading = leader({ term: 5, ...lagging })
      .step(proposal(1, 7, 8))
      .step(proposal(3, 9))
      .saved()
      .step(accepted({ term: 5, matchIndex: 2 }));

    const atLoss = leading.step(appendEntries({ from: 'n3', term: 6 })).last.answers;
    const later = leading.step(entriesApplied(2)).last.answers;

    expect(atLoss).toEqual([
      { outcome: 'unknown', token: 2, count: 1 },
      { outcome: 'unknown', token: 3, count: 1 },
    ]);
    expect(later).toEqual([{ outcome: 'done', token: 1, count: 1, index: 2 }]);
  });

  test('whose result a snapshot replaced is answered as unknown (§7, §8)', () => {
    const former = committed(1).step(appendEntries({ from: 'n3', term: 6 }));
    const mark = snapshotMark(9, 6, 10);
    former.step(installSnapshot(mark, 0, { from: 'n3', term: 6 })).saved();

    const installed = former.step(snapshotSaved(mark)).last.answers;
    const later = former.step(entriesApplied(2)).last.answers;

    expect(installed).toEqual([{ outcome: 'unknown', token: 1, count: 1 }]);
    expect(later).toEqual([]);
  });
});

describe('EntriesApplied', () => {
  test.each([
    ['was said before', 1],
    ['says less than was said before', 0],
    ['speaks of entries that the state machine was never given', 3],
  ])('is ignored if it %s (Figure 2)', (_name, index) => {
    const leading = committed(1).step(entriesApplied(1));

    leading.step(entriesApplied(index));

    expect(leading.last.orders).toEqual([]);
    expect(leading.server).toMatchObject({ lastApplied: 1, appliedSinceSnapshot: { entries: 1, bytes: 0 } });
  });
});

describe('while entries are being applied', () => {
  test('a read waits for the entries that it must see (thesis §6.4)', safety, () => {
    const leading = committed(1).step({ type: 'ClientRead', token: 9, count: 1 });
    const { readRound } = leading.server;
    leading.step(accepted({ term: 5, prevLogIndex: 2, matchIndex: 2, readRound }));
    const confirmed = leading.last.answers;

    const early = leading.step(entriesApplied(1)).last.answers;
    const inTime = leading.step(entriesApplied(2)).last.answers;

    expect([confirmed, early]).toEqual([[], []]);
    expect(inTime).toMatchObject([{ outcome: 'done' }, { outcome: 'readable', token: 9, count: 1 }]);
  });

  test('they do not make a snapshot due, and no snapshot covers them (§7)', () => {
    const server = given(3, { maxEntries: 2 });
    const before = server.last.takenSnapshots;

    const afterOne = server.step(entriesApplied(1)).last.takenSnapshots;
    server.step(entriesApplied(2));

    expect([before, afterOne]).toEqual([[], []]);
    expect(server.last.takenSnapshots).toMatchObject([{ lastIncludedIndex: 2, lastIncludedTerm: 1 }]);
  });

  test('a requested snapshot does not cover them (§7)', () => {
    const server = given(2);

    server.step({ type: 'CompactionRequested' });

    expect(server.last.orders).toEqual([]);
  });

  test('a snapshot from the leader that covers no more than them is not installed, and the log keeps them (§7)', () => {
    const server = follower({ term: 1, ...lagging });
    const mark = snapshotMark(2, 1, 10);
    server.step(installSnapshot(mark, 0));
    const entries = entriesOf([1, 1, 1]);
    server
      .step(appendEntries({ entries, leaderCommit: 3 }))
      .saved()
      .step(entriesApplied(1));

    server.step(snapshotSaved(mark));

    expect(server.last.orders).toEqual(['saveLogStart']);
    expect(server.server).toMatchObject({ snapshot: mark, logStart: { index: 1 }, lastApplied: 1 });
    expect(server.step(entriesApplied(3)).server.appliedSinceSnapshot).toEqual({ entries: 3, bytes: 6 });
  });

  test('a snapshot from the leader that covers more replaces them, and later entries follow it (§7)', () => {
    const server = given(2);
    const mark = snapshotMark(4, 1, 10);
    server.step(installSnapshot(mark, 0)).step(snapshotSaved(mark));
    const { restored } = server.last;

    const stale = server.step(entriesApplied(2)).last.orders;
    server.step(
      appendEntries({ prevLogIndex: 4, prevLogTerm: 1, entries: [entryOf(5, 1)], leaderCommit: 5 }),
    );

    expect(restored).toEqual([mark]);
    expect(stale).toEqual([]);
    expect(server.saved().last.applied).toEqual([entryOf(5, 1)]);
    expect(server.server).toMatchObject({ lastApplied: 4, applyingIndex: 5 });
  });

  test(
    'a change of members is not finished, and a removed leader still leads (§6, thesis §4.2.2)',
    safety,
    () => {
      const leading = settled(undefined, lagging)
        .step(entriesApplied(2))
        .step(reconfiguration(4, 'remove n1'));
      everywhere(leading, 'n2', 'n3');
      everywhere(leading, 'n2', 'n3');
      const { commitIndex, role } = leading.server;

      leading.step(entriesApplied(4));

      expect([commitIndex, role.startsWith('leader')]).toEqual([4, true]);
      expect(leading.last.answers).toEqual([{ outcome: 'done', token: 4, count: 1, index: 4 }]);
      expect(leading.server.role).toBe('follower.silent');
    },
  );
});
