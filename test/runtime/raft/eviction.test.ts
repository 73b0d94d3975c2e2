import { expect, it } from 'vitest';
import { bytesOf } from './node-cluster.ts';
import { electedCluster } from './started-cluster.ts';

it('a leader lets its storage evict a command only once every follower has it', async () => {
  const cluster = await electedCluster(3);
  let evictable = 0;
  Object.assign(cluster.storages.get('n1') ?? {}, {
    evict(index: number) {
      evictable = index;
    },
  });
  const before = cluster.node('n1').status().lastApplied;

  cluster.isLost = ({ to }) => to === 'n3';
  await Promise.all([cluster.node('n1').propose(bytesOf('a')), cluster.settle()]);
  expect(evictable).toBe(before);

  cluster.isLost = () => false;
  for (let step = 0; step < 20; step += 1) await cluster.advance(25);
  expect(evictable).toBe(before + 1);
});
