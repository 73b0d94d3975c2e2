/** Clusters whose disks are all slow. */

import { expect, it, onTestFinished } from 'vitest';
import type { LogIndex } from '../../../generated/vocabulary.ts';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';

const ids = ['n1', 'n2', 'n3'];

/** n1 leads. From then on, each write of a server takes as long as `writeMs` says. */
async function slowCluster(writeMs: (id: string) => number) {
  const cluster = new NodeCluster(3);
  let isSlow = false;
  onTestFinished(async () => {
    isSlow = false;
    await cluster.pass(10_000);
    await cluster.stop();
  });
  for (const id of ids) {
    const completeWhen = (complete: () => void) =>
      isSlow ? void cluster.clock.startTimer(writeMs(id), complete) : queueMicrotask(complete);
    // No message waits behind another on this network.
    const transport = Object.assign(cluster.network.join(id), { hasExpressConnection: true });
    await cluster.startNode(id, { storage: new MemoryStorage({ completeWhen }), transport });
  }
  await cluster.elect('n1');
  await cluster.pass(1000);
  isSlow = true;
  return cluster;
}

it('a leader stays, and no command fails, while every write takes longer than an election timeout', async () => {
  const cluster = await slowCluster(() => 900);
  const answers: Promise<Uint8Array>[] = [];

  for (let count = 0; count < 30; count += 1) {
    answers.push(cluster.node(`n${1 + (count % 3)}`).propose(bytesOf('a')));
    await cluster.pass(200);
  }
  await cluster.pass(3000);

  expect((await Promise.all(answers)).map(textOf)).toHaveLength(30);
  expect(cluster.node('n1').status()).toMatchObject({ leaderId: 'n1', currentTerm: 1 });
});

it('one election is enough although each vote takes several election timeouts (§5.6)', async () => {
  const cluster = await slowCluster(() => 1800);

  cluster.isolate('n1');
  await cluster.pass(6000);

  expect(cluster.node('n2').status()).toMatchObject({
    leaderId: expect.stringMatching(/n[23]/),
    currentTerm: 2,
  });
});

it('a candidate whose vote came too late waits long enough in its next election (§5.6)', async () => {
  const cluster = await slowCluster((id) => (id === 'n3' ? 4000 : 1));

  cluster.isolate('n1');
  cluster.node('n2').trigger({ type: 'ElectionRequested' });
  await cluster.pass(9000);

  expect(cluster.node('n2').status()).toMatchObject({ leaderId: 'n2', currentTerm: 3 });
});

it('a transfer succeeds although the vote of its target takes several election timeouts', async () => {
  const cluster = await slowCluster(() => 1200);
  void cluster.node('n1').propose(bytesOf('first'));
  await cluster.pass(1500);

  const transfer = cluster.node('n1').transferLeadership('n3');
  await cluster.pass(600);
  void cluster
    .node('n1')
    .propose(bytesOf('a'))
    .catch(() => undefined);
  await cluster.pass(2500);

  await transfer;
  expect(cluster.node('n2').status()).toMatchObject({ leaderId: 'n3', currentTerm: 2 });
});

it('a transfer to a member whose disk alone hangs holds up commands for two timeouts at most', async () => {
  const cluster = await slowCluster((id) => (id === 'n3' ? 9000 : 1));
  const answers: string[] = [];

  const transfer = cluster.node('n1').transferLeadership('n3');
  transfer.catch((error) => answers.push(error.name));
  await cluster.pass(100);
  void cluster
    .node('n1')
    .propose(bytesOf('a'))
    .then(() => answers.push('done'));
  await cluster.pass(2000);

  expect(answers).toEqual(['TransferRefusedError', 'done']);
});

it('a leader whose disk alone is slow transfers leadership (thesis §3.10)', async () => {
  const cluster = await slowCluster((id) => (id === 'n1' ? 5000 : 1));

  void cluster
    .node('n1')
    .propose(bytesOf('a'))
    .catch(() => undefined);
  await cluster.pass(1300);

  expect(cluster.node('n2').status()).toMatchObject({ leaderId: 'n2', currentTerm: 2 });
});

it('a follower whose disk hangs is not sent the same entries again and again', async () => {
  const cluster = await slowCluster((id) => (id === 'n3' ? 9000 : 1));
  cluster.network.cut('n1', 'n3');
  void cluster.node('n1').propose(new Uint8Array(100_000).fill(97));
  await cluster.pass(100);
  let copies = 0;
  cluster.isLost = ({ to, bytes }) => {
    if (to === 'n3' && bytes.length > 100_000) copies += 1;
    return false;
  };

  cluster.network.heal('n1', 'n3');
  await cluster.pass(3000);

  expect(copies).toBe(1);
});

it('a follower may not quiesce during a compaction, whose end would wake it without its leader', async () => {
  const cluster = await slowCluster((id) => (id === 'n3' ? 900 : 1));
  const follower = cluster.node('n3');
  follower.trigger({ type: 'CompactionRequested' });
  await cluster.pass(3000);

  follower.trigger({ type: 'CompactionRequested', dropThrough: follower.status().snapshotIndex as LogIndex });
  await cluster.pass(100);
  const whileWriting = follower.unusedState;
  await cluster.pass(1000);

  expect([whileWriting?.id, follower.unusedState?.id]).toEqual([undefined, 'n3']);
});
