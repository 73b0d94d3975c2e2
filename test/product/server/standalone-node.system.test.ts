/** The life of a standalone node: its growth as in docs/library/nodes.md, its backup, and the slips. */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { openHost } from '../../../runtime/node/open/hosts/open-host.ts';
import { type OpenNodeOptions, openNode, type openNodeIn } from '../../../runtime/node/open/open-node.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { inventory } from '../../runtime/member/machines/inventory.ts';
import { newDirectory } from '../../setup/new-directory.ts';

type Peers = OpenNodeOptions['peers'];

const machines = [inventory];
const restock = (node: RaftNode) => openMachine(node, inventory).commands.restock({ sku: 'tea', count: 1 });

async function open(options: Parameters<typeof openNodeIn>[1]): Promise<RaftNode> {
  const node = await openNode({ machines, ...options });
  onTestFinished(() => node.stop());
  return node;
}

/** The directory of a standalone node that has one tea in stock. */
async function usedDirectory(): Promise<string> {
  const dataDir = newDirectory();
  const node = await open({ dataDir });
  await restock(node);
  await node.close();
  return dataDir;
}

/** The steps of the manual. */
async function grow(dataDir: string, peers: Peers) {
  const cluster = { clusterToken: 'default', peers, grow: true };
  const n2 = await open({ ...cluster, id: 'n2', dataDir: newDirectory() });
  const n3 = await open({ ...cluster, id: 'n3', dataDir: newDirectory() });
  const n1 = await open({ ...cluster, id: 'n1', dataDir });
  // Each command is a round of replication, so this needs no timer.
  while (
    n1.status().committedConfiguration.voters.length < 3 ||
    n1.status().configuration.oldVoters.length > 0
  )
    await openMachine(n1, inventory).commands.time();
  return { n1, n2, n3 };
}

it('grows to three members that survive the loss of the first, and is then no longer standalone', async () => {
  const [dataDir, peers] = [await usedDirectory(), await freePeers(['n1', 'n2', 'n3'])];
  const { n1, n2 } = await grow(dataDir, peers);

  await n1.stop();

  expect(await restock(n2)).toBe(2);
  expect(n2.status().configuration.addresses).toContainEqual({ id: 'n1', address: peers.n1 });
  await expect(open({ dataDir })).rejects.toThrow(/belongs to the cluster of n1, n2, n3\. Open it with id/);
  expect(await restock(await open({ id: 'n1', dataDir, clusterToken: 'default', peers }))).toBe(3);
});

it('grows only once, so that a restart adds no member again that was removed', async () => {
  const [dataDir, peers] = [await usedDirectory(), await freePeers(['n1', 'n2', 'n3'])];
  const options = { id: 'n1', dataDir, clusterToken: 'default', peers, grow: true };
  const first = await open(options);
  await first.reconfigure(['n2', 'n3'].map((id) => ({ kind: 'remove', id })));
  await first.close();

  const again = await open(options);

  expect(again.status().configuration.addresses).toEqual([{ id: 'n1', address: peers.n1 }]);
});

it('does not grow from an empty directory', async () => {
  const options = { id: 'n1', clusterToken: 'default', peers: await freePeers(['n1', 'n2']), grow: true };

  await expect(open({ ...options, dataDir: newDirectory() })).rejects.toThrow(
    /Cannot grow n1: .* has no data/,
  );
});

it('is rejected by a cluster that has grown from another standalone node', async () => {
  const [dataDir, peers] = [await usedDirectory(), await freePeers(['n1', 'n2', 'n3'])];
  const { n1, n2 } = await grow(await usedDirectory(), peers);
  await restock(n1);
  await n1.stop();

  const stranger = await new Promise<RaftNode>((resolve) => {
    const onProblem: OpenNodeOptions['onProblem'] = ({ kind }) => kind === 'otherHistory' && resolve(opening);
    const opening = open({ id: 'n1', dataDir, clusterToken: 'default', peers, onProblem });
  });

  expect([await restock(stranger), await restock(n2)]).toEqual([2, 3]);
});

it.each<readonly [string, Partial<OpenNodeOptions>, readonly string[], RegExp]>([
  ['a founder of three', {}, ['n1', 'n2', 'n3'], /it belongs to the cluster of n1, n2, n3/],
  ['a joiner', { joinExisting: true }, ['n1'], /it belongs to the cluster of other servers/],
  ['another id', { id: 'n2' }, ['n2'], /it belongs to server n2 of cluster default/],
  ['another token', { clusterToken: 'shop' }, ['n1'], /it belongs to server n1 of cluster shop/],
])('refuses the directory of %s, which stays usable', async (_, given, ids, text) => {
  const dataDir = newDirectory();
  const options = { id: 'n1', dataDir, clusterToken: 'default', peers: await freePeers(ids), ...given };
  await (await open(options)).stop();

  await expect(open({ dataDir })).rejects.toThrow(text);

  await open(options);
});

it('refuses the directory of a host, which stays usable', async () => {
  const dataDir = newDirectory();
  const options = { id: 'n1', dataDir, clusterToken: 'default', peers: await freePeers(['n1']) };
  await (await openHost(options)).close();

  await expect(open({ dataDir })).rejects.toThrow(/belongs to/);

  await (await openHost(options)).close();
});

it('refuses to add a member that it could not reach', async () => {
  const node = await open({ dataDir: newDirectory() });
  await restock(node);

  await expect(node.reconfigure([{ kind: 'addVoter', id: 'n2' }])).rejects.toThrow(/cannot add members/);

  expect(await restock(node)).toBe(2);
});

it('is restored from its backup, restarts, and can then grow', async () => {
  const [file, dataDir] = [join(newDirectory(), 'backup'), newDirectory()];
  await backUp(await open({ dataDir: await usedDirectory() }), file);

  await restoreBackup(file, dataDir);

  for (const total of [2, 3]) {
    const node = await open({ dataDir });
    expect(await restock(node)).toBe(total);
    await node.close();
  }
  expect(await restock((await grow(dataDir, await freePeers(['n1', 'n2', 'n3']))).n3)).toBe(4);
});

it.each([{ joinExisting: true }, { forceNewCluster: true }, { listen: '127.0.0.1:0' }, { id: undefined }])(
  'is not what %o asks for',
  async (given) => {
    const opening = open({ dataDir: newDirectory(), ...given } as never);

    await expect(opening).rejects.toThrow(/Cannot call openNode without id, clusterToken, peers\./);
  },
);

it('waits for its first election, however short its request timeout is', async () => {
  const timers = { electionTimeoutMs: 3000 };

  const node = await open({ dataDir: newDirectory(), timers, requestLimits: { requestTimeoutMs: 2500 } });

  expect(node.status().leaderId).toBe('n1');
});

it('a refused open does not make a later start obey a forceNewCluster that was left set', async () => {
  const [dataDir, peers] = [await usedDirectory(), await freePeers(['n1', 'n2', 'n3'])];
  const forced = { id: 'n1', clusterToken: 'default', dataDir, peers, forceNewCluster: true };
  const n1 = await open(forced);
  await n1.whileLeading(() =>
    n1.reconfigure([{ kind: 'addLearner', id: 'n2', address: peers.n2 as string }]),
  );
  await n1.close();

  await expect(open({ dataDir })).rejects.toThrow('as a standalone node');

  expect((await open(forced)).status().configuration.learners).toEqual(['n2']);
});
