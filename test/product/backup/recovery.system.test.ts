/** The manual's steps after the loss of a majority of hosts: save the survivors, and add the last backup. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { backUpTable } from '../../../runtime/node/backup/back-up-table.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { restoreTable } from '../../../runtime/node/backup/restore-table.ts';
import { saveTables } from '../../../runtime/node/backup/save-tables.ts';
import { dropTable } from '../../../runtime/tables/drop-table.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { skipIdleTime } from '../../runtime/node/system/quick-environment.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { LibraryCluster, newFile } from './library-cluster.ts';

skipIdleTime();

const ordersOf = (host: RaftHost) => whenPossible(() => openTable(host, 'orders', { splitBy: 'range' }));
const mapOf = async (host: RaftHost, group: string) =>
  openMap(host.openNodes.get(group) ?? (await host.openGroup(group, { members: [host.id] })), 'days');
const dataOf = async (host: RaftHost, group: string) =>
  [await ordersOf(host), openMap(host, 'days'), await mapOf(host, group)] as const;

async function write(host: RaftHost, group: string, day: string): Promise<void> {
  for (const data of await dataOf(host, group)) await whenPossible(() => data.set('day', day));
}

async function read(host: RaftHost, group: string) {
  return await Promise.all((await dataOf(host, group)).map((data) => whenPossible(() => data.get('day'))));
}

async function start(...files: string[]) {
  const cluster = await (files.length > 0
    ? LibraryCluster.restored(files, 'h1', 'h2')
    : LibraryCluster.prepare('h1', 'h2'));
  const [h1, h2] = (await cluster.hosts()) as [RaftHost, RaftHost];
  // A table gets replicas only on the hosts that have joined the directory.
  await Promise.all([h1, h2].map((host) => whenPossible(() => tablesStatus(host))));
  /** Stops both hosts, and resolves with all files in the directory. */
  const save = async (id: string, outputDir = newDirectory()) => {
    await Promise.all([h1.close(), h2.close()]);
    await saveTables({ dataDir: cluster.dataDirOf(id), outputDir, onProgress() {} });
    return readdirSync(outputDir).map((name) => join(outputDir, name));
  };
  return { cluster, h1, h2, save };
}

function skipOneDay(): void {
  const { now } = Date;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 86_400_000);
  onTestFinished(() => clock.mockRestore());
}

it('a group of a lost host comes from backups of any age, and the restore says so', async () => {
  const [{ h1, h2, save }, older, last] = [await start(), newFile(), newFile()];
  await write(h2, 'audit', 'monday');
  await backUp(h2, older);
  await write(h1, 'own', 'tuesday');
  skipOneDay();
  await backUp(h1, last, { allowMissing: true });
  await write(h1, 'own', 'wednesday');
  const saved = await save('h1');

  const alone = await restoreBackup(saved, newDirectory()).catch(String);
  const { warnings } = await restoreBackup([...saved, last, older], newDirectory());
  const next = await start(...saved, last, older);

  expect(alone).toMatch(/Cannot restore everything.*the group "audit"/);
  expect(warnings).toEqual([
    expect.stringContaining('only on lost hosts'),
    `Only as recent as the backup ${older}: the group "audit".`,
  ]);
  expect(await read(next.h1, 'own')).toEqual(['wednesday', 'wednesday', 'wednesday']);
  expect((await read(next.h2, 'audit')).at(-1)).toBe('monday');
  expect((await backUp(next.h1, last, { allowMissing: true })).kept).toBeNull();
});

it('a table that was recovered with gaps does not replace the backup that has them', async () => {
  const [{ h1, save }, last] = [await start(), newFile()];
  const table = await whenPossible(() => openTable(h1, 'single', { splitBy: 'range', copies: 1 }));
  await table.split('m');
  await table.move('a', ['h1']);
  await table.move('m', ['h2']);
  await backUp(h1, last);
  const cluster = await LibraryCluster.prepare('h1');

  await restoreBackup(await save('h1'), cluster.dataDirOf('h1'), { allowMissing: true });
  const [host] = await cluster.hosts();

  expect((await whenPossible(() => backUp(host, last))).kept?.only).toEqual(['the table "single"']);
});

