/** How a follower batches lease queries, and when it repeats them. */

import { expect, it, vi } from 'vitest';
import type { NodeId, Term } from '../../../../generated/vocabulary.ts';
import { LeaderChanges } from '../../../../runtime/raft/leadership/leader-changes.ts';
import { BackendClient } from '../../../../runtime/server/api/etcd/backend-client.ts';
import type { ServedLeases } from '../../../../runtime/server/api/etcd/etcd-backend.ts';
import { leaseTimes, queryLeaseLeader } from '../../../../runtime/server/api/etcd/leases/leader-of-leases.ts';
import { LeaseRenewals } from '../../../../runtime/server/api/etcd/leases/lease-renewals.ts';
import {
  decodePeerQuery,
  encodeLeaseTimes,
  type LeaseQuery,
} from '../../../../runtime/server/api/peers/peer-queries.ts';
import { FakeNode } from './fake-node.ts';

/** Each lease has as many milliseconds left as its id says. */
const leases: ServedLeases = {
  minTtl: 1,
  renew: async (ids) => ids.map(() => 60),
  remainingMs: async (id) => Number(id),
};
const ids = Array.from({ length: 100 }, (_, at) => BigInt(at + 1));

function followerOf(answer: (query: LeaseQuery) => Promise<readonly number[] | undefined>) {
  const changes = new LeaderChanges();
  const node = Object.assign(new FakeNode(), {
    leaderId: 2n,
    leaders: () => changes,
    askLeader: async (query: Uint8Array) =>
      encodeLeaseTimes(await answer(decodePeerQuery(query) as LeaseQuery)),
  });
  const backend = new BackendClient({ node, maxRequestBytes: 0, onFailure: () => undefined });
  return {
    elect: () => changes.observe({ leaderId: 'n3' as NodeId, currentTerm: 2 as Term }),
    renew: (id: bigint) => new LeaseRenewals(backend).renew(id),
    remainingMs: async (id: bigint) => (await queryLeaseLeader(backend, { ask: 'remainingTime', id }))[0],
  };
}

it('concurrent time-to-live calls form one query', async () => {
  const answer = vi.fn((query: LeaseQuery) => leaseTimes(leases, query));
  const follower = followerOf(answer);

  const times = await Promise.all(ids.map(follower.remainingMs));

  expect(times).toEqual(ids.map(Number));
  expect(answer).toHaveBeenCalledTimes(1);
});

it('a renewal does not wait for a time-to-live query', async () => {
  const follower = followerOf((query) =>
    query.ask === 'remainingTime' ? new Promise(() => undefined) : leaseTimes(leases, query),
  );
  void follower.remainingMs(7n);

  expect(await follower.renew(7n)).toBe(60);
});

it('a renewal that has failed is repeated as soon as there is a new leader', async () => {
  const outcomes = [undefined, [60]];
  const follower = followerOf(async () => outcomes.shift());
  const ttl = follower.renew(7n);
  await new Promise(setImmediate);

  follower.elect();
  await new Promise(setImmediate);

  expect(outcomes).toEqual([]);
  expect(await ttl).toBe(60);
});
