import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { type TestClusterOptions, testCluster } from '../../../../runtime/node/testing/test-cluster.ts';

async function start(options?: TestClusterOptions) {
  const cluster = await testCluster(options);
  onTestFinished(() => cluster.close());
  return cluster;
}

it('the majority side of a partition elects the leader, and the other side catches up after heal', async () => {
  const cluster = await start({ size: 5 });
  const old = await cluster.leader();
  const minority = [old, cluster.nodes.find((node) => node !== old) ?? old];

  cluster.partition(minority);
  await openMap(cluster, 'prices').set('pear', 2);

  expect(minority).not.toContain(await cluster.leader());
  cluster.heal();
  expect(await openMap(old, 'prices').get('pear')).toBe(2);
});

it('two restarts of one member at once both succeed', async () => {
  const cluster = await start();

  const nodes = await Promise.all([cluster.restart('n1'), cluster.restart('n1')]);

  expect(nodes.map(({ isRunning }) => isRunning)).toEqual([false, true]);
});

it('a watch yields all entries of a map that is larger than the queue of its reader', async () => {
  const notes = openMap<string>(await start(), 'notes');
  const keys = [...'abcdef'];
  for (const key of keys) await notes.set(key, key.repeat(2 ** 20));
  const watch = notes.watch();
  await watch.next();

  await notes.set('z', 'last');

  const rest: string[] = [];
  while (rest.at(-1) !== 'z') rest.push((await watch.next()).value?.key ?? 'z');
  expect(rest).toEqual([...'bcdefz']);
});

it('without a majority there is no leader, and a restart brings back the data', async () => {
  let starts = 0;
  const stateMachine = () => {
    starts += 1;
    let count = 0;
    return { apply: () => Uint8Array.of(++count), query: () => Uint8Array.of(count) };
  };
  const cluster = await start({ stateMachine });
  await (await cluster.leader()).propose(Uint8Array.of(1));

  for (const id of cluster.ids) await cluster.kill(id);
  await cluster.restart('n1');
  await expect(cluster.leader()).rejects.toMatchObject({ name: 'NoLeaderError' });
  await cluster.restart('n2');

  expect(await (await cluster.leader()).read(Uint8Array.of(1))).toEqual(Uint8Array.of(1));
  expect(starts).toBe(5);
});

it('the lock of a killed member expires when the time is advanced', async () => {
  const cluster = await start();
  const isFree = () =>
    cluster.node('n2').locks.request('job', { ifAvailable: true }, (lock) => lock !== null);
  await new Promise((acquired) => {
    const job = () => new Promise(() => acquired(null));
    cluster
      .node('n1')
      .locks.request('job', { ttlMs: 5000 }, job)
      .catch(() => undefined);
  });
  expect(await isFree()).toBe(false);

  await cluster.kill('n1');
  await cluster.advance(15_000);

  expect(await isFree()).toBe(true);
});

it.each(['before', 'after'])('a named job that ends %s its cluster has closed settles', async (when) => {
  const cluster = await start({ size: 1 });
  let job: Promise<unknown> | undefined;
  const end = await new Promise<(result: null) => void>((started) => {
    job = cluster.node('n1').whileLeading(() => new Promise(started), { name: 'billing' });
  });

  if (when === 'before') {
    await cluster.kill('n1');
    end(null);
    await setImmediate();
  }
  await cluster.close();
  end(null);

  expect(await job).toBeUndefined();
});

it('a watch that starts after the cluster has closed ends', async () => {
  const cluster = await start({ size: 1 });
  await cluster.close();

  expect(await openMap(cluster, 'prices').watch().next()).toEqual({ done: true, value: undefined });
});

it('invalid options and members are rejected', async () => {
  await expect(testCluster({ machines: [{}] as never })).rejects.toThrow(/Pass the results of defineMachine/);
  const cluster = await start({ size: 1 });
  expect(() => cluster.kill('n2')).toThrow(/Cannot find the member "n2". Pass one of n1/);
});
