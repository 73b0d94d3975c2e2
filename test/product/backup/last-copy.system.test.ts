/** A backup of running hosts keeps the previous file if that has the last copy of a group or a table. */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { openMap } from '../../../runtime/calls/maps/shared-map.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { restoreBackup } from '../../../runtime/node/backup/restore-backup.ts';
import { restoreTable } from '../../../runtime/node/backup/restore-table.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { createTable } from '../../../runtime/tables/create-table.ts';
import { dropTable } from '../../../runtime/tables/drop-table.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { skipIdleTime } from '../../runtime/node/system/quick-environment.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { LibraryCluster, newFile } from './library-cluster.ts';

skipIdleTime();

const ordersOf = (host: RaftHost) => whenPossible(() => openTable(host, 'orders', { splitBy: 'range' }));

async function write(host: RaftHost, value: string): Promise<void> {
  const orders = await ordersOf(host);
  await whenPossible(() => orders.set('day', value));
}

async function backedUp() {
  const [[host], file] = [await (await LibraryCluster.prepare('h1')).hosts(), newFile()];
  await write(host, 'monday');
  await backUp(host, file);
  return { host, file };
}

describe('the previous file is kept', () => {
  it.each(['deleted', 'created again'])('if a group and a table were %s', async (what) => {
    const [h1, h2] = (await (await LibraryCluster.prepare('h1', 'h2')).hosts()) as [RaftHost, RaftHost];
    const create = async (host: RaftHost) => {
      const audit = openMap(await host.openGroup('audit', { members: [host.id] }), 'audit');
      await whenPossible(() => audit.set('host', host.id));
      await write(host, host.id);
    };
    const file = newFile();
    await create(h1);
    await backUp(h1, file);
    const previous = readFileSync(file);
    await h1.removeGroup('audit');
    await dropTable(h1, 'orders');
    if (what === 'created again') await create(h2);

    const { kept } = await backUp(h2, file);

    expect(kept?.only).toEqual(['the group "audit"', 'the table "orders"']);
    expect(readFileSync(`${kept?.file}`)).toEqual(previous);
    expect((await backUp(h2, file)).kept).toBeNull();
  });

  it('if a table is being restored, which the new backup names without being refused for it', async () => {
    const { host, file } = await backedUp();
    await dropTable(host, 'orders');
    await createTable(
      await HostTables.of(host),
      'orders',
      { splitBy: 'range' },
      { restoring: 'crashed', starts: ['' as ByteString] },
    );

    const { kept, missing } = await backUp(host, file);

    expect(kept?.only).toEqual(['the table "orders"']);
    expect(missing).toEqual(['the table "orders", which was being restored']);
    expect(await restoreBackup(file, newDirectory())).toMatchObject({ missing });
    const [restored] = await (await LibraryCluster.restored(file, 'h1')).hosts();
    await expect(openTable(restored, 'orders', { splitBy: 'range' })).rejects.toThrow('being restored');
  });

  it('if a table was restored from an older file', async () => {
    const { host, file: monday } = await backedUp();
    const tuesday = newFile();
    await write(host, 'tuesday');
    await backUp(host, tuesday);
    await dropTable(host, 'orders');
    await restoreTable(host, 'orders', [monday]);

    expect((await backUp(host, tuesday)).kept?.only).toEqual(['the table "orders"']);
    expect((await backUp(host, monday)).kept).toBeNull();
  });
});

it('no file is kept after a restore of the cluster, although its tables are new ones', async () => {
  const { host, file } = await backedUp();
  await dropTable(host, 'orders');
  await write(host, 'tuesday');
  await backUp(host, file);
  const [restored] = await (await LibraryCluster.restored(file, 'h1')).hosts();
  await write(restored, 'wednesday');

  expect((await backUp(restored, file)).kept).toBeNull();
});
