import { describe, expect, test } from 'vitest';
import type { AppendEntriesRequest } from '../../../spec/messages.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, proposal, rejected, snapshotMark } from './events.ts';
import { safety } from './safety-tag.ts';
import { leader, type ServerUnderTest } from './server-fixture.ts';
import { asks, hears, installed, mark, pieces, role, sending } from './snapshot-sender.ts';

describe('a leader without the entries that a follower needs', () => {
  test('sends its snapshot from the first piece on, without waiting for its own disk (§7, Figure 13)', () => {
    const leading = sending();

    expect(pieces(leading)).toEqual([[0, 10, false]]);
    expect(leading.last.sent).toMatchObject([
      {
        to: 'n3',
        ahead: true,
        message: {
          term: 2,
          leaderId: 'n1',
          snapshot: mark,
          session: leading.sessionWith('n3'),
          data: new Uint8Array(0),
        },
      },
    ]);
  });

  test('does so also if its log has only its noop (§7)', () => {
    const leading = leader({ term: 2, snapshot: mark });

    leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 3, conflictIndex: 3 }));

    expect(pieces(leading)).toEqual([[0, 10, false]]);
  });

  test('sends entries as long as its log has them, also just after the snapshot (§5.3, §7)', () => {
    const leading = leader({ term: 2, snapshot: mark, log: [1, 2] }).saved();

    leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 5, conflictIndex: 4 }));

    expect(leading.last.to('n3')).toMatchObject([
      { type: 'AppendEntriesRequest', prevLogIndex: 3, prevLogTerm: 1 },
    ]);
  });

  test('sends the next piece when the follower asks for it, and the last one may be shorter (Figure 13)', () => {
    const leading = sending();

    expect(pieces(leading.step(asks(10)))).toEqual([[10, 10, false]]);
    expect(pieces(leading.step(asks(20)))).toEqual([[20, 5, true]]);
  });

  test('sends an empty snapshot as one piece (Figure 13)', () => {
    const leading = leader({ term: 2, snapshot: snapshotMark(3, 1, 0) });

    leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 3, conflictIndex: 1 }));

    expect(pieces(leading)).toEqual([[0, 0, true]]);
  });

  test('continues where the follower asks, forwards or backwards (Figure 13)', () => {
    const leading = sending();

    expect(pieces(leading.step(asks(20)))).toEqual([[20, 5, true]]);
    const back = pieces(leading.step(asks(0)));
    expect([back, role(leading)]).toEqual([[], 'snapshot.paused.waiting']);
    expect(pieces(leading.followerTimeout('n3', 'probeRetry').step(hears))).toEqual([[0, 10, false]]);
    expect(pieces(leading.step(asks(10)))).toEqual([[10, 10, false]]);
    expect(role(leading)).toBe('snapshot.taking.waiting');
  });

  test('has one piece in flight, and sends none for a duplicate answer (Figure 13)', () => {
    const leading = sending().step(asks(10)).step(asks(10));

    expect(leading.last.orders).toEqual([]);
  });

  test('sends nothing after the last piece, while the follower writes (Figure 13)', () => {
    const leading = sending().step(asks(20)).step(asks(25));

    expect(leading.last.orders).toEqual([]);
  });

  test('ignores responses about another snapshot, or from a follower that receives none (Figure 13)', () => {
    const leading = sending();

    expect(leading.step(asks(10, { lastIncludedIndex: 2 })).last.orders).toEqual([]);
    expect(leading.step(asks(10)).step(asks(0, { lastIncludedIndex: 2 })).last.cancelled).toEqual([]);
    expect(leading.step(asks(10, { from: 'n2' })).last.orders).toEqual([]);
  });

  test('still replicates to the other followers (§5.3)', () => {
    const leading = sending().step(proposal(1, 7));

    expect(leading.last.to('n2')).toMatchObject([{ type: 'AppendEntriesRequest', prevLogIndex: 4 }]);
    expect(leading.last.to('n3')).toEqual([]);
  });
});

