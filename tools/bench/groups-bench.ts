/** Measures many groups in three processes: idle, busy, after a restart, and after a process was killed. */

import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { GROUPS_HOST } from '../build/built-program.ts';
import { ForkedProgram } from '../lib/subprocess.ts';
import type { GroupsHostOptions, GroupsReport, GroupsRequest } from './groups-messages.ts';
import { progress } from './progress.ts';
import { freePeers, withServers } from './with-servers.ts';

const NAMES = ['h1', 'h2', 'h3'] as const;
const IDLE_MS = 5000;
/** Groups are quiesced a few seconds after their last use. */
const SETTLE_MS = 5000;
const BUSY_MS = 4000;
/** Time for the JIT to compile hot code, which takes longer with many groups. */
const WARM_UP_MS = 8000;
const CALLERS_PER_HOST = 100;
/** The number of groups whose total throughput is compared with that of a single group. */
const BUSY_GROUPS = 100;

export type GroupsFigures = Awaited<ReturnType<typeof benchGroups>>;

export async function benchGroups(count: number) {
  progress('puts into one group');
  const alone = await withHosts(1, (hosts) => putsPerSecond(hosts));
  progress(`puts into ${BUSY_GROUPS} groups`);
  const busy = await withHosts(BUSY_GROUPS, (hosts) => putsPerSecond(hosts));
  return await withHosts(count, async (hosts) => {
    progress(`${count} idle groups`);
    await pause(SETTLE_MS);
    const idle = await requestAll(hosts, { kind: 'idle', forMs: IDLE_MS }, 'idle');
    const most = idle.reduce((best, { leads }, at) => (leads > (idle[best]?.leads ?? 0) ? at : best), 0);
    progress('a process is killed');
    const killed = hosts[most] as GroupsHost;
    await killed.kill();
    const beganMs = performance.now();
    await (hosts.find((host) => host !== killed) as GroupsHost).request({ kind: 'reach all' }, 'reach all');
    const takeoverSeconds = (performance.now() - beganMs) / 1000;
    progress('it restarts');
    const restarted = await killed.start();
    return {
      count,
      putsPerSecond: { alone, busyGroups: BUSY_GROUPS, busy },
      idle: {
        cores: Math.max(...idle.map(({ cores }) => cores)),
        memoryBytes: Math.max(...idle.map(({ memoryBytes }) => memoryBytes)),
      },
      killed: { leaders: idle[most]?.leads ?? 0, takeoverSeconds },
      restart: restarted,
    };
  });
}

export function linesOfGroups({ count, putsPerSecond: puts, idle, killed, restart }: GroupsFigures) {
  const ratio = (puts.busy / puts.alone).toFixed(2);
  return [
    `throughput in puts/s: ${Math.round(puts.alone)} in one group, ${Math.round(puts.busy)} in ${puts.busyGroups} groups (${ratio}×)`,
    `${count} idle groups: ${idle.cores.toFixed(3)} of a core, ${Math.round(idle.memoryBytes / 2 ** 20)} MiB per process`,
    `a process with ${killed.leaders} leaders is killed: every group has accepted a put after ${killed.takeoverSeconds.toFixed(1)} s`,
    `restart: open after ${restart.opened.toFixed(1)} s, all leaders known after ${restart.settled.toFixed(1)} s`,
  ];
}

class GroupsHost extends ForkedProgram<GroupsRequest, GroupsReport> {
  constructor(options: GroupsHostOptions) {
    super({ path: GROUPS_HOST, options });
  }

  /** Resolves with the seconds until its groups were open, and until they had leaders. */
  async start() {
    this.fork();
    const { seconds: opened } = await this.next('opened');
    const { seconds: settled } = await this.next('settled');
    return { opened, settled };
  }
}

async function withHosts<Result>(
  count: number,
  use: (hosts: readonly GroupsHost[]) => Promise<Result>,
): Promise<Result> {
  const peers = await freePeers(NAMES);
  return withServers(
    (folder) => NAMES.map((id) => new GroupsHost({ id, dataDir: join(folder, id), peers, count })),
    use,
  );
}

function requestAll<Kind extends GroupsReport['kind']>(
  hosts: readonly GroupsHost[],
  request: GroupsRequest,
  kind: Kind,
) {
  return Promise.all(hosts.map((host) => host.request(request, kind)));
}

async function putsPerSecond(hosts: readonly GroupsHost[]): Promise<number> {
  const request = { kind: 'puts', forMs: BUSY_MS, callers: CALLERS_PER_HOST } as const;
  await requestAll(hosts, { ...request, forMs: WARM_UP_MS }, 'puts');
  const reports = await requestAll(hosts, request, 'puts');
  return reports.reduce((sum, { perSecond }) => sum + perSecond, 0);
}
