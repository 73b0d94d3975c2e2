/** Data directories and backups of the releases since cluster version 5 open without loss and take writes. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { defined } from '../../../../runtime/base/assert.ts';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { actorStore, openActors } from '../../../../runtime/entry-points/actors.ts';
import {
  onDisk,
  openSession,
  type RaftHost,
  type RaftNode,
  SessionMachine,
} from '../../../../runtime/entry-points/node.ts';
import { defineMachine, map } from '../../../../runtime/member/machines/define-machine.ts';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { restoreBackup } from '../../../../runtime/node/backup/restore-backup.ts';
import { historyKeeperOf } from '../../../../runtime/node/data-directory/member-parts.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { all, startWorker } from '../../actors/opened-actors.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { listInMemory } from './list-in-memory.ts';
import { listOnDisk } from './list-on-disk.ts';
import { ARCHIVES, openMembers, passTimersOf, unpackForAll } from './released-data.ts';
import { peersNamed } from './released-peers.ts';
import { expectServersToContinue } from './released-servers.ts';

interface Expected {
  readonly keys: readonly unknown[];
  readonly nodes: { readonly chart: Parameters<typeof createMachine>[0] };
  readonly stock: readonly (readonly [string, number])[];
  readonly actors: readonly (readonly [string, string])[];
  /** The key of each row, and its field `i`. */
  readonly 'table users': readonly (readonly [string, number])[];
  readonly 'map of hosts': string;
  /** Since format 8. */
  readonly 'standalone stock': readonly (readonly [string, number])[];
  readonly basket: readonly [seen: readonly string[], prices: readonly (readonly [string, number])[]];
  /** Since format 10. */
  readonly 'list on disk': readonly string[];
  readonly 'map beside the disk': string;
  /** Since format 12. */
  readonly 'group names': readonly ('orders' | 'stock')[];
  readonly 'group orders': readonly string[];
  readonly 'group stock': readonly string[];
  readonly count: number;
  readonly values: readonly (readonly [string, unknown])[];
}

const SOURCES = ['directories', 'backup'] as const;
const IDS = {
  nodes: ['a', 'b', 'c'],
  hosts: ['h1', 'h2', 'h3'],
  'on-disk': ['d1', 'd2', 'd3'],
  groups: ['g1', 'g2', 'g3'],
};

/** The log holds changes, so the command need not be the one that the release ran. */
const shop = defineMachine({
  name: 'shop',
  state: { stock: map<number>() },
  commands: { add: ({ stock }, sku: string) => void stock.set(sku, -1) },
});

const stockOf = async (node: RaftNode) => [
  ...(await whenPossible(() => openMachine(node, shop).state.stock.entries())),
];
const listOf = async (node: RaftNode): Promise<string[]> =>
  JSON.parse(Buffer.from(await whenPossible(() => node.read(new Uint8Array(1)))).toString());
const settingsOf = async (member: RaftNode | RaftHost) =>
  Object.fromEntries(await whenPossible(() => openMap(member, 'settings').entries()));

async function expectOneHistory(members: readonly object[]): Promise<void> {
  const idOf = (member: object) => historyKeeperOf(member)?.history?.id;
  await expect.poll(() => members.every((member) => idOf(member) !== undefined)).toBe(true);
  expect(new Set(members.map(idOf)).size).toBe(1);
}

