/** Typed machines on a cluster in memory. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { type TestClusterOptions, testCluster } from '../../../../runtime/node/testing/test-cluster.ts';
import { inventory } from './inventory.ts';

async function start(options: TestClusterOptions = {}) {
  const cluster = await testCluster({ machines: [inventory], ...options });
  onTestFinished(() => cluster.close());
  return { cluster, ...openMachine(cluster, inventory) };
}

it('commands take effect on every member, in the order of their calls', async () => {
  const { cluster, commands } = await start();

  const results = await Promise.all([
    commands.restock({ sku: 'pear', count: 3 }),
    commands.reserve({ id: 'a', sku: 'pear', count: 2 }),
    commands.restock({ sku: 'pear' }),
  ]);

  expect(results).toEqual([3, 1, 2]);
  for (const node of cluster.nodes)
    expect(await openMachine<typeof inventory>(node, 'inventory').queries.available('pear')).toBe(2);
});

it('an invalid argument or an unknown command does not enter the log', async () => {
  const { cluster, commands } = await start();
  await commands.time();
  const { sharedStore } = await cluster.leader();
  const before = sharedStore.revision;
  const untyped = commands as unknown as Record<
    'restock' | 'restok' | 'available',
    (argument: unknown) => unknown
  >;

  await expect(untyped.restock({ sku: 1 })).rejects.toMatchObject({ issues: [{ path: ['sku'] }] });
  await expect(untyped.restock({ sku: new Date() })).rejects.toThrow(/is an instance of Date/);
  await expect(untyped.restok({})).rejects.toThrow(/no such command. Did you mean inventory.restock/);
  await expect(untyped.available('pear')).rejects.toThrow(/no such command/);

  expect(sharedStore.revision).toBe(before);
});

it('printing, serializing or comparing an opened machine sends nothing', async () => {
  const send = vi.fn();
  const opened = openMachine({ sharedStore: { read: send, change: send, follow: send } }, inventory);

  expect(JSON.stringify(opened)).toBe('{"commands":{},"queries":{},"state":{}}');
  for (const part of Object.values(opened)) {
    expect(`${await part}`).toBe('[object Object]');
    expect(() => expect(part).toEqual({ other: 1 })).toThrow(/to deeply equal/);
    expect(() => expect(1).toEqual(part)).toThrow(/to deeply equal/);
  }

  expect(send).not.toHaveBeenCalled();
});

it('a map that the definition or the node does not know cannot be read', async () => {
  const { cluster, state } = await start({ size: 1 });
  const named = (name: string) =>
    openMachine<typeof inventory>(cluster.node('n1'), name as 'inventory').state;

  for (const maps of [state, named('inventory')])
    await expect(maps['stok' as 'stock'].get('pear')).rejects.toThrow(/Its maps are stock, holds/);
  await expect(named('nope').stock.entries()).rejects.toThrow(/Check the machine's name/);
  expect(await named('inventory').stock.get('pear')).toBeUndefined();
});

it('a schema runs once, on the receiving member, so it may be asynchronous or random', async () => {
  const ids = defineMachine({
    name: 'ids',
    state: { all: map<true>() },
    schemas: { add: z.number().transform(async (start) => String(start + Math.random())) },
    commands: { add: ({ all }, id) => all.set(id, true) },
  });
  const { cluster } = await start({ machines: [ids] });

  await openMachine(cluster, ids).commands.add(7);

  const copies = await Promise.all(cluster.nodes.map((node) => openMachine(node, ids).state.all.entries()));
  expect(new Set(copies.map((copy) => [...copy.keys()].join())).size).toBe(1);
  expect(copies[0]?.size).toBe(1);
});

it('each command is applied once, and a watch never goes back, while leaders are killed and cut off', async () => {
  const { cluster, commands, state } = await start({ compactionLimits: { maxEntries: 20, keptEntries: 2 } });
  const seen: number[] = [];
  const watching = (async () => {
    for await (const { value = 0 } of state.stock.watch()) if (seen.push(value) && value === 60) return;
  })();

  const totals: number[] = [];
  for (let round = 0; round < 6; round += 1) {
    const leader = await cluster.leader();
    const calls = Array.from({ length: 10 }, () => commands.restock({ sku: 'pear' }));
    // The fault strikes while the responses are on their way: the leader has applied some of the commands.
    await new Promise<void>((resolve) => {
      leader.sharedStore.onCommand = () =>
        resolve(round % 2 ? cluster.partition(leader) : cluster.kill(leader));
    });
    totals.push(...(await Promise.all(calls)));
    leader.sharedStore.onCommand = () => undefined;
    cluster.heal();
    await cluster.restart(leader);
  }
  await watching;

  const ascending = (numbers: number[]) => numbers.toSorted((one, other) => one - other);
  expect(ascending(totals)).toEqual(Array.from({ length: 60 }, (_, index) => index + 1));
  expect(seen).toEqual(ascending(seen));
  for (const node of cluster.nodes)
    expect(await openMachine(node, inventory).queries.available('pear')).toBe(60);
  expect(cluster.nodes.some((node) => node.status().snapshotIndex > 0)).toBe(true);
});

it('the time of commands never goes back, even across a snapshot', async () => {
  const { cluster, commands } = await start({ size: 1 });
  const clock = vi.spyOn(Date, 'now').mockReturnValue(5000);
  onTestFinished(() => clock.mockRestore());
  expect(await commands.time()).toBe(5000);
  cluster.node('n1').trigger({ type: 'CompactionRequested' });
  await cluster.advance(100);
  expect((await cluster.restart('n1')).status().snapshotIndex).toBeGreaterThan(0);

  clock.mockReturnValue(1000);
  expect(await commands.time()).toBe(5000);
  clock.mockReturnValue(6000);
  expect(await commands.time()).toBe(6100);
});

it('queries and callers read the state in pages', async () => {
  const { commands, queries, state } = await start({ size: 1 });
  for (const sku of ['d', 'b', 'a', 'c']) await commands.restock({ sku });

  expect([await queries.skus(), await queries.skus('b\0')]).toEqual([
    ['a', 'b'],
    ['c', 'd'],
  ]);
  expect([...(await state.stock.entries({ from: 'b', limit: 2 })).keys()]).toEqual(['b', 'c']);
  expect([...(await state.stock.entries({ to: 'b' })).keys()]).toEqual(['a']);
  expect((await state.stock.entries({ from: 'c', to: 'b' })).size).toBe(0);
});

it('a new cluster accepts commands while one of its members is down', async () => {
  const { cluster } = await start({ machines: [] });
  await cluster.kill('n3');
  for (const id of ['n1', 'n2']) await cluster.restart(id, { machines: [inventory] });

  expect(await openMachine(cluster, inventory).commands.restock({ sku: 'pear' })).toBe(1);
});

it('a function gets the active version, and a later function waits for its version', async () => {
  const commands = { version: (_: object, __: undefined, { version }: { version: number }) => version };
  const first = defineMachine({ name: 'app', state: {}, commands });
  const second = defineMachine({
    name: 'app',
    state: {},
    commands: { ...commands, next: () => 'ok' },
    since: { next: 2 },
  });
  const { cluster } = await start({ machines: [first] });
  const upgraded = { machines: [second], machineVersion: 2 };
  const app = openMachine(cluster, second).commands;
  for (const id of ['n1', 'n2']) await cluster.restart(id, upgraded);
  expect(await app.version()).toBe(1);
  await expect(app.next()).rejects.toMatchObject({ outcome: 'refused' });

  await cluster.restart('n3', upgraded);

  expect([await app.version(), await app.next()]).toEqual([2, 'ok']);
  expect(() => second.commands.next({}, undefined, { version: 1 })).toThrow(/needs machineVersion 2/);
});

it('at the quota, only locks and writes that free space are accepted', async () => {
  const { cluster, commands } = await start({ size: 1, quotaBytes: 50_000 });
  const files = openMap<string>(cluster, 'files');
  await commands.restock({ sku: 'pear' });
  await files.set('large', 'x'.repeat(50_000));

  for (const write of [files.set('a', ''), files.update('a', () => ''), commands.restock({ sku: 'plum' })])
    await expect(write).rejects.toMatchObject({ name: 'StoreFullError', outcome: 'refused' });
  expect(await cluster.node('n1').locks.request('job', () => 'done')).toBe('done');
  expect(await commands.discard('pear')).toBe(true);
  await files.delete('large');

  expect(await commands.restock({ sku: 'plum' })).toBe(1);
});
