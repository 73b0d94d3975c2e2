/** Hosts of commit 0d10d03f open the directory only if their own program uses it. */

import { expect, it } from 'vitest';
import { DIRECTORY } from '../../../runtime/groups/raft-host.ts';
import type { openHost } from '../../../runtime/node/open/hosts/open-host.ts';
import { buildReleasedProgram } from '../../../tools/verification/torture/released-program.ts';
import { OpenedHosts } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { releasedLibrarySource } from './released-source.ts';

const NAMES = ['h1', 'h2', 'h3'] as const;

it('hosts with a directory that their program no longer uses are upgraded one by one, and back', async () => {
  const path = await buildReleasedProgram(releasedLibrarySource, newDirectory(), 'library.ts');
  const released: { openHost: typeof openHost } = await import(path);
  const hosts = await OpenedHosts.stopped({ machineVersionDelayMs: 2 ** 30 });
  const startOld = (name: (typeof NAMES)[number]) => hosts.startWith(released.openHost, name);
  const nodes = await Promise.all(NAMES.map(async (name) => (await startOld(name)).openOwnGroup(DIRECTORY)));
  await expect.poll(() => nodes.every((node) => node.status().hasRecovered)).toBe(true);
  await hosts.close();
  for (const name of NAMES) await startOld(name);
  // That commit has no isReady().
  const areReady = () => NAMES.map((name) => hosts.host(name).isReady?.() ?? true);

  for (const start of [(name: (typeof NAMES)[number]) => hosts.start(name), startOld])
    for (const name of NAMES) {
      await hosts.stop(name);
      await start(name);

      await expect.poll(areReady).toEqual([true, true, true]);
    }
});
