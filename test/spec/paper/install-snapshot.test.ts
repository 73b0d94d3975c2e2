import { describe, expect, test } from 'vitest';
import { appendEntries, installSnapshot, snapshotFailed, snapshotMark } from './events.ts';
import { answerOf, empty, mark, received } from './received-snapshot.ts';
import { safety } from './safety-tag.ts';
import { candidate, follower, leader, preCandidate, type ServerUnderTest } from './server-fixture.ts';

describe('the pieces of a snapshot', () => {
  test('the first piece begins a new snapshot, and the response asks for the next one (Figure 13)', () => {
    const server = empty().step(installSnapshot(mark, 0, { session: 7, readRound: 3 }));

    expect(server.last.pieces).toMatchObject([{ mark, offset: 0 }]);
    expect(answerOf(server)).toMatchObject([
      {
        type: 'InstallSnapshotResponse',
        lastIncludedIndex: 4,
        offset: 10,
        installed: false,
        session: 7,
        readRound: 3,
      },
    ]);
  });

  test(
    'the last piece completes it, and is answered when the snapshot is durable (§7, Figure 13)',
    safety,
    () => {
      const server = received(empty());

      expect(server.last.orders).toEqual(['savePiece', 'saveSnapshot']);
      expect(server.server.snapshot).toBeNull();
      expect(server.server.lastApplied).toBe(0);
    },
  );

  test('a single piece can begin and complete a snapshot (Figure 13)', () => {
    const small = snapshotMark(4, 1, 0);

    expect(empty().step(installSnapshot(small, 0)).last.orders).toEqual(['savePiece', 'saveSnapshot']);
  });

  test.each([
    ['comes too early', 20, 10],
    ['came already', 0, 10],
  ])(
    'a piece that %s is not stored, and the response names the expected one (Figure 13)',
    safety,
    (_what, offset, expected) => {
      const server = empty().step(installSnapshot(mark, 0)).step(installSnapshot(mark, offset));

      expect(server.last.orders).toEqual(['send']);
      expect(answerOf(server)).toMatchObject([{ offset: expected, installed: false }]);
    },
  );

  test('a server that has restarted asks for the first piece (Figure 13)', () => {
    const server = empty().step(installSnapshot(mark, 10));

    expect(server.last.pieces).toEqual([]);
    expect(answerOf(server)).toMatchObject([{ offset: 0 }]);
  });

  test('the first piece of another snapshot replaces an incomplete one (Figure 13)', () => {
    const newer = snapshotMark(6, 1);
    const server = empty().step(installSnapshot(mark, 0)).step(installSnapshot(newer, 0));

    expect(server.server.incomingSnapshot).toMatchObject({ mark: newer, offset: 10 });
    expect(answerOf(server)).toMatchObject([{ lastIncludedIndex: 6, offset: 10 }]);
  });

  test.each([
    ['index', snapshotMark(5, 1)],
    ['term', { ...mark, lastIncludedTerm: snapshotMark(4, 2).lastIncludedTerm }],
    ['length', snapshotMark(4, 1, 26)],
  ])('a later piece of a snapshot with another %s is never mixed in (Figure 13)', safety, (_what, other) => {
    const server = empty()
      .step(installSnapshot(mark, 0))
      .step(installSnapshot(other, 10, { term: 2 }));

    expect(server.last.pieces).toEqual([]);
    expect(answerOf(server)).toMatchObject([{ offset: 0 }]);
  });

  test(
    'the pieces of two leaders are never mixed, because their bytes may differ (Figure 13)',
    safety,
    () => {
      const next = { term: 2, from: 'n3', leaderId: 'n3' };
      const server = empty()
        .step(installSnapshot(mark, 0))
        .step(installSnapshot(mark, 10, next));

      expect(server.last.pieces).toEqual([]);
      expect(answerOf(server, 'n3')).toMatchObject([{ offset: 0 }]);
      expect(server.step(installSnapshot(mark, 0, next)).last.pieces).toMatchObject([{ offset: 0 }]);
    },
  );

  test('a transfer resumes with the same leader, also in a later term and session (Figure 13)', () => {
    const later = { term: 2, session: 9 };
    const server = empty()
      .step(installSnapshot(mark, 0))
      .step(installSnapshot(mark, 0, later));

    expect(answerOf(server)).toMatchObject([{ offset: 10 }]);
    expect(server.step(installSnapshot(mark, 10, later)).last.pieces).toMatchObject([{ offset: 10 }]);
  });

  test('a complete snapshot is not started again while it is being written (Figure 13)', safety, () => {
    const server = received(empty()).step(installSnapshot(mark, 0));

    expect(server.last.orders).toEqual(['send']);
    expect(answerOf(server)).toMatchObject([{ offset: 25, installed: false }]);
  });

  test('a snapshot that could not be written is started again (§7)', () => {
    const server = received(empty());

    expect(server.step(snapshotFailed(3)).server.incomingSnapshot).not.toBeNull();
    server.step(snapshotFailed(4)).step(installSnapshot(mark, 20));

    expect(answerOf(server)).toMatchObject([{ offset: 0 }]);
    expect(server.step(installSnapshot(mark, 0)).last.pieces).toHaveLength(1);
  });

  test('every piece restarts the election timer (§5.2)', safety, () => {
    for (const offset of [0, 20]) {
      const server = empty().step(installSnapshot(mark, offset));

      expect(server.last.started).toContain('electionTimeout');
      expect(server.server).toMatchObject({ role: 'follower.hearing', leaderId: 'n2' });
    }
  });

  test('a snapshot is not needed if its entries are already committed here (§7)', () => {
    const server = follower({ term: 1, log: [1, 1, 1, 1] }).step(
      appendEntries({ prevLogIndex: 4, prevLogTerm: 1, leaderCommit: 4 }),
    );

    server.step(installSnapshot(mark, 0, { session: 5 }));

    expect(server.last.pieces).toEqual([]);
    expect(server.last.sent).toMatchObject([
      { to: 'n2', ahead: false, message: { lastIncludedIndex: 4, installed: true, session: 5 } },
    ]);
  });
});

