/** The renewals of a process with many lock requests. */

import { expect, it, vi } from 'vitest';
import { electedCluster } from '../../raft/started-cluster.ts';

it('many requests are each renewed four times per TTL, but in few batches', async () => {
  const cluster = await electedCluster(1);
  const { locks, sharedStore } = cluster.node('n1');
  const request = (ttlMs: number) =>
    locks.request('a', { ttlMs }, () => new Promise(() => {})).catch(() => {});
  for (let count = 0; count < 100; count += 1) void request(600_000);
  const renewalTimes: number[] = [];
  const attempt = sharedStore.attempt.bind(sharedStore);
  vi.spyOn(sharedStore, 'attempt').mockImplementation((command) => {
    renewalTimes.push(cluster.clock.nowMs());
    return attempt(command);
  });

  for (let count = 0; count < 50; count += 1) {
    void request(10_000);
    await cluster.advance(2);
  }
  for (let passedMs = 0; passedMs < 10_100; passedMs += 10) await cluster.advance(10);

  expect(renewalTimes).toHaveLength(4 * 50);
  expect(new Set(renewalTimes).size).toBeLessThanOrEqual(4 * 3);
});