describe.each(ARCHIVES.filter(({ format }) => format >= 7))(
  'with the data of format $format,',
  ({ format }) => {
    const released = unpackForAll<Expected>(format);

    /** The tests share the unpacked files, so they open only copies. */
    function copyOf(name: string): string {
      const path = join(newDirectory(), name);
      cpSync(join(released().directory, name), path, { recursive: true, preserveTimestamps: true });
      return path;
    }

    /** The options for the members of the released cluster, of one with its backup, or of an empty one. */
    async function optionsOf(kind: keyof typeof IDS, source: (typeof SOURCES)[number] | 'nothing') {
      const peers = await peersNamed(IDS[kind]);
      const parent = source === 'directories' ? copyOf(kind) : newDirectory();
      if (source === 'backup')
        for (const id of IDS[kind]) await restoreBackup(copyOf(`${kind}.backup`), join(parent, id));
      return (id: string) => ({ id, dataDir: join(parent, id), clusterToken: 'released', peers });
    }

    const machines = [shop, actorStore];

    /** The cluster continues the history of the released backup, so it may write over that file. */
    async function expectToReplaceBackup(kind: 'nodes' | 'hosts', members: readonly (RaftNode | RaftHost)[]) {
      await expectOneHistory(members);
      const backup = copyOf(`${kind}.backup`);
      expect((await whenPossible(() => backUp(defined(members[0]), backup))).missing).toEqual([]);
    }

    it('a server has every key, with its revisions and lease, and keeps a new key', async () => {
      const { directory, expected } = released();

      await expectServersToContinue({
        directory,
        folders: { n1: 'server' },
        clusterToken: 'raftchart',
        kvs: expected.keys,
      });
    });

    it.each(SOURCES)(
      'three nodes continue their machine and actors from the %s, and keep new writes',
      async (source) => {
        const { directory, expected } = released();
        passTimersOf(directory);
        const chart = createMachine(expected.nodes.chart, {
          actors: { charge: fromPromise(async () => 'receipt') },
        });
        const statesAt = (node: RaftNode) => {
          const orders = openActors(node, chart);
          const stateOf = async (id: string) => [id, (await orders.getSnapshot(id))?.value];
          return whenPossible(() => Promise.all(expected.actors.map(([id]) => stateOf(id))));
        };
        const finished = Object.entries({ idle: 'waiting', task: 'paid', timer: 'expired' });
        const options = await optionsOf('nodes', source);

        const { members, restart } = await openMembers(IDS.nodes, (id) =>
          openNode({ ...options(id), machines }),
        );

        await expectToReplaceBackup('nodes', members);
        const [first] = members;
        for (const node of members) expect(await stockOf(node)).toEqual(expected.stock);
        expect(await statesAt(first)).toEqual(expected.actors);
        const { worker } = startWorker(openActors(first, chart));
        await expect.poll(() => statesAt(first)).toEqual(finished);
        await worker.close();
        for (const node of members) {
          await whenPossible(() => openMachine(node, shop).commands.add('~new'));
          expect(node.status().replaysCommands).toBe(false);
        }
        for (const node of await restart()) {
          expect(await stockOf(node)).toEqual([...expected.stock, ['~new', -1]]);
          expect(await statesAt(node)).toEqual(finished);
        }
      },
    );

    it.each(SOURCES)(
      'three hosts have their table and their map from the %s, and keep new writes',
      async (source) => {
        const { expected } = released();
        const rows = Object.fromEntries(
          expected['table users'].map(([key, i]) => [key, { i, text: 'x'.repeat(100) }]),
        );
        const tableOf = (host: RaftHost) => whenPossible(() => openTable(host, 'users', { splitBy: 'hash' }));
        const expectContent = async (host: RaftHost, added: object) => {
          const table = await tableOf(host);
          const found = (await whenPossible(() => all(table.entries()))).map(({ key, value }) => [
            key,
            value,
          ]);
          expect(Object.fromEntries(found)).toEqual({ ...rows, ...added });
          expect(await settingsOf(host)).toEqual({ colour: expected['map of hosts'], ...added });
        };
        const options = await optionsOf('hosts', source);

        const { members, restart } = await openMembers(IDS.hosts, (id) =>
          openHost({ ...options(id), machines }),
        );

        await Promise.all(members.map((host) => expectContent(host, {})));
        await expectToReplaceBackup('hosts', members);
        const table = await tableOf(members[0]);
        // Unlike a scan, this also checks the hash that chooses the shard of a key.
        const values = await whenPossible(() => Promise.all(Object.keys(rows).map((key) => table.get(key))));
        expect(values).toEqual(Object.values(rows));
        await whenPossible(() => table.set('new', 1));
        await whenPossible(() => openMap(members[0], 'settings').set('new', 1));
        await Promise.all((await restart()).map((host) => expectContent(host, { new: 1 })));
      },
    );

    it.each(['nodes', 'hosts'] as const)(
      'a new cluster of %s never replaces the released backup',
      async (kind) => {
        const options = await optionsOf(kind, 'nothing');
        const { members } = await openMembers<RaftNode | RaftHost>(IDS[kind], (id) =>
          (kind === 'nodes' ? openNode : openHost)({ ...options(id), machines }),
        );
        await expectOneHistory(members);
        const backup = copyOf(`${kind}.backup`);
        // Its log is longer than that of the backup.
        const keys = Array.from({ length: 500 }, (_, at) => `${at}`);
        await whenPossible(() => Promise.all(keys.map((key) => openMap(members[0], 'noise').set(key, 1))));

        await expect
          .poll(() => backUp(members[0], backup).catch(String))
          .toMatch(
            format === 7 ? /from a history without an id/ : /from the history .*, and this cluster has/,
          );
      },
    );

    if (format >= 8)
      it('a standalone node has its machine and actor, and keeps new writes', async () => {
        const { expected } = released();
        const [seen, prices] = expected.basket;
        const context = { seen: new Set(seen), prices: new Map(prices) };
        // The store refuses a chart whose context has other fields than the recorded ones.
        const chart = createMachine({ id: 'basket', context: { seen: new Set(), prices: new Map() } });
        const basketsOf = (node: RaftNode) => openActors(node, chart);
        const basketOf = (node: RaftNode, id: string) => whenPossible(() => basketsOf(node).getSnapshot(id));
        const dataDir = copyOf('standalone');

        const { members, restart } = await openMembers(['alone'], () => openNode({ dataDir, machines }));

        const [node] = members;
        expect((await basketOf(node, 'one'))?.context).toEqual(context);
        expect(await stockOf(node)).toEqual(expected['standalone stock']);
        await whenPossible(() => openMachine(node, shop).commands.add('~new'));
        await whenPossible(() => basketsOf(node).start('new'));
        const [restarted] = await restart();
        expect((await basketOf(restarted, 'one'))?.context).toEqual(context);
        expect((await basketOf(restarted, 'new'))?.status).toBe('active');
        expect(await stockOf(restarted)).toEqual([...expected['standalone stock'], ['~new', -1]]);
      });

    if (format >= 10)
      it.each(SOURCES)(
        'a state machine on disk has each command of the %s once, and keeps new ones',
        async (source) => {
          const { 'list on disk': list, 'map beside the disk': colour } = released().expected;
          const contentOf = async (node: RaftNode) => ({
            list: await listOf(node),
            settings: await settingsOf(node),
          });
          const options = await optionsOf('on-disk', source);

          const { members, restart } = await openMembers(IDS['on-disk'], (id) =>
            openNode({ ...options(id), stateMachine: new SessionMachine(onDisk(listOnDisk())) }),
          );

          for (const node of members) expect(await contentOf(node)).toEqual({ list, settings: { colour } });
          const [first] = members;
          const call = (await whenPossible(() => openSession(first))).prepare(Buffer.from('new'));
          await whenPossible(() => call.send());
          await whenPossible(() => openMap(first, 'settings').set('new', 1));
          for (const node of await restart())
            expect(await contentOf(node)).toEqual({ list: [...list, 'new'], settings: { colour, new: 1 } });
        },
      );

    if (format >= 12)
      it.each(SOURCES)(
        'three hosts have their own groups from the %s, and keep new commands',
        async (source) => {
          const { expected } = released();
          const names = expected['group names'];
          const expectGroups = (hosts: readonly RaftHost[], added: readonly string[]) =>
            Promise.all(
              names.map(async (name) => {
                const open = (host: RaftHost) => host.openGroup(name, { stateMachine: listInMemory() });
                const nodes = await Promise.all(hosts.map(open));
                for (const node of nodes)
                  expect(await listOf(node)).toEqual([...expected[`group ${name}`], ...added]);
                return defined(nodes[0]);
              }),
            );
          const options = await optionsOf('groups', source);

          const { members, restart } = await openMembers(IDS.groups, (id) => openHost(options(id)));

          for (const host of members) expect(host.groupNames).toEqual(names);
          for (const node of await expectGroups(members, []))
            await whenPossible(async () => {
              // An attempt with an unknown outcome may have added it.
              if (!(await listOf(node)).includes('new')) await node.propose(Buffer.from('new'));
            });
          await expectGroups(await restart(), ['new']);
        },
      );

    if (format >= 12)
      it('an actor knows its old keys, a map has values that look tagged, and both keep new writes', async () => {
        const { count, values } = released().expected;
        const tally = createMachine({
          id: 'tally',
          context: { count: 0 },
          on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
        });
        const countAfter = async (node: RaftNode, key: string) => {
          const tallies = openActors(node, tally);
          return (await whenPossible(() => tallies.send('one', { type: 'add' }, { key }))).context.count;
        };
        const valuesOf = async (node: RaftNode) => [
          ...(await whenPossible(() => openMap(node, 'values').entries())),
        ];
        const dataDir = copyOf('keyed');

        const { members, restart } = await openMembers(['alone'], () => openNode({ dataDir, machines }));

        const [node] = members;
        for (let at = 0; at < count; at += 1) expect(await countAfter(node, `k${at}`)).toBe(count);
        expect(await valuesOf(node)).toEqual(values);
        expect(await countAfter(node, 'new')).toBe(count + 1);
        await whenPossible(() => openMap(node, 'values').set('new', 1));
        const [restarted] = await restart();
        for (const key of ['k0', 'new']) expect(await countAfter(restarted, key)).toBe(count + 1);
        expect(await valuesOf(restarted)).toEqual([...values, ['new', 1]]);
      });
  },
);
