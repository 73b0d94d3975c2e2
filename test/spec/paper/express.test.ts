import { describe, expect, test } from 'vitest';
import type { PeerMessage } from '../../../spec/messages.ts';
import { EXPRESS_INCARNATIONS, travelsExpress } from '../../../spec/rules/express.ts';
import { accepted, appendEntries, preVote, proposal, rejected, requestVoteResponse } from './events.ts';
import { entriesOf, follower, leader } from './server-fixture.ts';
import { hears, mark, pieces } from './snapshot-sender.ts';

const given = { term: 2, log: [1], hasExpressConnection: true };

/** Both followers have the whole log, which ends at index 2. */
function idleLeader() {
  const leading = leader(given).saved();
  for (const from of ['n2', 'n3']) leading.step(accepted({ from, term: 2, matchIndex: 2 }));
  return leading;
}

describe('a leader with an express connection (§5.6)', () => {
  test('sends an idle follower one heartbeat, which carries the commit index', () => {
    const leading = idleLeader().timeout('heartbeatInterval');

    expect(leading.last.to('n2')).toMatchObject([{ isExpress: true, prevLogIndex: 2, leaderCommit: 2 }]);
  });

  test('sends one heartbeat past the entries in flight, and one behind them that finds a loss', () => {
    const leading = idleLeader().step(proposal(1, 7)).timeout('heartbeatInterval');

    expect(leading.last.to('n2')).toMatchObject([
      { isExpress: true, prevLogIndex: 2, entries: [] },
      { isExpress: false, prevLogIndex: 3, entries: [] },
    ]);
  });

  test('confirms a read without the entries in flight (thesis §6.4)', () => {
    const leading = idleLeader().step(proposal(1, 7)).step({ type: 'ClientRead', token: 9, count: 1 });
    const asked = leading.last.to('n2');

    leading.step(accepted({ term: 2, matchIndex: 2, readRound: 1, isExpress: true }));

    expect(asked).toMatchObject([{ isExpress: true, readRound: 1 }]);
    expect(leading.last.answers).toMatchObject([{ outcome: 'readable', token: 9 }]);
  });

  test('renews its lease by express (thesis §6.4.1)', () => {
    const leading = leader({ ...given, leaseLimits: { minimumElectionTimeoutMs: 100, clockDrift: 0 } });

    leading.step({ type: 'HeartbeatRequested', atMs: 5 });

    expect(leading.last.to('n2')[0]).toMatchObject({ isExpress: true, readRound: 1, leaseWish: 'yes' });
  });

  test('announces commits behind the entries, without putting off the next express heartbeat', () => {
    const leading = idleLeader().step(proposal(1, 7)).step({ type: 'HeartbeatRequested' });

    expect(leading.last.to('n2')).toMatchObject([{ isExpress: false, prevLogIndex: 3 }]);
    expect(leading.last.started).toEqual([]);
  });

  test('does not conclude from an express response that a probe was lost', () => {
    const leading = leader(given).followerTimeout('n2', 'probeRetry');

    const afterExpress = leading.step(accepted({ term: 2, isExpress: true })).last.to('n2');
    const afterOrdinary = leading.step(accepted({ term: 2 })).last.to('n2');

    expect([afterExpress.length, afterOrdinary.length]).toEqual([0, 1]);
  });

  test.each(['probeRetry', 'snapshotPatience'] as const)(
    'nor that a chunk was lost, after %s (§7)',
    (timer) => {
      const leading = leader({ ...given, log: [], snapshot: mark });
      leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 3, conflictIndex: 1 }));
      leading.followerTimeout('n3', timer).followerTimeout('n3', 'probeRetry');

      expect(pieces(leading.step({ ...hears, isExpress: true }))).toEqual([]);
      expect(pieces(leading.step(hears))).toEqual([[0, 10, false]]);
    },
  );
});

test('the response to an express heartbeat is express, and claims no entry in flight (§5.6)', () => {
  const following = follower({ term: 1, log: [1] });
  following.step(appendEntries({ prevLogIndex: 1, prevLogTerm: 1, entries: entriesOf([1], 1) }));

  following.step(appendEntries({ prevLogIndex: 1, prevLogTerm: 1, isExpress: true }));

  expect(following.last.to('n2')).toMatchObject([{ success: true, matchIndex: 1, isExpress: true }]);
});

test('votes and requests for a read index travel express, and entries and commands do not (§5.6)', () => {
  const forwarded = (kind: string) => ({ type: 'ForwardRequest', kind }) as PeerMessage;
  const express = [preVote({}), requestVoteResponse({}), forwarded('readIndex'), forwarded('ping')];
  const inOrder = [appendEntries({}), accepted({}), forwarded('command')];

  expect(express.filter(travelsExpress)).toEqual(express);
  expect(inOrder.filter(travelsExpress)).toEqual([]);
});

test('a command travels express in an incarnation of its own, so that it overtakes none of that (§5.6)', () => {
  const command = (incarnation: number) => ({ type: 'ForwardRequest', kind: 'command', incarnation });

  expect(travelsExpress(command(EXPRESS_INCARNATIONS - 1) as PeerMessage)).toBe(false);
  expect(travelsExpress(command(EXPRESS_INCARNATIONS) as PeerMessage)).toBe(true);
});

test.each([
  ['done', 0, true],
  ['done', 64, true],
  ['done', 65, false],
  ['notLeader', 0, true],
  ['queueFull', 0, true],
])('a response "%s" with %i bytes travels express: %s (§5.6)', (outcome, bytes, isExpress) => {
  const response = { type: 'ForwardResponse', outcome, payload: new Uint8Array(bytes) } as PeerMessage;

  expect(travelsExpress(response)).toBe(isExpress);
});
