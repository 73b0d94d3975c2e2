/** Data directories of commit 0d10d03f, whose logs hold the calls of typed commands, open without loss. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { openMachine } from '../../../../runtime/member/machines/open-machine.ts';
import { openMap } from '../../../../runtime/member/maps/shared-map.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open/open-node.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { peersNamed } from './released-peers.ts';

/** What the release returned before it was stopped. */
interface Expected {
  readonly stock: readonly (readonly [string, number])[];
  readonly prices: readonly unknown[];
  readonly lastFencingToken: string;
  readonly 'table orders': readonly (readonly [string, unknown])[];
  readonly 'map of hosts': string;
}

const clusterToken = 'released';
let directory: string;
let expected: Expected;

beforeEach(() => {
  directory = newDirectory();
  execFileSync('tar', ['-xzf', fileURLToPath(new URL('format-6.tgz', import.meta.url)), '-C', directory]);
  expected = JSON.parse(readFileSync(join(directory, 'expected.json'), 'utf8'));
});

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

async function openNodes(peers: Record<string, string>, options: Partial<OpenNodeOptions>) {
  const open = (id: string) =>
    openNode({ id, dataDir: join(directory, id), clusterToken, peers, ...options });
  const nodes = await Promise.all(Object.keys(peers).map(open));
  for (const node of nodes) onTestFinished(() => node.stop());
  return nodes;
}

it('three nodes have their machine, map and lock, and then no longer need the code of the command', async () => {
  const peers = await peersNamed(['a', 'b', 'c']);
  const shop = shopWith(1);

  const upgraded = await openNodes(peers, { machines: [shop] });
  for (const node of upgraded) {
    await whenPossible(() => openMachine(node, shop).state.stock.entries());
    await expect.poll(() => node.status().replaysCommands).toBe(false);
  }
  await Promise.all(upgraded.map((node) => node.stop()));

  for (const node of await openNodes(peers, { machines: [shopWith(2)] })) {
    expect([...(await whenPossible(() => openMachine(node, shop).state.stock.entries()))]).toEqual(
      expected.stock,
    );
    expect([...(await whenPossible(() => openMap(node, 'prices').entries())).values()]).toEqual(
      expected.prices,
    );
    const token = await whenPossible(() => node.locks.request('invoice', (lock) => lock.token));
    expect(token).toBeGreaterThan(Number(expected.lastFencingToken));
  }
});

it('a node whose command was changed stops, instead of serving another past', async () => {
  const peers = await peersNamed(['a', 'b', 'c']);

  const failure = await new Promise(
    (onFailure) => void openNodes(peers, { machines: [shopWith(2)], onFailure }),
  );

  expect(String(failure)).toContain('have made other changes on this member than on another');
});

it('three hosts have their table and their map', async () => {
  const peers = await peersNamed(['h1', 'h2', 'h3']);

  const hosts = await Promise.all(
    Object.keys(peers).map((id) => openHost({ id, dataDir: join(directory, id), clusterToken, peers })),
  );
  for (const host of hosts) onTestFinished(() => host.close());

  const open = hosts.map((host) => whenPossible(() => openTable(host, 'orders', { splitBy: 'range' })));
  for (const table of await Promise.all(open))
    for (const [key, value] of expected['table orders'])
      expect(await whenPossible(() => table.get(key))).toEqual(value);
  for (const host of hosts)
    expect(await whenPossible(() => openMap(host, 'settings').get('colour'))).toBe(expected['map of hosts']);
});
