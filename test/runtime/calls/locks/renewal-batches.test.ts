/** The renewals of a process with many lock requests. */

import { expect, it, vi } from 'vitest';
import { ClientCluster } from '../../node/clients/client-cluster.ts';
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

it.each(['member', 'client'])(
  'the requests of a %s get their turns after they have sent more renewals than the cluster commits',
  async (who) => {
    // One entry per round trip makes 25 per second, and the requests renew 40 times per second.
    const oneByOne = { batchLimits: { maxBatchEntries: 1 }, flowLimits: { maxInFlightBytes: 1 } };
    const cluster = await ClientCluster.open({}, oneByOne);
    Object.assign(cluster, { bytesPerMs: 1_000_000, delayMs: 20 });
    const { locks } = who === 'member' ? cluster.node('n2') : cluster.connect('client', { members: ['n2'] });
    let release = () => {};
    const released = new Promise<void>((resolve) => (release = resolve));
    let jobCount = 0;
    for (let count = 0; count < 20; count += 1) {
      const job = () => released.then(() => (jobCount += 1));
      locks.request('a', { ttlMs: 2000 }, job).catch(() => {});
      await cluster.wait(100);
    }

    await cluster.wait(10_000);
    release();
    await cluster.wait(20_000);

    expect(jobCount).toBe(20);
  },
);
