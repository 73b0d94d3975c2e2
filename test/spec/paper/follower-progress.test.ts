import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, proposal, rejected, snapshotMark, snapshotSaved } from './events.ts';
import { leader, type ServerUnderTest } from './server-fixture.ts';
import { steady } from './settled-leader.ts';

function view({ server }: ServerUnderTest, id = 'n2') {
  const { role, nextIndex, matchIndex, inFlight, inFlightBytes } = server.followers.get(id as NodeId) ?? {};
  return {
    role,
    nextIndex,
    matchIndex,
    inFlight: inFlight?.map(({ lastIndex }) => lastIndex),
    inFlightBytes,
  };
}

/** The entries of each message to the follower. */
function entriesTo({ last }: ServerUnderTest, id = 'n2') {
  return last
    .to(id)
    .map((message) => ('entries' in message ? message.entries.map(({ index }) => Number(index)) : []));
}

const unreachable = { type: 'PeerUnreachable', peer: 'n2' as NodeId } as const;
const lost = rejected({ term: 5, prevLogIndex: 3, conflictIndex: 2 });

describe('while the leader does not know where a follower’s log matches', () => {
  test('it sends one message, and the next one after the answer (§5.3)', () => {
    const leading = leader({ term: 5, log: [1, 1, 1, 1], maxBatchEntries: 1 });

    const whileAsking = entriesTo(leading.step(proposal(1, 7)));
    leading.step(rejected({ term: 5, prevLogIndex: 4, conflictIndex: 1 }));

    expect([whileAsking, entriesTo(leading)]).toEqual([[], [[1]]]);
    expect(view(leading)).toMatchObject({ role: 'probe.paused', nextIndex: 1, inFlight: [] });
  });

  test('it resends a late message when an answer shows that it was lost (§5.3)', () => {
    const leading = leader({ term: 5 });
    const without = accepted({ term: 5, prevLogIndex: 0, matchIndex: 0 });

    const early = entriesTo(leading.step(without));
    const late = entriesTo(leading.followerTimeout('n2', 'probeRetry'));
    const beat = entriesTo(leading.timeout('heartbeatInterval'));
    leading.step(without);

    expect([early, late, beat, entriesTo(leading)]).toEqual([[], [], [[]], [[1]]]);
    expect(leading.last.started).toEqual(['probeRetry/n2']);
    expect(view(leading).role).toBe('probe.paused');
  });

  test('while an answer is late, it sends heartbeats that need no disk space (§5.2)', () => {
    const leading = leader({ term: 5, log: [1, 1, 1] }).followerTimeout('n2', 'probeRetry');

    expect(leading.timeout('heartbeatInterval').last.to('n2')).toMatchObject([
      { prevLogIndex: 0, entries: [] },
    ]);
  });

  test('a late answer still moves nextIndex, in either direction (§5.3)', () => {
    const late = () => leader({ term: 5, log: [1, 1, 1] }).followerTimeout('n2', 'probeRetry');

    const on = late().step(accepted({ term: 5, prevLogIndex: 3, matchIndex: 3 }));
    const back = late().step(rejected({ term: 5, prevLogIndex: 3, conflictIndex: 2 }));

    expect(view(on)).toMatchObject({ role: 'replicate.free', matchIndex: 3 });
    expect(view(back)).toMatchObject({ role: 'probe.paused', nextIndex: 2 });
  });

  test('its heartbeats carry no entries (§5.2)', () => {
    expect(entriesTo(leader({ term: 5 }).timeout('heartbeatInterval'))).toEqual([[]]);
  });

  test('a follower that accepts without progress is asked again later, not at once (§5.3)', () => {
    const refused = rejected({ term: 5, prevLogIndex: 2, conflictIndex: 2 });
    const leading = steady().step(proposal(1, 7)).step(refused);
    const nothing = accepted({ term: 5, prevLogIndex: 1, matchIndex: 1 });
    leading.followerTimeout('n2', 'probeRetry').step(nothing);
    const again = entriesTo(leading);

    leading.step(nothing);

    expect([again, leading.last.orders]).toEqual([[[2]], []]);
    expect(view(leading).role).toBe('probe.paused');
  });

  test('it continues after the entries that are known to match (§5.3)', () => {
    const leading = leader({ term: 5, log: [1, 1, 1] });

    leading.step(accepted({ term: 5, prevLogIndex: 0, matchIndex: 1 }));

    expect(entriesTo(leading)).toEqual([[2, 3, 4]]);
  });

  test('a duplicate rejection moves nextIndex once (§5.3)', () => {
    const leading = leader({ term: 5, log: [1, 1, 1] });
    const refusal = rejected({ term: 5, prevLogIndex: 3, conflictIndex: 3 });

    const first = entriesTo(leading.step(refusal));
    leading.step(refusal);

    expect(first).toEqual([[3, 4]]);
    expect(leading.last.orders).toEqual([]);
  });

  test('an answer that shows a complete log starts replication (§5.3)', () => {
    const leading = steady().step(unreachable);

    leading.step(accepted({ term: 5, prevLogIndex: 1, matchIndex: 1 }));

    expect(view(leading)).toMatchObject({ role: 'replicate.free', nextIndex: 2 });
  });

  test('an acknowledgement starts replication of all missing entries (thesis §10.2.1)', () => {
    const leading = leader({ term: 5, log: [1, 1, 1], maxBatchEntries: 2 });
    leading.step(rejected({ term: 5, prevLogIndex: 3, conflictIndex: 1 }));

    leading.step(accepted({ term: 5, prevLogIndex: 0, matchIndex: 1 }));

    expect(entriesTo(leading)).toEqual([[2, 3], [4]]);
    expect(view(leading)).toMatchObject({ role: 'replicate.free', nextIndex: 5, inFlight: [3, 4] });
  });
});