describe('a follower that has installed the snapshot', () => {
  test('has all entries that it covers, and gets the later ones (§7)', () => {
    const leading = sending().step(asks(10)).step(asks(20)).step(installed());

    expect(leading.progress('n3')).toEqual({ nextIndex: 5, matchIndex: 3 });
    expect(leading.last.to('n3')).toMatchObject([{ prevLogIndex: 3, entries: [{ index: 4 }] }]);
    expect(leading.server.followers.get('n3' as NodeId)).toMatchObject({
      snapshotIndex: 0,
      snapshotOffset: 0,
    });
  });

  test('counts for commits from then on (§5.3, §7)', () => {
    const leading = leader({ term: 2, snapshot: mark }).saved().step(proposal(1, 7)).saved();
    leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 3, conflictIndex: 1 }));

    leading.step(installed()).step(accepted({ from: 'n3', term: 2, prevLogIndex: 3, matchIndex: 5 }));

    expect(leading.server.commitIndex).toBe(5);
  });

  test('may have a newer one than the leader, if its entries are committed (§7)', () => {
    const leading = sending().step(installed({ lastIncludedIndex: 4 }));

    expect(leading.progress('n3')).toEqual({ nextIndex: 5, matchIndex: 4 });
    expect(leading.last.orders).toEqual([]);
  });

  test('cannot acknowledge uncommitted entries with it (§7)', () => {
    const leading = sending().step(installed({ lastIncludedIndex: 9 }));

    expect(leading.progress('n3')?.matchIndex).toBe(0);
  });

  test('gets the current one if its own is too old (§7)', () => {
    const leading = sending().step(installed({ lastIncludedIndex: 2 }));

    expect(leading.progress('n3')).toEqual({ nextIndex: 3, matchIndex: 2 });
    expect(pieces(leading)).toEqual([[0, 10, false]]);
  });

  test('keeps its matchIndex when an old response arrives (§5.3)', () => {
    const leading = sending()
      .step(installed())
      .step(accepted({ from: 'n3', term: 2, matchIndex: 4 }));

    leading.step(installed());

    expect(leading.progress('n3')).toEqual({ nextIndex: 5, matchIndex: 4 });
  });

  test(
    'is acknowledged only in its session, because an earlier one may belong to another disk (§6)',
    safety,
    () => {
      const leading = sending();

      leading.step(installed({ session: leading.sessionWith('n3') - 1 }));

      expect(leading.progress('n3')?.matchIndex).toBe(0);
      expect(leading.last.orders).toEqual([]);
    },
  );
});

describe('the window of a snapshot (thesis §10.2.1)', () => {
  const large = (given = {}) => sending({ snapshot: snapshotMark(3, 1, 200), ...given });
  const offsets = (leading: ServerUnderTest) => pieces(leading).map(([offset]) => offset);
  const stored = (offset: number) => asks(offset, { allowsWindow: true });
  /** The response to a heartbeat that is sent now. */
  const heartbeatOf = (leading: ServerUnderTest) => {
    const [request] = leading.timeout('heartbeatInterval').last.to('n3') as AppendEntriesRequest[];
    return { ...hears, pieceNumber: request?.pieceNumber ?? 0 };
  };

  test('starts with one piece, and grows by one with each response', () => {
    const leading = large();
    const first = offsets(leading);

    const later = [10, 20, 30].map((offset) => offsets(leading.step(stored(offset))));

    expect([first, ...later]).toEqual([[0], [10, 20], [30, 40], [50, 60]]);
  });

  test.each([{ maxInFlightMessages: 3 }, { maxInFlightBytes: 60 }])('ends at the limit %j', (limit) => {
    const leading = large(limit);

    expect(offsets(leading.step(stored(100)))).toEqual([100, 110, 120]);
    expect(offsets(leading.step(stored(110)))).toEqual([130]);
  });

  test('holds one piece for a follower that does not allow more', () => {
    expect(offsets(large().step(asks(100)))).toEqual([100]);
  });

  test.each(['probeRetry', 'snapshotPatience'] as const)(
    'is lost only if the follower responds to a later heartbeat, after %s',
    (timer) => {
      const leading = large();
      const earlier = heartbeatOf(leading);
      const later = heartbeatOf(leading.step(stored(10)));
      leading.followerTimeout('n3', timer).followerTimeout('n3', 'probeRetry');

      expect(offsets(leading.step(earlier))).toEqual([]);
      expect(offsets(leading.step(later))).toEqual([10]);
      expect(offsets(leading.step(stored(20)))).toEqual([20, 30, 40]);
    },
  );

  test('keeps the leader from taking a newer snapshot for as long as the follower is heard', () => {
    const leading = large().step(stored(10));

    leading.step({ ...hears, isExpress: true });

    expect(leading.last.started).toEqual(['snapshotPatience/n3']);
  });

  test('starts again with one piece if the follower has lost the others', () => {
    const leading = large().step(stored(100)).step(stored(0)).step(stored(0));

    leading.followerTimeout('n3', 'probeRetry').step(hears);

    expect(offsets(leading)).toEqual([0]);
  });
});
