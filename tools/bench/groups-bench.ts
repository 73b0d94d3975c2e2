/** Measures many groups in three processes: idle, busy, after a restart, and after a process was killed. */

import { setTimeout as pause } from 'node:timers/promises';
import { GROUPS_HOST } from '../build/built-program.ts';
import type { WorkerProcess } from '../verification/torture/worker-process.ts';
import { benchOperations, linesOfOperations } from './group-operations-bench.ts';
import type { GroupsCalls } from './groups-host.ts';
import { progress } from './progress.ts';
import { withMembers } from './with-servers.ts';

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

type GroupsHost = WorkerProcess<object, GroupsCalls>;

export type GroupsFigures = Awaited<ReturnType<typeof benchGroups>>;

export async function benchGroups(count: number) {
  progress('puts into one group');
  const alone = await withHosts(1, putsPerSecond);
  progress(`puts into ${BUSY_GROUPS} groups`);
  const busy = await withHosts(BUSY_GROUPS, putsPerSecond);
  const operations = [await benchOperations(Math.ceil(count / 10)), await benchOperations(count)] as const;
  return await withHosts(count, async (hosts) => {
    progress(`${count} idle groups`);
    await pause(SETTLE_MS);
    const idle = await Promise.all(hosts.map((host) => host.ask('idle', IDLE_MS)));
    const most = idle.reduce((best, { leads }, at) => (leads > (idle[best]?.leads ?? 0) ? at : best), 0);
    progress('a process is killed');
    const killed = hosts[most] as GroupsHost;
    await killed.kill();
    const beganMs = performance.now();
    await (hosts.find((host) => host !== killed) as GroupsHost).ask('reachAll');
    const takeoverSeconds = (performance.now() - beganMs) / 1000;
    progress('it restarts');
    await killed.start();
    return {
      count,
      operations,
      putsPerSecond: { alone, busyGroups: BUSY_GROUPS, busy },
      idle: {
        cores: Math.max(...idle.map(({ cores }) => cores)),
        memoryBytes: Math.max(...idle.map(({ memoryBytes }) => memoryBytes)),
      },
      killed: { leaders: idle[most]?.leads ?? 0, takeoverSeconds },
      restart: await killed.ask('startup'),
    };
  });
}

export function linesOfGroups(figures: GroupsFigures) {
  const { count, putsPerSecond: puts, idle, killed, restart, operations } = figures;
  const ratio = (puts.busy / puts.alone).toFixed(2);
  return [
    `throughput in puts/s: ${Math.round(puts.alone)} in one group, ${Math.round(puts.busy)} in ${puts.busyGroups} groups (${ratio}×)`,
    `${count} idle groups: ${idle.cores.toFixed(3)} of a core, ${Math.round(idle.memoryBytes / 2 ** 20)} MiB per process`,
    `a process with ${killed.leaders} leaders is killed: every group has accepted a put after ${killed.takeoverSeconds.toFixed(1)} s`,
    `restart: open after ${restart.opened.toFixed(1)} s, all leaders known after ${restart.settled.toFixed(1)} s`,
    ...linesOfOperations(...operations),
  ];
}

function withHosts<Result>(count: number, use: (hosts: readonly GroupsHost[]) => Promise<Result>) {
  return withMembers(NAMES, { path: GROUPS_HOST, options: { count } }, use);
}

async function putsPerSecond(hosts: readonly GroupsHost[]): Promise<number> {
  const run = (forMs: number) =>
    Promise.all(hosts.map((host) => host.ask('putsPerSecond', forMs, CALLERS_PER_HOST)));
  await run(WARM_UP_MS);
  return (await run(BUSY_MS)).reduce((sum, perSecond) => sum + perSecond, 0);
}
