/** Data directories whose logs hold the calls of typed commands open without loss and take writes. */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { restoreTable } from '../../../../runtime/node/backup/restore-table.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open/open-node.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { all } from '../../actors/opened-actors.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { openMembers, unpack } from './released-data.ts';
import { peersNamed } from './released-peers.ts';
import { expectServersToContinue } from './released-servers.ts';

interface Expected {
  readonly server: { readonly users: { readonly root: string } };
  readonly keys: readonly unknown[];
  readonly stock: readonly (readonly [string, number])[];
  readonly prices: readonly unknown[];
  readonly lastFencingToken: string;
  readonly 'table orders': readonly (readonly [string, unknown])[];
  readonly 'map of hosts': string;
}

const clusterToken = 'released';
const NODES = ['a', 'b', 'c'];
const HOSTS = ['h1', 'h2', 'h3'];

/** The release ran it with the factor 1. */
const shopWith = (factor: number) =>
  defineMachine({
    name: 'shop',
    state: { stock: map<number>() },
    commands: {
      add({ stock }, { sku, count }: { sku: string; count: number }) {
        stock.set(sku, (stock.get(sku) ?? 0) + factor * count);
        return stock.get(sku);
      },
    },
  });

async function openNodes(
  directory: string,
  peers: Record<string, string>,
  options: Partial<OpenNodeOptions>,
) {
  const open = (id: string) =>
    openNode({ id, dataDir: join(directory, id), clusterToken, peers, ...options });
  const nodes = await Promise.all(NODES.map(open));
  for (const node of nodes) onTestFinished(() => node.stop());
  return nodes;
}

it('a server has every key and its user, and keeps a new key', async () => {
  const { directory, expected } = unpack<Expected>(6, ['server']);
  const root = { name: 'root', password: expected.server.users.root };

  await expectServersToContinue({
    directory,
    folders: { n1: 'server' },
    clusterToken,
    kvs: expected.keys,
    root,
  });
});

it('three nodes keep their machine, map, lock and new writes, without the old command’s code', async () => {
  const { directory, expected } = unpack<Expected>(6, NODES);
  const peers = await peersNamed(NODES);
  const shop = shopWith(1);

  const upgraded = await openNodes(directory, peers, { machines: [shop] });
  const added = new Map<string, number | undefined>();
  for (const node of upgraded) {
    const sku = `~${node.id}`;
    added.set(sku, await whenPossible(() => openMachine(node, shop).commands.add({ sku, count: 1 })));
    await whenPossible(() => openMap(node, 'prices').set(sku, 1));
    await expect.poll(() => node.status().replaysCommands).toBe(false);
  }
  await Promise.all(upgraded.map((node) => node.stop()));

  for (const node of await openNodes(directory, peers, { machines: [shopWith(2)] })) {
    const stock = await whenPossible(() => openMachine(node, shop).state.stock.entries());
    expect([...stock]).toEqual([...expected.stock, ...added]);
    const prices = await whenPossible(() => openMap(node, 'prices').entries());
    expect([...prices.values()]).toEqual([...expected.prices, 1, 1, 1]);
    const token = await whenPossible(() => node.locks.request('invoice', (lock) => lock.token));
    expect(token).toBeGreaterThan(Number(expected.lastFencingToken));
  }
});

it('a node whose command was changed stops, instead of serving another past', async () => {
  const { directory } = unpack(6, NODES);
  const peers = await peersNamed(NODES);

  const failure = await new Promise(
    (onFailure) => void openNodes(directory, peers, { machines: [shopWith(2)], onFailure }),
  );

  expect(String(failure)).toContain('have made other changes on this member than on another');
});

it('three hosts have their table and map, restore the table’s backup, and keep new writes', async () => {
  const { directory, expected } = unpack<Expected>(6, [...HOSTS, 'orders.table']);
  const peers = await peersNamed(HOSTS);
  const tableOf = (host: RaftHost, name: string) =>
    whenPossible(() => openTable(host, name, { splitBy: 'range' }));
  const expectContent = async (
    host: RaftHost,
    name: string,
    added: readonly (readonly [string, number])[],
  ) => {
    const table = await tableOf(host, name);
    const rows = (await whenPossible(() => all(table.entries()))).map(({ key, value }) => [key, value]);
    expect(rows).toEqual([...expected['table orders'], ...added]);
    const settings = await whenPossible(() => openMap(host, 'settings').entries());
    expect([...settings]).toEqual([['colour', expected['map of hosts']], ...added]);
  };

  const { members, restart } = await openMembers(HOSTS, (id) =>
    openHost({ id, dataDir: join(directory, id), clusterToken, peers }),
  );

  await Promise.all(members.map((host) => expectContent(host, 'orders', [])));
  const [host] = members;
  await whenPossible(() => restoreTable(host, 'restored', [join(directory, 'orders.table')]));
  const tables = ['orders', 'restored'];
  for (const name of tables) await whenPossible(async () => (await tableOf(host, name)).set('new', 1));
  await whenPossible(() => openMap(host, 'settings').set('new', 1));
  const restarted = await restart();
  for (const name of tables)
    await Promise.all(restarted.map((each) => expectContent(each, name, [['new', 1]])));
});
