/** The group of locks, maps and typed machines follows the hosts while some still run commit 0d10d03f. */

import { expect, it } from 'vitest';
import { DIRECTORY, SHARED_GROUP } from '../../../runtime/groups/raft-host.ts';
import { openMap } from '../../../runtime/member/maps/shared-map.ts';
import type { openHost } from '../../../runtime/node/open/hosts/open-host.ts';
import { retireHost } from '../../../runtime/tables/host-operations.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { buildReleasedProgram } from '../../../tools/verification/torture/released-program.ts';
import { OpenedHosts, whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { releasedLibrarySource } from './released-source.ts';

it.each([
  { directory: 'h1', shared: 'h2' },
  { directory: 'h2', shared: 'h1' },
] as const)(
  'h3 retires while $directory leads the directory, $shared the group, and h1 is old',
  async (leaders) => {
    const path = await buildReleasedProgram(releasedLibrarySource, newDirectory(), 'library.ts');
    const released: { openHost: typeof openHost } = await import(path);
    const hosts = await OpenedHosts.stopped({ onFailure: () => undefined });
    const founders = [
      await hosts.startWith(released.openHost, 'h1'),
      await hosts.start('h2'),
      await hosts.start('h3'),
    ];
    await Promise.all(founders.map((host) => host.sharedNode()));
    await whenPossible(() => openMap<number>(hosts.host('h2'), 'prices').set('pear', 3));
    const joined = await hosts.join('h2');
    await expect.poll(async () => (await tablesStatus(joined)).isSettled).toBe(true);
    for (const [group, leader] of [
      [DIRECTORY, leaders.directory],
      [SHARED_GROUP, leaders.shared],
    ] as const)
      await whenPossible(async () => {
        const nodes = founders.map((host) => host.openNodes.get(group));
        const node = nodes.find((each) => each?.status().leaderId === each?.id);
        if (node?.id !== leader) await node?.transferLeadership(leader);
        expect(node?.status().leaderId).toBe(leader);
      });

    await whenPossible(() => retireHost(joined, 'h3'));

    const votersOnJoined = async () => (await joined.sharedNode()).status().configuration.voters;
    await expect.poll(votersOnJoined).toEqual(['h1', 'h2', 'h4']);
    expect(await whenPossible(() => openMap(joined, 'prices').get('pear'))).toBe(3);
  },
);
