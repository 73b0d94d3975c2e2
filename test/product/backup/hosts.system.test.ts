/** Backups of hosts, the recovery from a survivor, and new clusters from both. */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openMachine } from '../../../runtime/calls/machines/open-machine.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { connect, openTable as openRemoteTable } from '../../../runtime/entry-points/client.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { backUp, streamBackup } from '../../../runtime/node/backup/back-up.ts';
import { saveBackup } from '../../../runtime/node/backup/backup-contents.ts';
import type { BackupSink } from '../../../runtime/node/backup/backup-file.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { restoreTable } from '../../../runtime/node/backup/restore-table.ts';
import { saveTables } from '../../../runtime/node/backup/save-tables.ts';
import { environmentOf } from '../../../runtime/node/data-directory/member-parts.ts';
import { dropTable } from '../../../runtime/tables/drop-table.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { skipIdleTime } from '../../runtime/node/system/quick-environment.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { bank, CLIENT_SECRET, LibraryCluster, newCounter, newFile } from './library-cluster.ts';

skipIdleTime();

const TABLES = { orders: 'range', carts: 'hash' } as const;
const tableOf = (host: RaftHost, name: keyof typeof TABLES) =>
  whenPossible(() => openTable(host, name, { splitBy: TABLES[name] }));
const tokenOf = (host: RaftHost) => whenPossible(() => host.locks.request('invoice', ({ token }) => token));

async function filledHosts() {
  const cluster = await LibraryCluster.prepare('h1', 'h2', 'h3');
  const hosts = await cluster.hosts();
  for (const name of ['orders', 'carts'] as const) {
    const [table] = await Promise.all(hosts.map((host) => tableOf(host, name)));
    await whenPossible(async () => await table?.set('ann', name));
  }
  await whenPossible(() => openMap(hosts[0], 'settings').set('colour', 'green'));
  await openMachine(hosts[0], bank).commands.deposit({ name: 'ann', amount: 7 });
  return { cluster, hosts };
}

const FILLED = ['orders', 'carts', 'green', 7];
const dataOf = (host: RaftHost) =>
  whenPossible(async () => [
    await (await tableOf(host, 'orders')).get('ann'),
    await (await tableOf(host, 'carts')).get('ann'),
    await openMap(host, 'settings').get('colour'),
    await openMachine(host, bank).state.balances.get('ann'),
  ]);

const openCounters = (hosts: readonly RaftHost[]) =>
  Promise.all(hosts.map((host) => host.openGroup('counter', { stateMachine: newCounter() })));

it('one file restores the tables, maps, machines and groups on other hosts, which can then grow', async () => {
  const { hosts } = await filledHosts();
  const [counter] = await openCounters(hosts);
  const count = await whenPossible(async () => await counter?.propose(Buffer.of(1)));
  const file = newFile();
  const { items } = await whenPossible(() => backUp(hosts[0], file));
  const oldToken = await tokenOf(hosts[0]);

  const cluster = await LibraryCluster.restored(file, 'x', 'y', 'z');
  const restored = await cluster.hosts();

  expect(items).toHaveLength(4);
  for (const host of restored) expect(await dataOf(host)).toEqual(FILLED);
  for (const node of await openCounters(restored))
    expect(await whenPossible(() => node.read(Buffer.of(0)))).toEqual(count);
  expect(await tokenOf(restored[0])).toBeGreaterThan(oldToken);
  expect(await dataOf(await cluster.host('joined'))).toEqual(FILLED);
  await expect.poll(() => tablesStatus(restored[0])).toMatchObject({ isSettled: true });
});

it('a majority of the hosts finishes the restore, and a late one does not wait for a dropped table', async () => {
  const file = newFile();
  const { hosts } = await filledHosts();
  await whenPossible(() => backUp(hosts[0], file));
  const cluster = await LibraryCluster.restored(file, 'x', 'y', 'z');

  const [x] = await Promise.all([cluster.host('x'), cluster.host('y')]);
  expect(await dataOf(x)).toEqual(FILLED);
  await whenPossible(() => dropTable(x, 'carts'));
  const late = await cluster.host('z');

  expect((await tablesStatus(late)).tables.map(({ name }) => name)).toEqual(['orders']);
});

