/** `npm run bench`: runs the benchmarks on this machine. */

import { cpus, totalmem } from 'node:os';
import { reportFailure } from '../lib/script-command.ts';
import { reportActors } from './actors-bench.ts';
import { benchBlocked } from './blocked-bench.ts';
import { benchCatchUp } from './catch-up-bench.ts';
import { benchCluster } from './cluster-bench.ts';
import { type BenchSettings, benchCommand, readCommandLine, type SingleBenchmark } from './command-line.ts';
import { type Report, reportComparison, reportKeys, reportMemory } from './comparison-reports.ts';
import { benchCore } from './core-bench.ts';
import { benchGroups, linesOfGroups } from './groups-bench.ts';
import type { LoadFigures } from './load.ts';
import { reportLocks } from './locks-bench.ts';
import { blockedMs } from './loop-monitor.ts';
import { reportMachines } from './machines-bench.ts';
import { benchRestart } from './restart-bench.ts';
import { benchTableSize, linesOfTableSize } from './table-size-bench.ts';
import { benchTables, linesOfTables } from './tables-bench.ts';
import { benchWatched } from './watched-bench.ts';

const EXIT_INTERRUPTED = 130;
const number = new Intl.NumberFormat('en-US');

function line(label: string, figure: number, unit: string): string {
  return `${label.padEnd(52)}${number.format(figure).padStart(12)} ${unit}`;
}

function table(title: string, figures: readonly LoadFigures[]): string {
  const rows = figures.map(
    ({ clients, putsPerSecond, p50Ms, p99Ms, failed }) =>
      `${String(clients).padStart(8)}${number.format(putsPerSecond).padStart(12)}` +
      `${p50Ms.toFixed(2).padStart(10)}${p99Ms.toFixed(2).padStart(10)}${failed === 0 ? '' : `   ${failed} failed`}`,
  );
  return [title, ' clients      puts/s    p50 ms    p99 ms', ...rows].join('\n');
}

async function reportCatchUp(entries: number): Promise<Report> {
  const figures = await benchCatchUp(entries);
  const { away, catchingUp, after } = figures.putsPerSecond;
  const lines = [
    line('follower lag', figures.entriesBehind, 'entries'),
    line('time to catch up', figures.seconds, 's'),
    line('64 clients while it caught up', catchingUp, 'puts/s'),
    line('64 clients while it was down', away, 'puts/s'),
    line('64 clients afterwards', after, 'puts/s'),
    figures.bySnapshot ? 'The leader sent its snapshot.' : 'The leader sent its log.',
  ];
  return { figures, lines };
}

async function reportRestart(entries: number): Promise<Report> {
  const figures = await benchRestart(entries);
  const lines = [
    line('entries replayed at startup', figures.applied, 'entries'),
    line('time until it joins the cluster', Math.round(figures.openSeconds * 1000), 'ms'),
    line('time until it serves a read', Math.round(figures.seconds * 1000), 'ms'),
    line('CPU time until then', Math.round(figures.processorSeconds * 1000), 'ms'),
    line('resident memory at that point', figures.memoryBytes, 'bytes'),
    `\nCPU time until a read is served, after kill -9 with ${number.format(figures.records)} records of 1 KB`,
    ...(['machine', 'map'] as const).flatMap((name) =>
      Object.entries(figures[name]).map(([how, { processorSeconds }]) =>
        line(`${name}, ${how}`, Math.round(processorSeconds * 1000), 'ms'),
      ),
    ),
  ];
  return { figures, lines };
}

async function reportWatched(rounds: number): Promise<Report> {
  const figures = await benchWatched(rounds);
  const { putsPerSecond, microsecondsPerPut } = figures;
  const lines = [
    line('64 clients, not watched', putsPerSecond.alone, 'puts/s'),
    line('64 clients, all three servers watched', putsPerSecond.watched, 'puts/s'),
    line('watched, compared with not watched', putsPerSecond.percent, '%'),
    line('CPU time of the servers, not watched', microsecondsPerPut.alone, 'µs/put'),
    line('CPU time of the servers, watched', microsecondsPerPut.watched, 'µs/put'),
    line('watched, compared with not watched', microsecondsPerPut.percent, '%'),
  ];
  return { figures, lines };
}

