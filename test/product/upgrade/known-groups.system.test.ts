/** Hosts of the previous release keep no records of their groups, and cannot pause for a backup. */

import { expect, it } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import * as next from '../../../runtime/entry-points/node.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { checkBackup } from '../../../runtime/node/backup/backup-contents.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newFile } from '../backup/library-cluster.ts';
import { type Library, NAMES, ThreeMembers } from './edited-library.ts';
import { loadRelease } from './released-source.ts';

it('a nightly backup goes on through a rolling upgrade, after which all hosts know the groups', async () => {
  const { library: earlier } = await loadRelease();
  const cluster = await ThreeMembers.prepare('openHost');
  const running = new Map<string, { host: RaftHost; library: Library }>();
  const start = async (id: string, library: Library) => {
    const host = (await cluster.start(id, library)) as RaftHost;
    running.set(id, { host, library });
    const names = id === 'n3' ? ['orders', 'audit'] : ['orders'];
    for (const name of names) {
      const group = await host.openGroup(name, name === 'audit' ? { members: ['n3'] } : {});
      await whenPossible(() => library.openMap(group, 'notes').set(id, 1));
    }
    await whenPossible(() => cluster.mapOn(id).set(id, 1));
  };
  const file = newFile();
  const backUpOn = (id: string, path: string, allowMissing = false) => {
    const { host, library } = running.get(id) as { host: RaftHost; library: Library };
    return whenPossible(() => library.backUp(host, path, { allowMissing }));
  };
  await Promise.all(NAMES.map((id) => start(id, earlier)));
  await backUpOn('n3', file);
  expect((await checkBackup(systemEnvironment, [file])).warnings).toEqual([
    expect.stringContaining('one moment'),
  ]);

  for (const id of NAMES) {
    await start(id, next);
    expect(await backUpOn('n3', file)).toMatchObject({ missing: [], kept: null });
    expect(await backUpOn('n1', newFile(), true)).toMatchObject({ missing: ['the group "audit"'] });
  }

  await running.get('n3')?.host.close();
  await expect(running.get('n2')?.host.openGroup('audit')).rejects.toThrow('it exists on n3');
});

it('an upgraded host neither founds nor takes for deleted a group that only old hosts still have', async () => {
  const { library: earlier } = await loadRelease();
  const cluster = await ThreeMembers.prepare('openHost');
  const start = (id: string) => cluster.start(id, id === 'n1' ? next : earlier) as Promise<RaftHost>;
  const [n1, n2, n3] = await Promise.all([start('n1'), start('n2'), start('n3')]);
  const [stock] = await Promise.all([n1, n2, n3].map((host) => host.openGroup('stock')));
  await n2.openGroup('audit', { members: ['n2'] });
  await whenPossible(() => next.openMap(defined(stock), 'notes').set('a', 1));
  await whenPossible(() => next.backUp(n1, newFile(), { allowMissing: true }));

  await n1.removeGroup('stock');
  const second = await n1.openGroup('audit', { members: ['n1'] });

  expect(n1.knownGroups.records.deletedHistories).toEqual([]);
  await expect(next.openMap(second, 'notes').get('a')).rejects.toThrow(/n2 has not.*previous release/);
});

it('a group that was moved before the upgrade, and has been closed since, is not overlooked', async () => {
  const { library: earlier } = await loadRelease();
  const cluster = await ThreeMembers.prepare('openHost');
  const start = (id: string, library: Library) => cluster.start(id, library) as Promise<RaftHost>;
  const [n1, n2] = await Promise.all([start('n1', earlier), start('n2', earlier), start('n3', earlier)]);
  const options = { members: ['n1', 'n2'], priorities: { n1: 1 } };
  const [audit] = await Promise.all([n1.openGroup('audit', options), n2.openGroup('audit', options)]);
  await expect.poll(() => audit.status().leaderId).toBe('n1');
  await whenPossible(() => audit.reconfigure([{ kind: 'remove', id: 'n2' }]));
  await n2.removeGroup('audit');

  const hosts: RaftHost[] = [];
  for (const id of NAMES) hosts.push(await start(id, next));
  const host = defined(hosts[1]);
  await whenPossible(() => cluster.mapOn('n2').set('a', 1));

  const { missing } = await whenPossible(() => next.backUp(host, newFile(), { allowMissing: true }));
  expect(missing).toEqual(['the group "audit"']);
});

it('a group that is deleted while a host is rolled back is not missed', async () => {
  const { library: earlier } = await loadRelease();
  const cluster = await ThreeMembers.prepare('openHost');
  const options = { machineVersionDelayMs: 3_600_000 };
  const start = (id: string, library: Library) => cluster.start(id, library, options) as Promise<RaftHost>;
  const [n1, , n3] = await Promise.all([start('n1', next), start('n2', earlier), start('n3', next)]);
  const [stock, audit] = await Promise.all([
    n1.openGroup('stock', { members: ['n1'] }),
    n3.openGroup('audit', { members: ['n3'] }),
  ]);
  for (const group of [stock, audit]) await whenPossible(() => next.openMap(group, 'notes').set('a', 1));

  await (await start('n3', earlier)).removeGroup('audit');

  const missing = async () => (await next.backUp(n1, newFile(), { allowMissing: true })).missing;
  await expect.poll(missing).toEqual([]);
});
