import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, rejected, snapshotMark, snapshotSaved } from './events.ts';
import { safety } from './safety-tag.ts';
import { asks, hears, pieces, role, sending } from './snapshot-sender.ts';

describe('while a follower receives a snapshot', () => {
  test('it hears the leader at every heartbeat, with a request that always matches (§5.2)', () => {
    const leading = sending().timeout('heartbeatInterval');

    expect(leading.last.to('n3')).toMatchObject([
      { type: 'AppendEntriesRequest', prevLogIndex: 0, prevLogTerm: 0, entries: [] },
    ]);
    expect(leading.last.sent.every(({ ahead }) => ahead)).toBe(true);
  });

  test('a late piece is sent again when an answer shows that it was lost (§7)', () => {
    const leading = sending().step(asks(10));

    const early = pieces(leading.timeout('heartbeatInterval').step(hears));
    const late = pieces(leading.followerTimeout('n3', 'probeRetry'));
    const again = pieces(leading.step(hears));
    const atOnce = pieces(leading.step(hears));

    expect([early, late, again, atOnce]).toEqual([[], [], [[10, 10, false]], []]);
  });

  test('a follower that was silent for long gets a piece no sooner than others (§7)', () => {
    const leading = sending().step(asks(10)).followerTimeout('n3', 'snapshotPatience');

    const atOnce = pieces(leading.step(hears));

    expect([atOnce, role(leading)]).toEqual([[], 'snapshot.paused.waiting']);
  });

  test('a follower that was silent for long gets one piece at a time (§7)', () => {
    const leading = sending().step(asks(10)).followerTimeout('n3', 'snapshotPatience');
    leading.followerTimeout('n3', 'probeRetry');

    const next = pieces(leading.step(hears));
    const atOnce = pieces(leading.step(hears));

    expect([next, atOnce]).toEqual([[[10, 10, false]], []]);
  });

  test.each([
    ['taken', () => sending()],
    ['asked for again', () => sending().step(asks(20)).step(asks(0))],
  ])(
    'while it is %s, a late piece is sent again only when an answer shows that it was lost (§7)',
    (_what, at) => {
      const late = () => at().followerTimeout('n3', 'probeRetry');

      const refused = late().step(rejected({ from: 'n3', term: 2, prevLogIndex: 3, conflictIndex: 1 }));
      const whole = late().step(accepted({ from: 'n3', term: 2, prevLogIndex: 3, matchIndex: 4 }));

      expect([pieces(refused), pieces(whole)]).toEqual([[], []]);
      expect(role(whole)).toBe('replicate.free');
    },
  );

  test('after a lost connection, the leader asks again how far it is (§7)', () => {
    const leading = sending().step(asks(10));

    leading.step({ type: 'PeerUnreachable', peer: 'n3' as NodeId });
    const { started, cancelled } = leading.last;
    const again = leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 4, conflictIndex: 1 }));

    expect([started, cancelled]).toEqual([[], ['probeRetry/n3', 'snapshotPatience/n3']]);
    expect(pieces(again)).toEqual([[0, 10, false]]);
    expect(pieces(leading.step(asks(20)))).toEqual([[20, 5, true]]);
  });

  test('an answer restarts both timers, for the piece and for the snapshot (§7)', () => {
    const leading = sending().step(asks(10));

    expect(leading.last.started).toEqual(['snapshotPatience/n3', 'probeRetry/n3']);
  });

  test(
    'every answer counts for check quorum, and confirms its round of reads (thesis §6.2, §6.4)',
    safety,
    () => {
      const leading = sending()
        .timeout('minimumElectionTimeout')
        .step({ type: 'ClientRead', token: 9, count: 1 });

      leading.step(asks(10, { readRound: 1 }));
      const read = leading.last.answers;
      leading.timeout('minimumElectionTimeout');

      expect(read).toMatchObject([{ outcome: 'readable', token: 9, count: 1 }]);
      expect(leading.server.role).toBe('leader.supported.heartbeat');
    },
  );

  test('an answer without progress also counts for check quorum (thesis §6.2)', () => {
    const leading = sending()
      .timeout('minimumElectionTimeout')
      .step(asks(0))
      .timeout('minimumElectionTimeout');

    expect(leading.server.role).toBe('leader.supported.heartbeat');
  });

  test('a newer snapshot of the leader is sent at once, from its first byte (Figure 13)', () => {
    const leading = sending().step(asks(10)).step({ type: 'CompactionRequested' });

    leading.step(snapshotSaved(snapshotMark(4, 2, 30)));

    expect(pieces(leading)).toEqual([[0, 10, false]]);
    expect(leading.last.to('n3')).toMatchObject([{ snapshot: { lastIncludedIndex: 4 } }]);
    expect(leading.step(asks(20)).last.orders).toEqual([]);
  });

  test('a newer term in an answer ends leadership (§5.1)', () => {
    const leading = sending().step(asks(0, { term: 3, lastIncludedIndex: 0 }));

    expect(leading.server).toMatchObject({ role: 'follower.silent', currentTerm: 3 });
  });

  test('an answer of an older term is ignored (§5.1)', () => {
    const leading = sending().step(asks(10, { term: 1 }));

    expect(leading.last.orders).toEqual([]);
  });

  test('a follower that accepts entries after all needs no more pieces (§5.3, §7)', () => {
    const leading = sending().step(accepted({ from: 'n3', term: 2, matchIndex: 4 }));

    expect(leading.step(asks(10)).last.orders).toEqual([]);
    expect(leading.server.followers.get('n3' as NodeId)).toMatchObject({ snapshotIndex: 0, matchIndex: 4 });
  });

  test('a follower that has the entry before the log needs no more pieces (§5.3, §7)', () => {
    const leading = sending().step(accepted({ from: 'n3', term: 2, prevLogIndex: 3, matchIndex: 3 }));

    expect(leading.server.followers.get('n3' as NodeId)).toMatchObject({
      role: 'replicate.free',
      nextIndex: 5,
    });
  });

  test('a follower that accepts only earlier entries still needs the snapshot (§7)', () => {
    const leading = sending().step(accepted({ from: 'n3', term: 2, matchIndex: 1 }));

    expect(leading.server.followers.get('n3' as NodeId)).toMatchObject({ snapshotIndex: 3, matchIndex: 0 });
    expect(pieces(leading.step(asks(10)))).toEqual([[10, 10, false]]);
  });
});
