/** The leader of quiesced groups is partitioned away while no client uses them. */

import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { GroupsCalls } from '../../../tools/bench/groups-host.ts';
import { GROUPS_HOST } from '../../../tools/build/built-program.ts';
import { Network } from '../../../tools/verification/torture/network.ts';
import { WorkerProcess } from '../../../tools/verification/torture/worker-process.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const COUNT = 12;
const NAMES = ['h1', 'h2', 'h3'] as const;

/** Three hosts, and the network between them. */
async function openHosts() {
  const dataDir = newDirectory();
  const { network, peers } = await Network.between(NAMES);
  const surroundings = {
    network,
    onReport: () => {},
    onViolation: (message: string) => expect.fail(message),
  };
  const hosts = NAMES.map((id) => {
    const options = { id, peers, dataDir: join(dataDir, id), count: COUNT };
    return new WorkerProcess<object, GroupsCalls>(id, { path: GROUPS_HOST, options }, surroundings);
  });
  onTestFinished(async () => {
    await Promise.all(hosts.map((host) => host.kill()));
    await network.close();
  });
  await Promise.all(hosts.map((host) => host.start()));
  return { hosts, network };
}

it('all groups elect a reachable leader, in whichever direction the connection is cut', async () => {
  const { hosts, network } = await openHosts();
  const look = () => Promise.all(hosts.map((host) => host.ask('idle', 50)));

  for (const lost of ['sent', 'received']) {
    while ((await look()).some(({ resting }) => resting < COUNT));
    const leads = (await look()).map((report) => report.leads);
    const most = leads.indexOf(Math.max(...leads));
    const cuts = NAMES.flatMap((from) => NAMES.map((to) => [from, to] as const));
    network.cut(cuts.filter(([from, to]) => NAMES[most] === (lost === 'sent' ? from : to)));

    const countLed = async () =>
      (await look()).reduce((sum, report, at) => (at === most ? sum : sum + report.leads), 0);
    await expect.poll(countLed).toBeGreaterThanOrEqual(COUNT);
    network.restore();
  }
});
