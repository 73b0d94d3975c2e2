/** A leader whose disk stalls. A small write blocks the process, and a large one runs in the background. */

import { expect, it } from 'vitest';
import type { TortureServer } from '../../../tools/verification/torture/torture-server.ts';
import { DiskedCluster } from './disked-cluster.ts';
import { eventually, HUNG_MS } from './eventually.ts';
import { valueAt } from './gateway-client.ts';

/** More than a server writes synchronously. */
const LARGE_BYTES = 64 * 1024;

it('a leader whose disk stalls is replaced, and nothing is lost afterwards (thesis §6.2)', async () => {
  const cluster = await DiskedCluster.prepare();
  await cluster.start();
  cluster.clients.start();
  const leader = await cluster.leader();

  leader.setDiskFaults('disk', { isStalled: true });
  const successor = await cluster.successorOf(leader);
  await cluster.progress(20);
  leader.setDiskFaults('disk', {});
  await cluster.expectHealed();

  expect(successor).not.toBe(leader);
  await eventually(`${leader.name} knows a leader`, () => leader.leaderId !== null);
});

it('a leader that runs while its disk stalls steps down (thesis §6.2, §10.2.1)', async () => {
  const cluster = await DiskedCluster.prepare();
  await cluster.start();

  const { leader, key } = await leaderWithStalledWrite(cluster);
  await eventually(
    `${leader.name} follows another server`,
    () => leader.leaderId === cluster.leaderBesides(leader)?.name,
  );
  cluster.clients.start();
  await cluster.progress(20);
  leader.setDiskFaults('disk', {});
  await cluster.expectHealed();

  expect(await valueAt(leader.endpoint, key)).toHaveLength(LARGE_BYTES);
});

/**
 * Stalls the leader's disk, and puts a large value through it. Returns when the leader has given up on that
 * put and its successor has the value. On a busy machine an election can come first, so that the put reaches
 * a follower or is never replicated. In that case the next leader is tried.
 */
async function leaderWithStalledWrite(
  cluster: DiskedCluster,
): Promise<{ leader: TortureServer; key: string }> {
  const reasons: string[] = [];
  for (const end = performance.now() + HUNG_MS; performance.now() < end; ) {
    const leader = await cluster.leader();
    const key = `stalled/${reasons.length}`;
    leader.setDiskFaults('disk', { isStalled: true });
    const outcome = await cluster.clients.gateway.put(leader.endpoint, key, 'x'.repeat(LARGE_BYTES));
    const reason = outcome.kind === 'ok' ? 'acknowledged' : outcome.reason;
    if (reason === 'etcdserver: request timed out, possibly due to previous leader failure') {
      const successor = await cluster.successorOf(leader);
      if ((await valueAt(successor.endpoint, key)) !== null) return { leader, key };
    }
    reasons.push(reason);
    leader.setDiskFaults('disk', {});
    await cluster.start();
  }
  throw new Error(`No leader replicated a put and then stepped down. The responses: ${reasons.join('; ')}.`);
}
