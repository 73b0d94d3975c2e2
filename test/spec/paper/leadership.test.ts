/** How long a leader can be sure that it leads, and which requests for an election respect that. */

import { describe, expect, test } from 'vitest';
import { leadershipEndMs, roundIsConfirmed } from '../../../spec/rules/leadership.ts';
import type { LeaseRound } from '../../../spec/state.ts';
import { accepted, appendEntries, reconfiguration, transferTo } from './events.ts';
import { safety } from './safety-tag.ts';
import {
  candidate,
  follower,
  type Given,
  leader,
  preCandidate,
  type ServerUnderTest,
} from './server-fixture.ts';

/** A lease lasts for 80 of these 120 ms: the leader's clock may be slow, the others' fast. */
const leaseLimits = { minimumElectionTimeoutMs: 120, clockDrift: 0.2 };

/** A leader in term 2 that has committed its noop. */
function leading(given: Given = {}): ServerUnderTest {
  return leader({ leaseLimits, term: 2, log: [1], ...given })
    .saved()
    .step(accepted({ term: 2, matchIndex: 2 }));
}

const renewal = (atMs: number) => ({ type: 'HeartbeatRequested', atMs }) as const;
const answered = (readRound: number) => accepted({ term: 2, matchIndex: 2, readRound });

/** The round that the server has begun last, at that time. */
function roundOf({ server }: ServerUnderTest, beganMs: number): LeaseRound {
  return { term: server.currentTerm, round: server.readRound, beganMs };
}

describe('a heartbeat that renews the lease (thesis §6.4.1)', () => {
  test('begins a round in its messages, and replaces the next heartbeat', () => {
    const server = leading().step(renewal(1000));

    expect(server.last.sent).toMatchObject([{ message: { readRound: 1 } }, { message: { readRound: 1 } }]);
    expect(server.server.role).toBe('leader.supported.heartbeat');
  });

  test('does not wait for the answers to the round before, which reads may have begun', () => {
    const server = leading().step({ type: 'ClientRead', token: 1, count: 1 }).step(renewal(1000));

    expect(server.server.readRound).toBe(2);
  });

  test('begins no round without a time, or without leases', () => {
    const untimed = leading().step({ type: 'HeartbeatRequested' });
    const without = leader({ term: 2, log: [1] })
      .saved()
      .step(renewal(1000));

    expect([untimed.server.readRound, without.server.readRound]).toEqual([0, 0]);
  });

  test('also gives a lease to reads (thesis §6.4.1)', () => {
    const server = leading().step(renewal(1000)).step(answered(1));

    server.step({ type: 'ClientRead', token: 1, count: 1, atMs: 1079 });

    expect(server.last.answers).toMatchObject([{ outcome: 'readable', token: 1 }]);
  });
});

describe('a leader is sure to lead (thesis §6.4.1)', () => {
  test('when a majority has answered a round, and not before', safety, () => {
    const server = leading({ voters: ['n1', 'n2', 'n3', 'n4', 'n5'] }).step(renewal(1000));
    const round = roundOf(server, 1000);

    const afterOne = roundIsConfirmed(server.step(answered(1)).server, round);
    const afterTwo = roundIsConfirmed(server.step({ ...answered(1), from: 'n3' as never }).server, round);

    expect([afterOne, afterTwo]).toEqual([false, true]);
  });

  test(
    'from the start of that round, for at most an election timeout less the error of two clocks',
    safety,
    () => {
      const server = leading().step(renewal(1000));

      expect(leadershipEndMs(server.server, roundOf(server, 1000))).toBeLessThanOrEqual(1080);
    },
  );

  test('for all of that time', () => {
    const server = leading().step(renewal(1000));

    expect(leadershipEndMs(server.server, roundOf(server, 1000))).toBe(1080);
  });

  test('no longer when it has told another server to take over (thesis §3.10)', safety, () => {
    const server = leading().step(renewal(1000)).step(answered(1));

    server.step(transferTo('n2'));

    expect(server.last.to('n2').map(({ type }) => type)).toContain('TimeoutNowRequest');
    expect(leadershipEndMs(server.server, roundOf(server, 1000))).toBe(Number.NEGATIVE_INFINITY);
  });

  test('no longer when another server leads, nor in a later term because of an earlier round', safety, () => {
    const server = leading().step(renewal(1000));
    const round = roundOf(server, 1000);

    server.step(appendEntries({ term: 3 }));

    expect(roundIsConfirmed(server.server, round)).toBe(false);
    expect(leadershipEndMs(server.server, round)).toBe(Number.NEGATIVE_INFINITY);
    expect(leadershipEndMs(server.server, { ...round, term: server.server.currentTerm })).toBe(
      Number.NEGATIVE_INFINITY,
    );
  });

  test('also while the members change (paper §6)', () => {
    const server = leading().step(renewal(1000)).step(answered(1));
    const round = roundOf(server, 1000);

    server.step(reconfiguration(9, 'addVoter n4', 'addVoter n5', 'remove n2'));

    expect(leadershipEndMs(server.server, round)).toBe(1080);
  });
});

describe('an operator’s request for an election, if leases yield to it (thesis §6.4.1)', () => {
  const yielding = { ...leaseLimits, yieldsToOperator: true };
  const heard = appendEntries({ term: 2, from: 'n2', leaderId: 'n2' });

  test.each([
    ['a follower of a working leader', () => follower({ leaseLimits: yielding, term: 2 }).step(heard)],
    ['a follower that hears no leader', () => follower({ leaseLimits: yielding })],
    ['a pre-candidate', () => preCandidate({ leaseLimits: yielding })],
    ['a candidate', () => candidate({ leaseLimits: yielding })],
  ])('makes %s run also against a leader', (_, given) => {
    const server = given().step({ type: 'ElectionRequested' });

    expect(server.server.role).toBe('candidate.nominee');
  });
});