it.each(['restored', 'created again'])(
  'a running client does not mix up tables in a cluster that is %s',
  async (how) => {
    const [cluster, file] = [await LibraryCluster.prepare('h1'), newFile()];
    const create = async (names: readonly string[]) => {
      const host = await cluster.host('h1');
      for (const name of names)
        await (await whenPossible(() => openTable(host, name, { splitBy: 'range' }))).set('name', name);
      return host;
    };
    const old = await create(['dropped', 'a', 'b']);
    await dropTable(old, 'dropped');
    await backUp(old, file);
    const client = connect({
      endpoints: [cluster.endpointOf('h1')],
      secret: CLIENT_SECRET,
      requestTimeoutMs: 500,
    });
    onTestFinished(() => client.close());
    const table = await whenPossible(() => openRemoteTable(client, 'a'));
    await whenPossible(() => table.set('other', 1));
    await old.close();
    rmSync(cluster.dataDirOf('h1'), { recursive: true });
    if (how === 'restored') await restoreBackup(file, cluster.dataDirOf('h1'));

    const host = await create(how === 'restored' ? [] : ['a', 'b']);

    const expected = how === 'restored' ? /^a$/ : /OtherHistoryError/;
    await expect.poll(() => table.get('name').catch(String)).toMatch(expected);
    expect(await (await openTable(host, 'a', { splitBy: 'range' })).get('other')).toBeUndefined();
  },
);

it('one table can be restored from the backup of the cluster, which a node refuses', async () => {
  const file = newFile();
  const { hosts } = await filledHosts();
  await whenPossible(() => backUp(hosts[0], file));
  await whenPossible(() => dropTable(hosts[0], 'carts'));

  await restoreTable(hosts[0], 'carts', [file]);

  expect(await dataOf(hosts[0])).toEqual(FILLED);
  await expect(restoreTable(hosts[0], 'cart', [file])).rejects.toThrow('has no table of that name');
  await expect((await LibraryCluster.restored(file, 'n1')).node('n1')).rejects.toThrow('Use openHost');
});

it('a backup fails if a table is dropped meanwhile, and keeps the previous file', async () => {
  const [file, host] = [newFile(), await (await LibraryCluster.prepare('h1')).host('h1')];
  await (await tableOf(host, 'orders')).set('ann', 1);
  await backUp(host, file);
  const previous = readFileSync(file);
  const dropAndWrite = async (sink: BackupSink, bytes: Uint8Array, offset: number) => {
    if (offset === 0) await dropTable(host, 'orders');
    await sink(bytes, offset);
  };

  const backup = saveBackup(environmentOf(host), file, (sink) =>
    streamBackup(host, (bytes, offset) => dropAndWrite(sink, bytes, offset), {}),
  );

  await expect(backup).rejects.toMatchObject({ name: 'TableDroppedError' });
  expect(readFileSync(file)).toEqual(previous);
});

it('a group on other hosts is not left out silently, and their backups can be combined', async () => {
  const [h1, h2] = (await (await LibraryCluster.prepare('h1', 'h2')).hosts()) as [RaftHost, RaftHost];
  const group = await h2.openGroup('own', { members: ['h2'] });
  await whenPossible(() => openMap(group, 'notes').set('key', 'value'));
  await whenPossible(() => openMap(h1, 'settings').get('colour'));
  const files = [newFile(), newFile()] as const;

  await expect(backUp(h1, files[0])).rejects.toThrow('was written, but lacks the group "own"');
  await whenPossible(() => backUp(h1, files[0], { allowMissing: true }));
  await expect(restoreBackup(files[0], newDirectory())).rejects.toThrow('the backup lacks the group "own"');
  await whenPossible(() => backUp(h2, files[1]));
  const [, again] = await (await LibraryCluster.restored(files, 'h1', 'h2')).hosts();

  const restored = await (again as RaftHost).openGroup('own', { members: ['h2'] });
  expect(await whenPossible(() => openMap(restored, 'notes').get('key'))).toBe('value');
});

it('the directory of one survivor restores everything but a byte-level state machine, which is named', async () => {
  const { cluster, hosts } = await filledHosts();
  const [counter] = await openCounters(hosts);
  await whenPossible(async () => await counter?.propose(Buffer.of(1)));
  const survivor = hosts[0];
  const oldToken = await tokenOf(survivor);
  await dataOf(survivor);
  await Promise.all(hosts.map((host) => host.close()));
  const outputDir = join(newDirectory(), 'saved');

  const { tables, groups } = await saveTables({
    dataDir: cluster.dataDirOf('h1'),
    outputDir,
    onProgress() {},
  });

  expect(groups?.skipped).toEqual([expect.stringContaining('the group "counter"')]);
  await expect(restoreBackup(`${groups?.file}`, newDirectory())).rejects.toThrow('the table "orders"');
  const next = await LibraryCluster.prepare('x');
  const files = [...tables.map(({ file }) => file), `${groups?.file}`];
  await restoreBackup(files, next.dataDirOf('x'), { allowMissing: true });
  const [x] = await next.hosts();
  expect(await dataOf(x)).toEqual(FILLED);
  expect(await tokenOf(x)).toBeGreaterThan(oldToken);
});