it('the backup of a table that was restored in its own cluster can be restored in turn', async () => {
  const [{ h1 }, file] = [await start(), newFile()];
  await (await ordersOf(h1)).set('day', 'monday');

  for (const _ of ['first', 'second']) {
    await backUpTable(await ordersOf(h1), file);
    await dropTable(h1, 'orders');
    await restoreTable(h1, 'orders', [file]);
  }

  expect(await (await ordersOf(h1)).get('day')).toBe('monday');
});

it('a group comes back from a file that was kept before a recovery', async () => {
  const [{ h1, h2, save }, file] = [await start(), newFile()];
  await write(h2, 'audit', 'monday');
  await backUp(h2, file);
  await write(h1, 'own', 'monday');
  const [saved, recovery] = [await save('h1'), await LibraryCluster.prepare('h1', 'h2')];
  for (const id of recovery.founders)
    await restoreBackup(saved, recovery.dataDirOf(id), { allowMissing: true });
  const [recovered] = await recovery.hosts();
  await write(recovered, 'own', 'tuesday');
  const { kept } = await backUp(recovered, file);
  const next = await LibraryCluster.prepare('h1', 'h2');

  for (const id of next.founders)
    await restoreBackup([file, defined(kept).file], next.dataDirOf(id), { allowMissing: true });

  const [, host] = await next.hosts();
  expect(await read(defined(host), 'audit')).toEqual(['tuesday', 'tuesday', 'monday']);
});

it('the last backup may be the one from which the lost cluster was restored', async () => {
  const [old, file] = [await start(), newFile()];
  await write(old.h1, 'own', 'monday');
  const table = await ordersOf(old.h1);
  await table.set('zone', 'monday');
  await table.split('m');
  await backUp(old.h1, file);
  const { h1, save } = await start(file);
  await write(h1, 'own', 'tuesday');
  await (await ordersOf(h1)).move('zone', ['h2']);

  const next = await start(file, ...(await save('h1')));

  expect(await read(next.h1, 'own')).toEqual(['tuesday', 'tuesday', 'tuesday']);
  expect(await (await ordersOf(next.h1)).get('zone')).toBe('monday');
  expect((await backUp(next.h1, file)).kept).toBeNull();
});

it('a group that was created again on another host replaces the one in an older backup', async () => {
  const [{ h1, h2, save }, file] = [await start(), newFile()];
  for (let count = 0; count < 10; count += 1) await write(h2, 'own', 'monday');
  await backUp(h2, file);
  await h2.removeGroup('own');
  await write(h1, 'own', 'tuesday');
  const { kept } = await backUp(h1, file);

  const next = await start(`${kept?.file}`, file, ...(await save('h1')));

  expect((await read(next.h1, 'own')).at(-1)).toBe('tuesday');
});

it('the files that a repeated save has kept do not get in the way', async () => {
  const [{ cluster, h1, save }, outputDir] = [await start(), newDirectory()];
  await write(h1, 'own', 'monday');
  await save('h1', outputDir);
  const hosts = await cluster.hosts();
  await whenPossible(() => dropTable(hosts[0], 'orders'));
  await write(hosts[0], 'own', 'tuesday');
  await Promise.all(hosts.map((host) => host.close()));

  const saved = await save('h1', outputDir);

  expect(saved).toContainEqual(expect.stringContaining('orders.h1.table.kept-1-'));
  expect(await read((await start(...saved)).h1, 'own')).toEqual(['tuesday', 'tuesday', 'tuesday']);
});

it('a name that a restore has only reserved is not saved, and is missed while its group exists', async () => {
  const [old, file] = [await start(), newFile()];
  await write(old.h2, 'audit', 'monday');
  await backUp(old.h2, file);
  const { save } = await start(file);

  const { items, missing } = await restoreBackup(await save('h1'), newDirectory(), { allowMissing: true });

  expect(items.map(({ item }) => item)).toEqual(['maps and machines', 'the table "orders"']);
  expect(missing).toEqual(['the group "audit"']);
});
