/** The rate and the CPU time of typed commands from a client, beside an earlier commit and Redis. */

import { join } from 'node:path';
import { buildWithLibrary } from '../verification/torture/released-program.ts';
import type { BenchSettings } from './command-line.ts';
import type { Report } from './comparison-reports.ts';
import { type CounterSystem, raftchartCounter, redisCounter } from './counter-systems.ts';
import { median } from './load.ts';
import { type CallLoad, scramble } from './measured-machine.ts';
import { inTurns, progress, warmUp } from './progress.ts';
import { installedRedis } from './redis.ts';
import { temporaryFolder, withServers } from './with-servers.ts';

const MEMBER = 'tools/bench/machines-member.ts';

export async function reportMachines(rounds: number, settings: BenchSettings): Promise<Report> {
  const { isQuick, against, redis } = settings;
  const workloads = chosen(workloadsOf(isQuick ? 0.1 : 1), settings.rows);
  const bundles = temporaryFolder();
  const own = await buildWithLibrary(null, join(bundles, 'own'), MEMBER);
  const other = against && (await buildWithLibrary(against, join(bundles, 'other'), MEMBER));
  const create = (folder: string) => [
    raftchartCounter('this checkout', own, join(folder, 'own')),
    ...(other ? [raftchartCounter(against, other, join(folder, 'other'))] : []),
    ...(redis ? [redisCounter(installedRedis(redis), folder)] : []),
  ];
  const figures = await withServers(create, async (systems) => {
    const rows = [];
    for (const [workload, load, count] of workloads)
      rows.push(...(await compare(workload, load, systems.slice(0, count(Boolean(other))), rounds)));
    return rows;
  });
  const lines = figures.map(({ workload, system, perSecond, cpuMicroseconds, cpuRatio }) => {
    const numbers = [perSecond.toFixed(0), cpuMicroseconds.toFixed(1), cpuRatio.toFixed(2)];
    return `${workload.padEnd(30)}${system.padEnd(16)}${numbers.map((each) => each.padStart(10)).join('')}`;
  });
  const head = `${''.padEnd(46)}   calls/s    CPU µs     CPU ×`;
  const legend = `Medians of ${rounds} rounds. CPU ×: the CPU time of this checkout, divided by that of this line.`;
  return { figures, lines: [legend, head, ...lines] };
}

/** The last item says how many of the systems run it. */
type Workload = [title: string, load: CallLoad, count: (hasOther: boolean) => number];

/** The workloads whose title contains one of the names. */
function chosen(all: readonly Workload[], names: readonly string[] | null): readonly Workload[] {
  const titles = all.map(([title]) => title);
  const unknown = names?.find((name) => !titles.some((title) => title.includes(name)));
  if (unknown !== undefined) throw new Error(`No row contains "${unknown}". They are: ${titles.join('; ')}.`);
  return all.filter(([title]) => names?.some((name) => title.includes(name)) ?? true);
}

function workloadsOf(scale: number): Workload[] {
  const counter = { name: 'advance', calls: 30_000 * scale, callers: 64, keys: 1, iterations: 0 } as const;
  const large = { ...counter, calls: 1000 * scale, callers: 16, keys: 16 };
  const calls = 200_000 * scale;
  const [all, withoutRedis] = [() => 3, (hasOther: boolean) => 1 + Number(hasOther)];
  return [
    ['64 callers, one key', counter, all],
    ['64 callers, 10,000 keys', { ...counter, keys: 10_000 }, all],
    [
      '64 callers, 50 µs each',
      { ...counter, calls: 10_000 * scale, iterations: iterationsFor(50) },
      withoutRedis,
    ],
    ['one caller', { ...counter, calls: 2000 * scale, callers: 1 }, all],
    [`${calls} calls, 256 in flight`, { ...counter, calls, callers: 256 }, withoutRedis],
    [`${calls} calls at once`, { ...counter, calls, callers: calls }, withoutRedis],
    ['a command stores 18 kB', { ...large, name: 'store' }, withoutRedis],
    ['a query returns 18 kB', { ...large, name: 'load' }, withoutRedis],
    [
      'a command rewrites 2,000 keys',
      { ...counter, name: 'rewrite', calls: 20 * scale, callers: 1, keys: 2000 },
      withoutRedis,
    ],
  ];
}

async function compare(workload: string, load: CallLoad, systems: readonly CounterSystem[], rounds: number) {
  const measure = async (system: CounterSystem) => {
    const [before, beganMs] = [await system.cpuMicroseconds(), performance.now()];
    await system.run(load);
    const perSecond = (1000 * load.calls) / (performance.now() - beganMs);
    return { perSecond, cpu: ((await system.cpuMicroseconds()) - before) / load.calls };
  };
  for (const system of systems) {
    progress(`${workload}, warming up ${system.name}`);
    await warmUp(async () => (await measure(system)).cpu);
  }
  const results = await inTurns(workload, rounds, systems, measure);
  return results.map((each, at) => ({
    workload,
    system: systems[at]?.name ?? '',
    perSecond: median(each.map(({ perSecond }) => perSecond)),
    cpuMicroseconds: median(each.map(({ cpu }) => cpu)),
    // Ratios compare within one round.
    cpuRatio: median(each.map(({ cpu }, round) => (results[0]?.[round]?.cpu ?? Number.NaN) / cpu)),
  }));
}

/** Uses the fastest of many samples, because the others include compilation or waiting for a CPU. */
function iterationsFor(microseconds: number): number {
  const sampleIterations = 500_000;
  const samplesMs = Array.from({ length: 100 }, (_, seed) => {
    const beganMs = performance.now();
    scramble(seed, sampleIterations);
    return performance.now() - beganMs;
  });
  return Math.round((sampleIterations * microseconds) / (1000 * Math.min(...samplesMs)));
}
