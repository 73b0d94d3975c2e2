/** Data directories with users, machine versions, hosts and tables open without loss and take writes. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defined } from '../../../../runtime/base/assert.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import type { TableOptions } from '../../../../runtime/tables/create-table.ts';
import { openTable } from '../../../../runtime/tables/table.ts';
import { Journal, proposeOnce, readText } from '../../../product/server/opened-nodes.ts';
import { all } from '../../actors/opened-actors.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import { base64 } from '../../server/api/served.ts';
import { openMembers, unpackForAll } from './released-data.ts';
import { peersNamed } from './released-peers.ts';
import { ALL_KEYS, expectServersToContinue } from './released-servers.ts';

type Expected = {
  readonly servers: { readonly token: string; readonly users: { root: string; app: string } };
  readonly keys: readonly { readonly key: string }[];
  readonly library: { readonly id: string; readonly machineVersion: number };
  /** Separated by commas, like those of a group. */
  readonly commands: string;
  readonly tables: Readonly<Record<string, TableOptions>>;
  readonly 'order of byRange': readonly string[];
  readonly [group: `group ${string}`]: string;
  /** The value is null if the key was deleted. */
  readonly [table: `table ${string}`]: readonly (readonly [string, unknown])[];
};

const released = unpackForAll<Expected>(5);

it('three servers have every key, their users’ passwords and permissions, and keep a new key', async () => {
  const { directory, expected } = released();
  const { token: clusterToken, users } = expected.servers;
  const app = { name: 'app', password: users.app };
  const ofApp = { key: base64('app/'), range_end: base64('app0') };

  await expectServersToContinue({
    directory,
    folders: { n1: 'n1', n2: 'n2', n3: 'n3' },
    clusterToken,
    kvs: expected.keys,
    root: { name: 'root', password: users.root },
    async expectRest(call) {
      expect((await call('kv/range', ofApp, app)).kvs).toEqual(expected.keys.slice(0, -1));
      await expect(call('kv/range', ALL_KEYS, app)).rejects.toThrow('permission denied');
      await expect(call('kv/range', ofApp)).rejects.toThrow('user name is empty');
    },
  });
});

it('an application’s node has its commands and its version, and keeps a new command', async () => {
  const { directory, expected } = released();
  const { id, machineVersion } = expected.library;
  const commands = expected.commands.replaceAll(',', ' ');
  const peers = await peersNamed([id]);
  const where = { id, dataDir: join(directory, 'library'), clusterToken: expected.servers.token, peers };

  const { members, restart } = await openMembers([id], () =>
    openNode({ ...where, machineVersion, stateMachine: new Journal() }),
  );

  expect(await readText(members[0])).toBe(commands);
  expect(members[0].status().machineVersion).toBe(machineVersion);
  await proposeOnce(members[0], 'new');
  expect(await readText((await restart())[0])).toBe(`${commands} new`);
});

it('three hosts have their groups and tables, and keep new commands, rows and a first map', async () => {
  const { directory, expected } = released();
  const peers = await peersNamed(['h1', 'h2', 'h3']);
  const { token: clusterToken } = expected.servers;

  const { members, restart } = await openMembers(Object.keys(peers), (id) =>
    openHost({ id, dataDir: join(directory, id), clusterToken, peers }),
  );

  for (const group of await expectGroups(members, [])) await proposeOnce(group, 'new');
  for (const table of await expectTables(members, [])) await whenPossible(() => table.set('new', 'new'));
  await whenPossible(() => openMap(members[0], 'settings').set('new', 1));
  const restarted = await restart();
  await expectGroups(restarted, ['new']);
  await expectTables(restarted, ['new']);
  for (const host of restarted)
    expect(await whenPossible(() => openMap(host, 'settings').get('new'))).toBe(1);
});

/** Every host has the released commands, and then `added`. Returns the first host's node of each group. */
function expectGroups(hosts: readonly RaftHost[], added: readonly string[]) {
  return Promise.all(
    ['orders', 'stock'].map(async (name) => {
      const commands = released().expected[`group ${name}`]?.split(',') ?? [];
      const open = (host: RaftHost) => host.openGroup(name, { stateMachine: new Journal() });
      const nodes = await Promise.all(hosts.map(open));
      for (const node of nodes) expect((await readText(node)).split(' ')).toEqual([...commands, ...added]);
      return defined(nodes[0]);
    }),
  );
}

/** The same for tables. The value of an added row is its key. */
function expectTables(hosts: readonly RaftHost[], added: readonly string[]) {
  const { expected } = released();
  return Promise.all(
    Object.entries(expected.tables).map(async ([name, options]) => {
      const rows = [...defined(expected[`table ${name}`]), ...added.map((key) => [key, key] as const)];
      const tables = await Promise.all(
        hosts.map((host) => whenPossible(() => openTable(host, name, options))),
      );
      for (const table of tables) {
        const rowOf = async (key: string) => [key, (await table.get(key)) ?? null];
        expect(await whenPossible(() => Promise.all(rows.map(([key]) => rowOf(key))))).toEqual(rows);
        if (options.splitBy !== 'range') continue;
        const keys = (await whenPossible(() => all(table.entries()))).map(({ key }) => key);
        expect(keys).toEqual([...expected['order of byRange'], ...added]);
      }
      return defined(tables[0]);
    }),
  );
}
