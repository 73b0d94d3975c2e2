/** A server that admission bars from campaigning. */

import { expect, test } from 'vitest';
import type { LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import { appendEntries, requestVote } from './events.ts';
import { safety } from './safety-tag.ts';
import { candidate, follower, leader, preCandidate } from './server-fixture.ts';

const n2 = 'n2' as NodeId;
const barred = { type: 'CampaignBarred', reason: 'awaitsFounders', peers: [n2] } as const;
const allowed = { type: 'CampaignAllowed' } as const;

test.each([
  { type: 'Timeout', timer: 'electionTimeout' },
  { type: 'PeerGone', peer: n2, uptimeMs: 1000 },
  { type: 'TimeoutNowRequest', from: n2, term: 1 as Term, lastLogIndex: 0 as LogIndex, priority: 0 },
  { type: 'ElectionRequested' },
] as const)('$type starts an election only once the bar is lifted (§5.2)', safety, (trigger) => {
  const heartbeat = appendEntries({ leaseWish: 'no' });
  const server = follower({ term: 1 }).step(barred).step(heartbeat);

  const whileBarred = server.step(trigger).server.role;
  const afterwards = server.step(allowed).step(heartbeat).step(trigger).server.role;

  expect(whileBarred).toMatch(/^follower/);
  expect(afterwards).toMatch(/^(preCandidate|candidate)/);
});

test.each([preCandidate, candidate])('a bar ends a campaign (§5.2)', safety, (campaigning) => {
  expect(campaigning().step(barred).server).toMatchObject({
    role: 'follower.silent',
    campaignBar: { reason: 'awaitsFounders', peers: ['n2'] },
  });
});

test('a leader goes on, so that it can commit the id of its cluster (§5.2)', () => {
  expect(leader().step(barred).server.role).toMatch(/^leader/);
});

test('a barred server votes if admission lets the request through (§5.2)', () => {
  expect(
    follower()
      .step(barred)
      .step(requestVote({ term: 1 })).server.votedFor,
  ).toBe('n2');
});

test('when its bar is lifted, only the sole voter campaigns at once (§5.2)', () => {
  const roleAfter = (voters: string[]) => follower({ voters }).step(barred).step(allowed).server.role;

  expect([roleAfter(['n1']), roleAfter(['n1', 'n2'])]).toEqual(['candidate.volunteer', 'follower.silent']);
});
