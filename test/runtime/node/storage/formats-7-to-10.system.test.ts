/** Data directories and backups of the releases with cluster versions 5 and 6 open without loss. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { actorStore, openActors } from '../../../../runtime/entry-points/actors.ts';
import { onDisk, SessionMachine } from '../../../../runtime/entry-points/node.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { openMachine } from '../../../../runtime/member/machines/open-machine.ts';
import { openMap } from '../../../../runtime/member/maps/shared-map.ts';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { restoreBackup } from '../../../../runtime/node/backup/restore-backup.ts';
import { historyKeepers } from '../../../../runtime/node/data-directory/history-keeper.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { ApiServer } from '../../../../runtime/server/api/api-server.ts';
import { raftBackend } from '../../../../runtime/server/raft-backend.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { startWorker } from '../../actors/opened-actors.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { base64 } from '../../server/api/served.ts';
import { listOnDisk } from './list-on-disk.ts';
import { peersNamed } from './released-peers.ts';

/** What the release returned before it was stopped. */
interface Expected {
  readonly keys: readonly unknown[];
  readonly nodes: { readonly chart: Parameters<typeof createMachine>[0] };
  readonly stock: readonly (readonly [string, number])[];
  readonly actors: readonly (readonly [string, string])[];
  /** The key of each row, and its field `i`. */
  readonly 'table users': readonly (readonly [string, number])[];
  readonly 'map of hosts': string;
  readonly 'list on disk'?: readonly string[];
  readonly 'map beside the disk'?: string;
  readonly 'standalone stock'?: readonly (readonly [string, number])[];
  readonly basket?: readonly [seen: readonly string[], prices: readonly (readonly [string, number])[]];
}

/** `dueMs` is when the timer of the actor `timer` is due, in Unix time. */
const RELEASES = [
  {
    commit: 'fae4b2ef',
    file: 'format-7.tgz',
    dueMs: 1_798_518_414_262,
    history: /from a history without an id/,
  },
  {
    commit: '3375d153',
    file: 'format-8.tgz',
    dueMs: 1_798_670_343_395,
    history: /from the history .*, and this cluster has/,
  },
  {
    commit: '8f76b3c7',
    file: 'format-9.tgz',
    dueMs: 1_798_820_454_497,
    history: /from the history .*, and this cluster has/,
  },
  {
    commit: 'fde5167a',
    file: 'format-10.tgz',
    dueMs: 1_799_062_354_123,
    history: /from the history .*, and this cluster has/,
  },
];
const SOURCES = ['directories', 'backup'] as const;

/** The files of the release. An archive has 200 MB, so its tests share them, and open only copies. */
let unpacked: string;
let expected: Expected;

/** Returns a function that removes the files. */
function unpack(file: string): () => void {
  unpacked = mkdtempSync(join(tmpdir(), 'raftchart-release-'));
  execFileSync('tar', ['-xzf', fileURLToPath(new URL(file, import.meta.url)), '-C', unpacked]);
  expected = JSON.parse(readFileSync(join(unpacked, 'expected.json'), 'utf8'));
  return () => rmSync(unpacked, { recursive: true });
}

function copyOf(name: string): string {
  const path = join(newDirectory(), name);
  cpSync(join(unpacked, name), path, { recursive: true, preserveTimestamps: true });
  return path;
}

/** The log holds changes, so the command need not be the one that the release ran. */
const shop = defineMachine({
  name: 'shop',
  state: { stock: map<number>() },
  commands: { add: ({ stock }, sku: string) => void stock.set(sku, -1) },
});

/** The options of each member of the cluster, or of a new one that has its backup. */
async function membersOf(
  kind: 'nodes' | 'hosts' | 'on-disk',
  source: (typeof SOURCES)[number],
  ids: readonly string[],
) {
  const peers = await peersNamed(ids);
  const parent = source === 'backup' ? newDirectory() : copyOf(kind);
  if (source === 'backup')
    for (const id of ids) await restoreBackup(copyOf(`${kind}.backup`), join(parent, id));
  const common = { clusterToken: 'released', peers, machines: [shop, actorStore] };
  return ids.map((id) => ({ id, dataDir: join(parent, id), ...common }));
}

async function openNodes(source: (typeof SOURCES)[number]) {
  const nodes = await Promise.all((await membersOf('nodes', source, ['a', 'b', 'c'])).map(openNode));
  for (const node of nodes) onTestFinished(() => node.stop());
  return nodes;
}

