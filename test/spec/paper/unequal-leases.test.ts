/** Leases among servers with different election timeouts or read modes, as in a rolling deploy. */

import { describe, expect, test } from 'vitest';
import { leadershipEndMs } from '../../../spec/rules/leadership.ts';
import { startDelayMs } from '../../../spec/rules/leases.ts';
import type { LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import { accepted, appendEntries, requestVote } from './events.ts';
import { members } from './members.ts';
import { safety } from './safety-tag.ts';
import { follower, type Given, leader, type ServerUnderTest } from './server-fixture.ts';

/** A lease lasts for 80 of these 120 ms: the leader's clock may be slow, the others' fast. */
const binding = { minimumElectionTimeoutMs: 120, clockDrift: 0.2 };
const yielding = { ...binding, yieldsToOperator: true };

const renewal = (atMs: number) => ({ type: 'HeartbeatRequested', atMs }) as const;
const promise = (readRound: number, promiseMs: number, from = 'n2', promiseYields = false) => ({
  ...accepted({ from, term: 2, matchIndex: 2, readRound }),
  promiseMs,
  promiseYields,
});

/** A leader in term 2 that has committed its noop. */
const leading = (given: Given = {}) =>
  leader({ leaseLimits: binding, term: 2, log: [1], ...given })
    .saved()
    .step(accepted({ term: 2, matchIndex: 2 }));

/** When the lease ends whose round began at 1000 ms. */
const endOf = ({ server }: ServerUnderTest) =>
  leadershipEndMs(server, { term: server.currentTerm, round: server.readRound, beganMs: 1000 });

function readsByLease(leads: ServerUnderTest, atMs: number): boolean {
  const { readRound } = leads.server;
  return leads.step({ type: 'ClientRead', token: 1, count: 1, atMs }).server.readRound === readRound;
}

describe('with different election timeouts (thesis §6.4.1)', () => {
  test('a follower tells the leader for how long, and how firmly, it promises', safety, () => {
    const following = follower({ leaseLimits: yielding, term: 2 }).step(appendEntries({ term: 2 }));

    expect(following.last.to('n2')).toMatchObject([{ promiseMs: 120, promiseYields: true }]);
  });

  test.each([
    ['a shorter promise', 60, 1040],
    ["the leader's own timeout, if the promise is longer", 600, 1080],
    ["the leader's own timeout, if the promise is unknown", 0, 1080],
  ])('a lease lasts for %s', safety, (_, promiseMs, endMs) => {
    expect(endOf(leading().step(renewal(1000)).step(promise(1, promiseMs)))).toBe(endMs);
  });

  test('a shorter promise limits lease reads too', safety, () => {
    const leads = leading().step(renewal(1000)).step(promise(1, 60));

    expect([readsByLease(leads, 1039), readsByLease(leads, 1040)]).toEqual([true, false]);
  });

  test("a learner's promise limits no lease", () => {
    const leads = leading({ configuration: members('n1 n2 n3 + n4') }).step(renewal(1000));

    leads.step(promise(1, 120)).step(promise(1, 60, 'n4', true));

    expect([endOf(leads), readsByLease(leads, 1079)]).toEqual([1080, true]);
  });

  test('a late response does not lengthen the lease, but a new round does', safety, () => {
    const leads = leading().step(renewal(900)).step(renewal(950));

    leads.step(promise(2, 60)).step(promise(1, 120));

    expect(endOf(leads)).toBe(1040);
    expect(endOf(leads.step(renewal(1000)).step(promise(3, 120)))).toBe(1080);
  });
});

describe('with different read modes (thesis §6.4.1)', () => {
  const forced = (isByOperator: boolean) => ({
    ...requestVote({ from: 'n3', term: 3, lastLogIndex: 9, lastLogTerm: 2 }),
    mayDisruptLeader: true,
    isByOperator,
  });
  const hearing = (given: Given) => follower({ term: 2, ...given }).step(appendEntries({ term: 2 }));

  test('a leader asks a majority for each read while a voter yields to operators', safety, () => {
    const leads = leading().step(renewal(1000)).step(promise(1, 120));

    leads.step(promise(1, 120, 'n3', true));

    expect(readsByLease(leads, 1001)).toBe(false);
  });

  test.each([
    ['with lease reads refuses an operator', binding, true, null],
    ['with lease reads obeys the leader', binding, false, 'n3'],
    ['without lease reads obeys an operator', yielding, true, 'n3'],
  ])('a follower %s', safety, (_, leaseLimits, isByOperator, votedFor) => {
    expect(hearing({ leaseLimits }).step(forced(isByOperator)).server.votedFor).toBe(votedFor);
  });

  test('a candidate says whether an operator or the leader has asked for its election', safety, () => {
    const ids = { from: 'n2' as NodeId, term: 2 as Term, lastLogIndex: 0 as LogIndex };
    const nominated = hearing({ leaseLimits: yielding }).step({
      type: 'TimeoutNowRequest',
      ...ids,
      priority: 0,
    });
    expect(nominated.last.to('n3')).toMatchObject([{ mayDisruptLeader: true, isByOperator: false }]);

    nominated.step({ type: 'ElectionRequested' });

    expect(nominated.last.to('n3')).toMatchObject([{ mayDisruptLeader: true, isByOperator: true }]);
  });
});

test.each([
  ['not at all with the same settings', binding, binding, 0],
  ['not at all with a longer timeout', binding, { ...binding, minimumElectionTimeoutMs: 500 }, 0],
  ['for the difference with a shorter timeout', binding, { ...binding, minimumElectionTimeoutMs: 20 }, 100],
  ['for its whole promise if it begins to yield to operators', binding, yielding, 120],
  ['not at all if it stops yielding', yielding, binding, 0],
])('a server that restarts waits %s (thesis §6.4.1)', safety, (_, last, next, delayMs) => {
  expect(startDelayMs(last, next)).toBe(delayMs);
});
