/** Hosts of the last release and of this build share the records of their groups, and pause for a backup. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import * as next from '../../../runtime/entry-points/node.ts';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { checkBackup } from '../../../runtime/node/backup/backup-contents.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { unpack } from '../../runtime/node/storage/released-data.ts';
import { newFile } from '../backup/library-cluster.ts';
import { type Library, NAMES, ThreeMembers } from './edited-library.ts';
import { loadRelease } from './released-source.ts';

it('a nightly backup goes on through a rolling upgrade, in which all hosts know the groups', async () => {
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

  for (const id of NAMES) {
    await start(id, next);
    expect(await backUpOn('n3', file)).toMatchObject({ missing: [], warnings: [], kept: null });
    expect(await backUpOn('n1', newFile(), true)).toMatchObject({ missing: ['the group "audit"'] });
  }

  await running.get('n3')?.host.close();
  await expect(running.get('n2')?.host.openGroup('audit')).rejects.toThrow('it exists on n3');
});

it('a backup of hosts that 0.5.0 has written says that it is not from one moment', async () => {
  const { directory } = unpack(11, ['hosts.backup']);

  const { warnings } = await checkBackup(systemEnvironment, [join(directory, 'hosts.backup')]);

  expect(warnings).toEqual([expect.stringContaining('one moment')]);
});
