import { expect, it, onTestFinished, vi } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { collect, untilAborted } from '../../node/clients/client-cluster.ts';
import { NodeCluster } from '../../raft/node-cluster.ts';

it('a leader job raises the tokens of locks for good', async () => {
  const cluster = new NodeCluster(3);
  onTestFinished(() => cluster.stop());
  await cluster.start();
  await cluster.elect('n1');
  await cluster.proposeMany(50);
  const prices = openMap<number>(cluster.node('n3'), 'prices');
  const watch = collect(prices.watch());
  const tokens: number[] = [];
  const note = ({ token }: { token: number }) => void tokens.push(token);
  const lock = () => Promise.all([cluster.node('n2').locks.request('job', note), cluster.pass(200)]);
  void cluster.node('n1').whileLeading((run) => note(run) ?? untilAborted(run));
  await Promise.all([prices.set('pear', 1), cluster.pass(200)]);
  await lock();

  await cluster.pass(200);
  cluster.node('n2').trigger({ type: 'CompactionRequested' });
  await cluster.pass(200);
  await cluster.node('n2').stop();
  await cluster.startNode('n2');
  await Promise.all([prices.set('pear', 2), cluster.pass(500)]);
  await lock();

  const [unnamed = 0, before, after] = tokens;
  expect(before).toBeGreaterThan(unnamed);
  expect(after).toBeGreaterThan(unnamed);
  expect(watch.items.map(({ value }) => value)).toEqual([1, 2]);
});

async function clusterWithFloor(): Promise<NodeCluster> {
  const cluster = new NodeCluster(3);
  onTestFinished(() => cluster.stop());
  await cluster.start();
  await cluster.elect('n1');
  return cluster;
}

it('a leader job starts only once its floor is committed', async () => {
  const cluster = await clusterWithFloor();
  await cluster.proposeMany(50);
  let unnamed = 0;

  void cluster.node('n1').whileLeading(({ token }) => {
    unnamed = token;
    return cluster.node('n1').stop();
  });
  await cluster.pass(2000);
  const locking = cluster.node('n2').locks.request('job', ({ token }) => token);
  const [named] = await Promise.all([locking, cluster.pass(2000)]);

  expect(unnamed).toBeGreaterThan(50);
  expect(named).toBeGreaterThan(unnamed);
});

it('a leader job does not start if its node is closed while the floor is being committed', async () => {
  const cluster = await clusterWithFloor();
  const node = cluster.node('n1');
  const raiseTokens = node.sharedStore.raiseTokens.bind(node.sharedStore);
  vi.spyOn(node.sharedStore, 'raiseTokens').mockImplementation((token) => {
    void node.close();
    return raiseTokens(token);
  });
  const job = vi.fn();

  await Promise.all([node.whileLeading(job), cluster.pass(2000)]);

  expect(job).not.toHaveBeenCalled();
});
