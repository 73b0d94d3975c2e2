/** A rolling deploy changes the election timeout or the read mode. */

import { expect, it } from 'vitest';
import type { OpenNodeOptions } from '../../../../runtime/node/open/open-node.ts';
import { testCluster } from '../../../../runtime/node/testing/test-cluster.ts';
import { MemoryMembers, NAMES } from './memory-members.ts';

const slow = { timers: { electionTimeoutMs: 5000 } };
const leaseReads = { clockDrift: 0.05 };

async function founded(options: Partial<OpenNodeOptions>): Promise<MemoryMembers> {
  const members = new MemoryMembers('node');
  const maps = await Promise.all(NAMES.map((id) => members.start(id, options)));
  await members.clock.skip(12_000);
  await maps[0]?.set('k', 1);
  return members;
}

it("a job ends with the promises of the followers, not with its own server's timeout", async () => {
  await using cluster = await testCluster();
  const { id } = cluster.nodes.find((node) => node.status().leaderId !== node.id) ?? cluster.node('n1');
  const deployed = await cluster.restart(id, slow);
  await expect.poll(() => deployed.isReady()).toBe(true);
  await (await cluster.leader()).transferLeadership(id);
  const isHeld = await new Promise<() => boolean>((resolve) => {
    void deployed.whileLeading(({ isHeld, signal }) => {
      resolve(isHeld);
      return new Promise((ended) => signal.addEventListener('abort', ended));
    });
  });

  cluster.partition(id);

  for await (const { leaderId } of (cluster.nodes.find((node) => node !== deployed) ?? deployed).leaders())
    if (leaderId !== null && leaderId !== id) break;
  expect(isHeld()).toBe(false);
});

it('a job keeps its lease although the heartbeats of its server are rarer than that', async () => {
  await using cluster = await testCluster();
  const { id } = cluster.nodes.find((node) => node.status().leaderId !== node.id) ?? cluster.node('n1');
  const deployed = await cluster.restart(id, { timers: { ...slow.timers, heartbeatIntervalMs: 380 } });
  await expect.poll(() => deployed.isReady()).toBe(true);
  await (await cluster.leader()).transferLeadership(id);

  const wasHeld = await new Promise((resolve) => {
    void deployed.whileLeading(async ({ isHeld }) => {
      await cluster.advance(3000);
      resolve(isHeld());
    });
  });

  expect(wasHeld).toBe(true);
});

it.each([
  ['a shorter timeout', slow, {}, 4600],
  ['lease reads turned off', { ...slow, leaseReads }, slow, 5000],
  ['a longer timeout, and lease reads', {}, { ...slow, leaseReads }, 0],
])('a restart with %s first keeps the promises of the last run, once', async (_, last, next, delayMs) => {
  const members = await founded(last);
  const timeOfStart = async () => {
    await members.stop('n1');
    const beganMs = members.clock.nowMs();
    await members.start('n1', next);
    return members.clock.nowMs() - beganMs;
  };

  const [firstMs, secondMs] = [await timeOfStart(), await timeOfStart()];

  expect(firstMs).toBeGreaterThanOrEqual(delayMs);
  expect([firstMs - delayMs, secondMs].map((ms) => ms < 1000)).toEqual([true, true]);
  expect(members.problems.filter(({ kind }) => kind === 'startDelayed')).toHaveLength(delayMs > 0 ? 1 : 0);
});
