/** A server that no other one can replace, and whose process is too busy to handle its events for a while. */

import { afterEach, expect, it } from 'vitest';
import type { Lock } from '../../../runtime/calls/locks/locks.ts';
import type { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type { Leadership } from '../../../runtime/raft/leadership/job-run.ts';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';

const ELECTION_TIMEOUT_MS = 400;

let cluster: NodeCluster;

afterEach(() => cluster.stop());

/** The time passes, but no timer fires, no write ends and no message arrives. */
function block(clock: VirtualClock, milliseconds: number): void {
  const nowMs = clock.nowMs.bind(clock);
  clock.nowMs = () => nowMs() + milliseconds;
}

/** Opens one voter, elects it, and lets it run a job. */
async function begin(slowDisks: readonly string[] = []): Promise<readonly Leadership[]> {
  cluster = new NodeCluster(1, {}, slowDisks);
  const starting = cluster.start();
  await cluster.passWithDisk(100);
  await starting;
  await cluster.elect('n1');
  const runs: Leadership[] = [];
  const job = (leadership: Leadership) => {
    runs.push(leadership);
    return new Promise((resolve) => leadership.signal.addEventListener('abort', resolve));
  };
  void cluster.node('n1').whileLeading(job);
  await cluster.passWithDisk(200);
  expect(runs).toHaveLength(1);
  return runs;
}

it('continues its job, which knows it directly after the process was blocked (thesis §6.4.1)', async () => {
  const runs = await begin();

  block(cluster.clock, 100 * ELECTION_TIMEOUT_MS);
  const isHeld = runs[0]?.isHeld();
  await cluster.pass(3 * ELECTION_TIMEOUT_MS);

  expect([isHeld, runs[0]?.isHeld(), runs[0]?.signal.aborted, runs.length]).toEqual([true, true, false, 1]);
});

it('commits a proposal whose write ends after several election timeouts (thesis §10.2.1)', async () => {
  const runs = await begin(['n1']);
  const term = cluster.node('n1').currentTerm;

  const proposal = cluster.node('n1').propose(bytesOf('kept'));
  await cluster.pass(5 * ELECTION_TIMEOUT_MS);
  await cluster.passWithDisk(100);

  expect(textOf(await proposal)).toBe('1');
  expect([cluster.node('n1').currentTerm, runs.length]).toEqual([term, 1]);
});

it('keeps leadership and its job however long its disk stalls, because no other server could do better', async () => {
  const runs = await begin(['n1']);

  const proposal = cluster.node('n1').propose(bytesOf('unknown'));
  const outcome = proposal.catch((error: { readonly outcome: string }) => error.outcome);
  await cluster.pass(60_000);
  const { leaderId } = cluster.node('n1').status();
  await cluster.passWithDisk(3 * ELECTION_TIMEOUT_MS);

  expect([await outcome, leaderId, runs[0]?.signal.aborted, runs.length]).toEqual([
    'unknown',
    'n1',
    false,
    1,
  ]);
});

it('answers a proposal that was open while the process was blocked for longer than requests may take', async () => {
  await begin(['n1']);

  const proposal = cluster.node('n1').propose(bytesOf('kept'));
  await cluster.settle();
  block(cluster.clock, 60_000);
  await cluster.pass(500);
  await cluster.passWithDisk(100);

  expect(textOf(await proposal)).toBe('1');
});

it('keeps a lock for its program while the process is blocked for longer than the lock lasts', async () => {
  await begin();
  const { locks } = cluster.node('n1');
  const held: Lock[] = [];
  const job = (lock: Lock) => new Promise(() => held.push(lock));
  for (let count = 0; count < 2; count += 1) locks.request('a', { ttlMs: 2000 }, job).catch(() => undefined);
  await cluster.pass(100);

  block(cluster.clock, 100_000);
  const isHeld = held[0]?.isHeld();
  await cluster.pass(5000);

  expect([isHeld, held[0]?.isHeld(), held[0]?.signal.aborted, held.length]).toEqual([true, true, false, 1]);
});