describe('while entries are pipelined', () => {
  test('the number of messages in flight reaches the limit of the window, and does not exceed it (thesis §10.2.1)', () => {
    const leading = steady({ maxInFlightMessages: 2 }).step(proposal(1, 7)).step(proposal(2, 8));

    leading.step(proposal(3, 9));

    expect(entriesTo(leading)).toEqual([]);
    expect(view(leading)).toMatchObject({ role: 'replicate.full', nextIndex: 4, inFlight: [2, 3] });
  });

  test('many new entries at once do not exceed the window (thesis §10.2.1)', () => {
    const leading = steady({ maxInFlightMessages: 2, maxBatchEntries: 1 });

    leading.step(proposal(1, 7, 8, 9));

    expect(entriesTo(leading)).toEqual([[2], [3]]);
    expect(view(leading).role).toBe('replicate.full');
  });

  test('many new entries at once are split into messages (thesis §10.2.2)', () => {
    expect(entriesTo(steady({ maxBatchBytes: 2 }).step(proposal(1, 7, 8, 9)))).toEqual([[2, 3], [4]]);
    expect(entriesTo(steady({ maxBatchEntries: 2 }).step(proposal(1, 7, 8, 9)))).toEqual([[2, 3], [4]]);
  });

  test('no message is sent without entries (§5.3)', () => {
    expect(steady().step(proposal(1)).last.sent).toEqual([]);
  });

  test('the bytes in flight are limited, but one message is always allowed (thesis §10.2.1)', () => {
    const leading = steady({ maxInFlightBytes: 2 }).step(proposal(1, 7)).step(proposal(2, 8));

    leading.step(proposal(3, 9));

    expect(view(leading)).toMatchObject({ role: 'replicate.full', inFlight: [2, 3], inFlightBytes: 2 });
    const tiny = steady({ maxInFlightBytes: 1 }).step(proposal(1, 7, 8, 9));
    expect(entriesTo(tiny)).toEqual([[2, 3, 4]]);
  });

  test('an acknowledgement frees all earlier messages, and waiting entries are sent (thesis §10.2.1)', () => {
    const leading = steady({ maxInFlightMessages: 2 }).step(proposal(1, 7)).step(proposal(2, 8));
    leading.step(proposal(3, 9));

    leading.step(accepted({ term: 5, prevLogIndex: 2, matchIndex: 3 }));

    expect(entriesTo(leading)).toEqual([[4]]);
    expect(view(leading)).toMatchObject({
      role: 'replicate.free',
      matchIndex: 3,
      inFlight: [4],
      inFlightBytes: 1,
    });
    leading.step(accepted({ term: 5, prevLogIndex: 1, matchIndex: 2 }));
    expect(view(leading)).toMatchObject({ matchIndex: 3, inFlight: [4] });
  });

  test('an answer that only confirms a round of reads frees nothing (thesis §6.4, §10.2.1)', () => {
    const leading = steady().step(proposal(1, 7)).step({ type: 'ClientRead', token: 9, count: 1 });

    leading.step(accepted({ term: 5, prevLogIndex: 1, matchIndex: 1, readRound: 1 }));

    expect(view(leading)).toMatchObject({ role: 'replicate.free', nextIndex: 3, inFlight: [2] });
    expect(leading.last.answers).toMatchObject([{ outcome: 'readable', token: 9 }]);
  });

  test('unacknowledged messages stay in flight (thesis §10.2.1)', () => {
    const leading = steady().step(proposal(1, 7)).step(proposal(2, 8)).step(proposal(3, 9));

    leading.step(accepted({ term: 5, prevLogIndex: 1, matchIndex: 2 }));

    expect(view(leading)).toMatchObject({ matchIndex: 2, inFlight: [3, 4], inFlightBytes: 2 });
  });

  test('the counters are 0 when everything is acknowledged (thesis §10.2.1)', () => {
    const leading = steady().step(proposal(1, 7)).step(proposal(2, 8));

    leading.step(accepted({ term: 5, prevLogIndex: 3, matchIndex: 3 }));

    expect(view(leading)).toMatchObject({ inFlight: [], inFlightBytes: 0 });
  });

  test('every acknowledgement restarts the timer (§5.3)', () => {
    const leading = steady().step(accepted({ term: 5, prevLogIndex: 1, matchIndex: 1 }));

    expect(leading.last.started).toEqual(['probeRetry/n2']);
  });

  test('a silent follower gets no more entries until it answers (§5.3)', () => {
    const leading = steady().step(proposal(1, 7)).step(proposal(2, 8));

    const { orders, started } = leading.followerTimeout('n2', 'probeRetry').last;
    const more = entriesTo(leading.step(proposal(3, 9)));

    expect([orders, started, more]).toEqual([[], [], []]);
    expect(view(leading)).toMatchObject({ role: 'replicate.late', nextIndex: 4, inFlight: [2, 3] });
    expect(entriesTo(leading.step(accepted({ term: 5, prevLogIndex: 1, matchIndex: 2 })))).toEqual([[4]]);
  });

  test('a follower with a full disk gets heartbeats that need no write, and later more entries (§5.2)', () => {
    const leading = steady().step(proposal(1, 7)).followerTimeout('n2', 'probeRetry');

    const beat = leading.timeout('heartbeatInterval').last.to('n2');
    leading.step(proposal(2, 8)).step(accepted({ term: 5, prevLogIndex: 0, matchIndex: 0 }));

    expect(beat).toMatchObject([{ prevLogIndex: 0, entries: [] }]);
    expect(entriesTo(leading)).toEqual([[3]]);
    expect(view(leading)).toMatchObject({ role: 'replicate.free', matchIndex: 1, inFlight: [2, 3] });
  });

  test('after a rejection, the leader sends one message again from where the logs may match (§5.3)', () => {
    const leading = steady().step(proposal(1, 7)).step(proposal(2, 8)).step(lost);

    expect(entriesTo(leading)).toEqual([[2, 3]]);
    expect(view(leading)).toMatchObject({
      role: 'probe.paused',
      nextIndex: 2,
      inFlight: [],
      inFlightBytes: 0,
    });
    expect(leading.step(lost).last.orders).toEqual([]);
  });

  test('after a lost connection, earlier acknowledgements no longer count (§5.3)', () => {
    const leading = steady().step(proposal(1, 7));
    const before = accepted({ term: 5, prevLogIndex: 1, matchIndex: 2, session: leading.sessionWith('n2') });

    leading.step(unreachable);
    const anew = view(leading);
    leading.step(before);

    expect(anew).toEqual({ role: 'probe.free', nextIndex: 3, matchIndex: 0, inFlight: [], inFlightBytes: 0 });
    expect(view(leading)).toEqual(anew);
    leading.step(rejected({ term: 5, prevLogIndex: 2, conflictIndex: 1 }));
    expect(entriesTo(leading)).toEqual([[1, 2]]);
  });

  test('a follower that needs removed entries after a full window gets the snapshot (§7)', () => {
    const leading = steady({ maxInFlightMessages: 1 }).step(proposal(1, 7)).step(proposal(2, 8));
    leading.saved().step(accepted({ from: 'n3', term: 5, prevLogIndex: 1, matchIndex: 3 }));
    leading.step({ type: 'CompactionRequested' });

    leading.step(snapshotSaved(snapshotMark(3, 5)));

    expect(view(leading)).toMatchObject({ role: 'snapshot.taking.waiting', inFlight: [], inFlightBytes: 0 });
    expect(leading.last.to('n2')).toMatchObject([{ type: 'InstallSnapshotRequest' }]);
    expect(leading.last.to('n3')).toEqual([]);
  });
});

test('events and timers of an unknown follower are ignored (§5.3)', () => {
  const leading = steady();

  for (const peer of ['n1', 'n9'] as NodeId[]) leading.step({ type: 'PeerUnreachable', peer });
  leading.followerTimeout('n9', 'probeRetry');

  expect(leading.last.orders).toEqual([]);
  expect(view(leading).role).toBe('replicate.free');
});