describe.each(RELEASES)('with the data of commit $commit,', ({ file, dueMs, history }) => {
  beforeAll(() => unpack(file));

  it('a server has every key, with its revisions and lease', async () => {
    const stateMachine = new KeyValueMachine();
    const clusterToken = 'raftchart';
    const where = {
      id: 'n1',
      dataDir: copyOf('server'),
      clusterToken,
      peers: await peersNamed(['n1']),
    };

    const node = await openNode({ ...where, stateMachine, machineVersion: STORE_VERSION });
    onTestFinished(() => node.stop());
    const backend = raftBackend(node, stateMachine, clusterToken);
    const server = await ApiServer.start({ node: backend, host: '127.0.0.1', port: 0, onFailure: () => {} });
    onTestFinished(() => server.close(0));

    await whenPossible(() => node.read(new Uint8Array(1)));
    const body = JSON.stringify({ key: base64('\0'), range_end: base64('\0') });
    const response = await fetch(`http://${server.address}/v3/kv/range`, { method: 'POST', body });
    expect(((await response.json()) as { kvs: unknown }).kvs).toEqual(expected.keys);
  });

  it.each(SOURCES)('three nodes have their machine from the %s, and log no calls', async (source) => {
    const nodes = await openNodes(source);

    for (const node of nodes)
      expect([...(await whenPossible(() => openMachine(node, shop).state.stock.entries()))]).toEqual(
        expected.stock,
      );
    for (const node of nodes) {
      await whenPossible(() => openMachine(node, shop).commands.add(node.id));
      expect(node.status().replaysCommands).toBe(false);
    }
  });

  it.each(SOURCES)(
    'actors from the %s keep their states, and continue their task and timer',
    async (source) => {
      const { now } = Date;
      const aheadMs = Math.max(0, dueMs - now());
      const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + aheadMs);
      onTestFinished(() => clock.mockRestore());
      const chart = createMachine(expected.nodes.chart, {
        actors: { charge: fromPromise(async () => 'receipt') },
      });
      const [node] = await openNodes(source);
      const orders = openActors(node as NonNullable<typeof node>, chart);
      const stateOf = async (id: string) => (await whenPossible(() => orders.getSnapshot(id)))?.value;
      for (const [id, state] of expected.actors) expect(await stateOf(id)).toBe(state);

      startWorker(orders);

      await expect
        .poll(() => Promise.all(['idle', 'task', 'timer'].map(stateOf)))
        .toEqual(['waiting', 'paid', 'expired']);
    },
  );

  describe.each(['nodes', 'hosts'] as const)('the backup that the release has written of %s', (kind) => {
    const ids = kind === 'nodes' ? ['a', 'b', 'c'] : ['h1', 'h2', 'h3'];

    async function open(options: Awaited<ReturnType<typeof membersOf>>) {
      const members = await Promise.all(
        options.map((each) => (kind === 'nodes' ? openNode : openHost)(each)),
      );
      for (const member of members) onTestFinished(() => member.close());
      const idOf = (member: object) => historyKeepers.get(member)?.history?.id;
      await expect.poll(() => members.every((member) => idOf(member) !== undefined)).toBe(true);
      expect(new Set(members.map(idOf)).size).toBe(1);
      return members[0] as NonNullable<(typeof members)[0]>;
    }

    it.each(SOURCES)('is replaced by the cluster that continues from the %s', async (source) => {
      const member = await open(await membersOf(kind, source, ids));
      const backup = copyOf(`${kind}.backup`);

      const contents = await whenPossible(() => backUp(member, backup));

      expect(contents.missing).toEqual([]);
    });

    it('is kept by a new cluster, however long its log is', async () => {
      const options = await membersOf(kind, 'directories', ids);
      const member = await open(options.map((each) => ({ ...each, dataDir: newDirectory() })));
      const backup = copyOf(`${kind}.backup`);
      const keys = Array.from({ length: 500 }, (_, at) => `${at}`);
      await whenPossible(() => Promise.all(keys.map((key) => openMap(member, 'noise').set(key, 1))));

      await expect.poll(() => backUp(member, backup).catch(String)).toMatch(history);
    });
  });

  it.each(SOURCES)('three hosts have their table and their map from the %s', async (source) => {
    const hosts = await Promise.all((await membersOf('hosts', source, ['h1', 'h2', 'h3'])).map(openHost));
    for (const host of hosts) onTestFinished(() => host.close());

    const open = hosts.map((host) => whenPossible(() => openTable(host, 'users', { splitBy: 'hash' })));
    for (const table of await Promise.all(open))
      for (const [key, i] of expected['table users'])
        expect(await whenPossible(() => table.get(key))).toEqual({ i, text: 'x'.repeat(100) });
    for (const host of hosts)
      expect(await whenPossible(() => openMap(host, 'settings').get('colour'))).toBe(
        expected['map of hosts'],
      );
  });
});

it.each(['format-8.tgz', 'format-9.tgz', 'format-10.tgz'])(
  'the standalone node of %s has its machine and actor',
  async (file) => {
    onTestFinished(unpack(file));
    const [seen, prices] = expected.basket ?? [];

    const node = await openNode({ dataDir: copyOf('standalone'), machines: [shop, actorStore] });
    onTestFinished(() => node.stop());

    const baskets = openActors(node, createMachine({ id: 'basket' }));
    const basket = await whenPossible(() => baskets.getSnapshot('one'));
    expect(basket?.context).toEqual({ seen: new Set(seen), prices: new Map(prices) });
    expect([...(await openMachine(node, shop).state.stock.entries())]).toEqual(expected['standalone stock']);
  },
);

describe('the state machine on disk of format-10.tgz', () => {
  beforeAll(() => unpack('format-10.tgz'));

  it.each(SOURCES)('has every command once, and the map beside it, from the %s', async (source) => {
    const members = await membersOf('on-disk', source, ['d1', 'd2', 'd3']);

    const nodes = await Promise.all(
      members.map(({ machines, ...options }) =>
        openNode({ ...options, stateMachine: new SessionMachine(onDisk(listOnDisk())) }),
      ),
    );
    for (const node of nodes) onTestFinished(() => node.stop());

    for (const node of nodes) {
      const list = await whenPossible(() => node.read(new Uint8Array(1)));
      expect(JSON.parse(Buffer.from(list).toString())).toEqual(expected['list on disk']);
      expect(await whenPossible(() => openMap(node, 'settings').get('colour'))).toBe(
        expected['map beside the disk'],
      );
    }
  });
});
