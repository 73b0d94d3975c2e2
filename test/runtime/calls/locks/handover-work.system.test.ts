/** The work of a handover, as the number of blocks of the runtime that V8 executes. */

import { Session } from 'node:inspector/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { LockMode } from '../../../../runtime/calls/locks/locks.ts';

const HANDOVERS = 20;

async function blocksExecuted(session: Session): Promise<number> {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  return result
    .filter(({ url }) => /\/runtime\/(member|store)\//.test(url))
    .flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges))
    .reduce((sum, { count }) => sum + count, 0);
}

async function workOfHandovers(session: Session, waiting: number): Promise<number> {
  // V8 counts the blocks only of code that it compiles after the counting has started.
  const { NodeCluster } = await import('../../raft/node-cluster.ts');
  const cluster = new NodeCluster(1);
  onTestFinished(() => cluster.stop());
  await cluster.start();
  await cluster.elect('n1');
  const { locks } = cluster.node('n1');
  const ends: (() => void)[] = [];
  for (let count = 0; count < waiting; count += 1) {
    const mode: LockMode = count % 2 === 0 ? 'exclusive' : 'shared';
    locks.request('hot', { mode }, () => new Promise<void>((end) => ends.push(end))).catch(() => {});
  }
  let isQueued = false;
  void locks.request('other', () => {
    isQueued = true;
  });
  while (!isQueued) await cluster.settle();

  await blocksExecuted(session);
  for (let count = 0; count < HANDOVERS; count += 1) {
    ends.shift()?.();
    while (ends.length === 0) await cluster.settle();
  }
  return await blocksExecuted(session);
}

it('the work of a handover does not grow with the queue', async () => {
  const session = new Session();
  session.connect();
  onTestFinished(() => session.disconnect());
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

  const few = await workOfHandovers(session, 2 * HANDOVERS);
  const many = await workOfHandovers(session, 2000);

  expect(few).toBeGreaterThan(0);
  expect(many).toBeLessThan(1.5 * few);
});