/** A follower that has committed everything that the snapshot covers. */
function holding(heard: { from?: string; term?: number }): ServerUnderTest {
  const server = follower({ term: heard.term ?? 1, snapshot: mark });
  return server.step(appendEntries({ ...heard, prevLogIndex: 4, prevLogTerm: 1 }));
}

describe('the sender of a piece', () => {
  test('learns the newer term if it is the leader of an older one (§5.1, Figure 13)', () => {
    const server = follower({ term: 3 }).step(
      installSnapshot(mark, 0, { term: 2, session: 4, readRound: 2 }),
    );

    expect(server.last.orders).toEqual(['send']);
    expect(answerOf(server)).toMatchObject([
      { term: 3, lastIncludedIndex: 0, offset: 0, installed: false, session: 0, readRound: 0 },
    ]);
  });

  test('with a newer term is followed first, and then its piece is stored (§5.1)', () => {
    const server = empty().step(installSnapshot(mark, 0, { term: 2 }));

    expect(server.last.orders).toEqual(['saveTermAndVote', 'savePiece', 'send']);
    expect(server.server.currentTerm).toBe(2);
  });

  test.each([
    ['candidate', () => candidate({ term: 2 })],
    ['pre-candidate', () => preCandidate({ term: 2 })],
  ])('is followed by a %s of its term, which stores the piece (§5.2)', (_role, make) => {
    const server = make().step(installSnapshot(mark, 0, { term: 2 }));

    expect(server.server.role).toBe('follower.hearing');
    expect(server.last.pieces).toHaveLength(1);
  });

  test.each([
    ['follower', () => empty().step(appendEntries({ from: 'n3' }))],
    ['follower that has all of it', () => holding({ from: 'n3' })],
    ['leader', () => leader({ term: 1 })],
  ])('makes a %s halt if it is a second leader in this term (§5.2)', (_role, make) => {
    const server = make().step(installSnapshot(mark, 0));
    const { halted, orders } = server.last;

    server.step(installSnapshot(mark, 0, { term: 2 })).step({ type: 'ElectionRequested' });

    expect([halted, orders]).toEqual(['TwoLeadersInOneTerm', ['halt']]);
    expect(server.server).toMatchObject({ role: 'halted', currentTerm: 1 });
    expect(server.last.orders).toEqual([]);
  });

  test.each([
    ['pre-candidate', 'preCandidate', () => preCandidate({ term: 3 })],
    ['candidate', 'candidate.nominee', () => candidate({ term: 3 })],
    ['leader', 'leader.supported.heartbeat', () => leader({ term: 3 })],
    ['follower that hears no leader', 'follower.silent', () => follower({ term: 3 })],
    ['follower that hears its leader', 'follower.hearing', () => holding({ term: 3 })],
  ])('with an older term does not change the role of a %s (§5.1)', (_role, role, make) => {
    const server = make();
    const { leaderId } = server.server;

    server.step(installSnapshot(mark, 0, { from: 'n3', term: 2 }));

    expect(server.server).toMatchObject({ role, currentTerm: 3, leaderId });
    expect(server.last.sent).toMatchObject([{ to: 'n3', message: { term: 3, installed: false } }]);
    expect([...server.last.started, ...server.last.cancelled]).toEqual([]);
  });

  test.each([
    ['candidate', () => candidate({ term: 2 })],
    ['pre-candidate', () => preCandidate({ term: 2 })],
  ])('ends the election of a %s in its term (§5.2)', (_role, make) => {
    const server = make().step(installSnapshot(mark, 0, { term: 2 }));

    expect(server.last.orders).toEqual(['savePiece', 'send']);
    expect(server.server).toMatchObject({ role: 'follower.hearing', leaderId: 'n2', currentTerm: 2 });
  });
});

