import { describe, expect, test } from 'vitest';
import type { LeaseWish } from '../../../spec/messages.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, appendEntries, preVote } from './events.ts';
import { members } from './members.ts';
import { safety } from './safety-tag.ts';
import { follower, type Given, leader, preCandidate } from './server-fixture.ts';
import { asks, sending } from './snapshot-sender.ts';

const leaseLimits = { minimumElectionTimeoutMs: 100, clockDrift: 0 };
const gone = (peer = 'n2', uptimeMs = 100) => ({ type: 'PeerGone', peer: peer as NodeId, uptimeMs }) as const;

/** A follower that has got a heartbeat of n2 with each of these wishes. */
function told(wishes: readonly LeaseWish[], given: Given = {}) {
  const following = follower({ term: 1, leaseLimits, ...given });
  for (const leaseWish of wishes) following.step(appendEntries({ leaseWish }));
  return following;
}

describe('a follower whose leader seems to have died (§5.6)', () => {
  test('asks for pre-votes at once, and keeps its term (thesis §9.6)', () => {
    const asking = told(['no']).step(gone());

    expect(asking.server).toMatchObject({ role: 'preCandidate', currentTerm: 1 });
    expect(asking.last.to('n3')).toMatchObject([{ type: 'PreVoteRequest', term: 2 }]);
  });

  test('follows it again with its next heartbeat', () => {
    const following = told(['no']).step(gone());

    following.step(appendEntries({ leaseWish: 'no' }));

    expect(following.server).toMatchObject({ role: 'follower.hearing', currentTerm: 1, leaderId: 'n2' });
  });

  test.each<[string, readonly LeaseWish[]]>([
    ['has asked for a lease', ['yes']],
    ['has asked for one, and an earlier message arrives late', ['yes', 'no']],
    ['cannot say whether it wants one', ['unknown']],
  ])('keeps its promise if the leader %s (thesis §6.4.1)', safety, (_when, wishes) => {
    expect(told(wishes).step(gone()).server.role).toBe('follower.hearing');
  });

  test('keeps a promise that it may have given before its restart (thesis §6.4.1)', safety, () => {
    expect(told(['no']).step(gone('n2', 99)).server.role).toBe('follower.hearing');
  });

  test('owes the next leader nothing for the lease of the last one (thesis §6.4.1)', safety, () => {
    const following = told(['yes']).step(appendEntries({ from: 'n3', term: 2, leaseWish: 'no' }));

    expect(following.step(gone('n3')).server.role).toBe('preCandidate');
  });

  test('only supports others if it cannot lead', () => {
    const full = told(['no']).step({ type: 'DiskFilled' }).step(gone());
    const learner = told(['no'], { configuration: members('n2 n3 + n1') }).step(gone());

    full.step(preVote({ from: 'n3', term: 2 }));

    expect(full.last.to('n3')).toMatchObject([{ type: 'PreVoteResponse', voteGranted: true }]);
    expect([full.server.role, learner.server.role]).toEqual(['follower.silent', 'follower.silent']);
  });
});

test('a hint about another follower changes nothing (§5.6)', () => {
  expect(told(['no']).step(gone('n3')).server.role).toBe('follower.hearing');
});

test(
  'a leader wants a lease from its first timed read to the end of its term (thesis §6.4.1)',
  safety,
  () => {
    const leading = leader({ term: 2, leaseLimits }).saved();
    leading.step(accepted({ term: 2, matchIndex: 1 }));
    const wishIn = () => leading.timeout('heartbeatInterval').last.to('n2');
    const before = wishIn();

    const round = leading.step({ type: 'ClientRead', token: 1, count: 1, atMs: 5 }).last.to('n2');

    expect([before, round, wishIn()]).toMatchObject([
      [{ leaseWish: 'no' }],
      [{ leaseWish: 'yes' }],
      [{ leaseWish: 'yes' }],
    ]);
  },
);

test('the chunks of a snapshot also say that their leader wants a lease (thesis §6.4.1)', safety, () => {
  const leading = sending({ leaseLimits }).step({ type: 'ClientRead', token: 1, count: 1, atMs: 5 });

  leading.step(asks(10));

  expect(leading.last.to('n3')).toMatchObject([{ type: 'InstallSnapshotRequest', leaseWish: 'yes' }]);
});

describe('a pre-candidate that gets a request for a pre-vote (thesis §9.6)', () => {
  test.each([
    ['n1', 'follower.silent'],
    ['n3', 'preCandidate'],
  ])('yields only to a lower id: %s', (from, role) => {
    const asking = preCandidate({ id: 'n2', term: 1 }).step(preVote({ from, term: 2 }));

    expect(asking.last.to(from)).toMatchObject([{ type: 'PreVoteResponse', voteGranted: true }]);
    expect(asking.server.role).toBe(role);
  });

  test('asks again if the sender lacks entries, because the sender no longer hears a leader', () => {
    const asking = preCandidate({ id: 'n2', term: 1, log: [1] }).step(preVote({ from: 'n1', term: 2 }));

    expect(asking.last.to('n1')).toMatchObject([{ voteGranted: false }, { type: 'PreVoteRequest' }]);
  });
});