async function reportBlocked(keys: number): Promise<Report> {
  const figures = await benchBlocked(keys);
  const cells = (...texts: readonly string[]) => texts.map((text) => text.padStart(13)).join('');
  const rows = Object.entries(figures.longest)
    .sort(([, one], [, other]) => blockedMs(other) - blockedMs(one))
    .map(([name, { milliseconds, ownMs, runningMs, garbageMs }]) => {
      const times = [ownMs, runningMs, garbageMs, milliseconds].map((time) => time?.toFixed(1) ?? '?');
      return name.padEnd(40) + cells(...times);
    });
  const title = cells('stall', 'CPU time', 'GC', 'wall time');
  return { figures, lines: ['longest event-loop stall, in ms'.padEnd(40) + title, ...rows] };
}

async function reportGroups(count: number): Promise<Report> {
  const figures = await benchGroups(count);
  return { figures, lines: linesOfGroups(figures) };
}

async function reportTables(keys: number, { megabytes }: BenchSettings): Promise<Report> {
  const split = await benchTables(keys);
  const size = await benchTableSize(megabytes);
  return { figures: { ...split, ...size }, lines: [...linesOfTables(split), '', ...linesOfTableSize(size)] };
}

const reports: Readonly<
  Record<SingleBenchmark, (count: number, settings: BenchSettings) => Promise<Report>>
> = {
  'catch-up': reportCatchUp,
  restart: reportRestart,
  watched: reportWatched,
  blocked: reportBlocked,
  etcd: reportComparison,
  compare: reportComparison,
  memory: reportMemory,
  keys: reportKeys,
  groups: reportGroups,
  tables: reportTables,
  locks: reportLocks,
  machines: reportMachines,
  actors: reportActors,
};

async function reportAll(isQuick: boolean): Promise<Report> {
  const machine = {
    node: process.version,
    cores: cpus().length,
    processor: cpus()[0]?.model ?? 'unknown',
    memoryBytes: totalmem(),
  };
  const core = benchCore();
  const cluster = await benchCluster(isQuick);
  const { proposalsPerSecond } = core;
  const lines = [
    `Node ${machine.node}, ${machine.cores} cores (${machine.processor})`,
    '',
    line('generated code, one trace', core.generatedEventsPerSecond, 'events/s'),
    line('XState actor.send, the same trace', core.actorSendEventsPerSecond, 'events/s'),
    line('XState transition(), the same trace', core.transitionEventsPerSecond, 'events/s'),
    line('generated code, compared with actor.send', core.timesActorSend, 'times'),
    line('three servers in one process, one at a time', proposalsPerSecond.oneAtATime, 'proposals/s'),
    line('three servers in one process, batches of 64', proposalsPerSecond.batchesOf64, 'proposals/s'),
    '',
    table('Durable puts of 256 bytes, three processes: propose in the leader’s process', cluster.propose),
    '',
    table('Durable puts of 256 bytes, three processes: the Node.js client at the leader', cluster.grpc),
  ];
  return { figures: { machine, core, cluster }, lines };
}

// Without a handler, a signal would skip the `exit` listeners, which kill the servers.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(EXIT_INTERRUPTED));

const command = benchCommand();
try {
  const settings = readCommandLine(process.argv.slice(2), command);
  const { isQuick, isJson, single } = settings;
  const { figures, lines } = await (single === null
    ? reportAll(isQuick)
    : reports[single.name](single.count, settings));
  console.log(isJson ? JSON.stringify(figures) : lines.join('\n'));
} catch (cause) {
  reportFailure(command, cause);
}
// Connections that are still open would keep the process alive.
process.exit();