describe('a follower that has committed everything that the snapshot covers', () => {
  const knowing = (term = 1) => follower({ term, snapshot: mark });

  test('reports this, and follows the sender (§5.2, §7)', () => {
    const server = knowing().step(installSnapshot(mark, 0, { session: 5, readRound: 2 }));

    const place = { term: 1, lastIncludedIndex: 4, offset: 25 };
    const answer = { type: 'InstallSnapshotResponse', from: 'n1', ...place, installed: true };
    expect(server.last.sent).toEqual([
      { to: 'n2', ahead: false, message: { ...answer, session: 5, readRound: 2 } },
    ]);
    expect(server.server).toMatchObject({ role: 'follower.hearing', leaderId: 'n2' });
  });

  test('restarts its timers, because it heard its leader (§5.2)', safety, () => {
    const server = knowing().step(installSnapshot(mark, 0)).step(installSnapshot(mark, 0));

    expect(server.server.role).toBe('follower.hearing');
    expect(server.last.started).toEqual(['electionTimeout', 'minimumElectionTimeout']);
  });

  test('does not report this to a leader of an older term, and does not follow it (§5.1)', () => {
    const server = knowing(3).step(installSnapshot(mark, 0, { term: 2 }));

    expect(answerOf(server)).toMatchObject([{ term: 3, lastIncludedIndex: 0, installed: false }]);
    expect(server.server).toMatchObject({ role: 'follower.silent', leaderId: null });
  });

  test('adopts a newer term before it reports this (§5.1)', () => {
    const server = knowing().step(installSnapshot(mark, 0, { term: 2 }));

    expect(server.last.orders).toEqual(['saveTermAndVote', 'send']);
    expect(answerOf(server)).toMatchObject([{ term: 2, installed: true }]);
    expect(server.server).toMatchObject({ role: 'follower.hearing', leaderId: 'n2', currentTerm: 2 });
  });
});
