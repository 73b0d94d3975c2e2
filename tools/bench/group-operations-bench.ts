/** Backs up, rotates, restores and restarts three hosts with many groups. */

import { copyFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { datedFileOf, pruneDatedFiles } from '../../runtime/node/backup/dated-files.ts';
import { restoreBackup } from '../../runtime/node/backup/restore-backup.ts';
import { systemEnvironment } from '../../runtime/node/system/system-environment.ts';
import { GROUPS_HOST } from '../build/built-program.ts';
import type { WorkerProcess } from '../verification/torture/worker-process.ts';
import type { GroupsCalls } from './groups-host.ts';
import { progress } from './progress.ts';
import { type MemberOptions, withMembers } from './with-servers.ts';

const NAMES = ['h1', 'h2', 'h3'] as const;
/** A day of hourly backups. */
const KEPT_FILES = 24;
const HOUR_MS = 3_600_000;
const POLL_INTERVAL_MS = 100;
const STEPS = ['first backup', 'next backup', 'rotation', 'restore', 'restart'] as const;

type GroupsHost = WorkerProcess<object, GroupsCalls>;
type Operations = Awaited<ReturnType<typeof benchOperations>>;

const dataDirOf = ({ program }: GroupsHost) => (program.options as MemberOptions).dataDir;

export function benchOperations(count: number) {
  progress(`backups and restarts of ${count} groups`);
  return withMembers(
    NAMES,
    { path: GROUPS_HOST, options: { count } },
    async (hosts: readonly GroupsHost[]) => {
      const first = hosts[0] as GroupsHost;
      const file = join(dirname(dataDirOf(first)), 'groups.backup');
      await first.ask('reachAll');
      const backups = [await backUpIdle(hosts, file), await backUpIdle(hosts, file)] as const;
      const seconds: Record<(typeof STEPS)[number], number> = {
        'first backup': backups[0].seconds,
        'next backup': backups[1].seconds,
        rotation: await rotate(file),
        restore: await restart(hosts, file),
        restart: await restart(hosts),
      };
      return {
        count,
        seconds,
        savedGroups: Math.min(...backups.map(({ savedGroups }) => savedGroups)),
        elections: backups[0].elections + backups[1].elections,
        longestTurnMs: Math.max(...backups.map(({ longestTurnMs }) => longestTurnMs)),
      };
    },
  );
}

export function linesOfOperations(few: Operations, many: Operations): readonly string[] {
  const lineOf = (step: (typeof STEPS)[number]) => {
    const [small, large] = [few.seconds[step], many.seconds[step]];
    const ratio = (large / small).toFixed(1);
    return `${step}: ${large.toFixed(2)} s, against ${small.toFixed(2)} s for ${few.count} groups (${ratio}×)`;
  };
  return [
    ...STEPS.map(lineOf),
    `the backups have ${many.savedGroups} groups, and caused ${many.elections} elections; the longest turn took ${many.longestTurnMs.toFixed(0)} ms`,
  ];
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return (performance.now() - beganMs) / 1000;
}

async function awaitRest(hosts: readonly GroupsHost[]): Promise<void> {
  for (const host of hosts) while (!(await host.ask('areAllResting'))) await pause(POLL_INTERVAL_MS);
}

/** The elections and turns are those until all groups are quiesced again. */
async function backUpIdle(hosts: readonly GroupsHost[], file: string) {
  const observe = () => Promise.all(hosts.map((host) => host.ask('observe')));
  await awaitRest(hosts);
  const before = await observe();
  const backup = (hosts[0] as GroupsHost).ask('backUp', file);
  const seconds = await secondsOf(() => backup);
  await awaitRest(hosts);
  const after = await observe();
  return {
    seconds,
    savedGroups: await backup,
    elections: Math.max(...after.map(({ terms }, at) => terms - (before[at]?.terms ?? 0))),
    longestTurnMs: Math.max(...after.map(({ longestTurnMs }) => longestTurnMs)),
  };
}

/** What `raftchart admin backup --keep` does after it has written one file too many. */
function rotate(file: string): Promise<number> {
  const dated = Array.from({ length: KEPT_FILES + 1 }, (_, hour) => datedFileOf(file, hour * HOUR_MS));
  for (const copy of dated) copyFileSync(file, copy);
  return secondsOf(async () => {
    const { deleted } = await pruneDatedFiles(systemEnvironment, file, dated.at(-1) as string, KEPT_FILES);
    if (deleted.length !== 1) throw new Error(`The rotation has deleted ${deleted.length} files.`);
  });
}

/** Kills all hosts, and times their start, from `backup` if given, until every group has accepted a put. */
async function restart(hosts: readonly GroupsHost[], backup?: string): Promise<number> {
  await Promise.all(hosts.map((host) => host.kill()));
  if (backup !== undefined) for (const host of hosts) rmSync(dataDirOf(host), { recursive: true });
  return await secondsOf(async () => {
    if (backup !== undefined) for (const host of hosts) await restoreBackup(backup, dataDirOf(host));
    await Promise.all(hosts.map((host) => host.start()));
    await (hosts[0] as GroupsHost).ask('reachAll');
  });
}
