import { expect, it } from 'vitest';
import { bytesOf, type NodeCluster } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

/** Whether n1 answers a read although nothing that it sends arrives. */
async function readsAlone(cluster: NodeCluster): Promise<boolean> {
  let isAnswered = false;
  cluster.isLost = () => true;
  const done = () => {
    isAnswered = true;
  };
  cluster
    .node('n1')
    .read(bytesOf(''))
    .then(done, () => undefined);
  await cluster.settle();
  return isAnswered;
}

async function readOnce(cluster: NodeCluster): Promise<void> {
  const first = cluster.node('n1').read(bytesOf(''));
  await cluster.settle();
  await first;
}

it('a leader with a lease answers reads without messages from other servers (thesis §6.4.1)', async () => {
  const cluster = await electedCluster(3, { leaseReads: { clockDrift: 0.1 } });
  await readOnce(cluster);

  expect(await readsAlone(cluster)).toBe(true);
});

it('a lease ends before the other servers can elect a leader (thesis §6.4.1)', async () => {
  const cluster = await electedCluster(3, { leaseReads: { clockDrift: 0.1 } });
  await readOnce(cluster);
  // The rest of the election timeout of 400 ms if both clocks are wrong.
  await cluster.advance(Math.ceil((400 * 0.9) / 1.1));

  expect(await readsAlone(cluster)).toBe(false);
});

it('without the option for leases, a leader asks a majority for every read (thesis §6.4)', async () => {
  const cluster = await electedCluster(3, {});
  await readOnce(cluster);

  expect(await readsAlone(cluster)).toBe(false);
});
