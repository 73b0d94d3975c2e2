/** Many groups, with each host in a separate process. */

import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { GroupsCalls } from '../../../tools/bench/groups-host.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { GROUPS_HOST } from '../../../tools/build/built-program.ts';
import { WorkerProcess } from '../../../tools/verification/torture/worker-process.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const COUNT = 100;

it('a host that pauses for 300 ms wakes none of its quiesced groups', async () => {
  const directory = newDirectory();
  const peers = await freePeers(['h1', 'h2', 'h3']);
  const hosts = Object.keys(peers).map((id) => {
    const options = { id, peers, dataDir: join(directory, id), count: COUNT };
    const host = new WorkerProcess<object, GroupsCalls>(id, { path: GROUPS_HOST, options });
    onTestFinished(() => host.kill());
    return host;
  });
  await Promise.all(hosts.map((host) => host.start()));
  const restingIn = async () => {
    const reports = await Promise.all(hosts.map((host) => host.ask('idle', 200)));
    return reports.map(({ resting }) => resting);
  };
  while ((await restingIn()).some((count) => count < COUNT));

  hosts[0]?.signal('SIGSTOP');
  await pause(300);
  hosts[0]?.signal('SIGCONT');

  for (let look = 1; look <= 4; look += 1) expect(await restingIn()).toEqual([COUNT, COUNT, COUNT]);
});
