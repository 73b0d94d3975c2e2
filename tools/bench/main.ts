/** `npm run bench`: runs the benchmarks on this machine. */

import { cpus, totalmem } from 'node:os';
import { reportFailure } from '../lib/script-command.ts';
import { benchBlocked, benchSnapshots } from './blocked-bench.ts';
import { benchCluster } from './cluster-bench.ts';
import { type BenchSettings, benchCommand, readCommandLine, type SingleBenchmark } from './command-line.ts';
import { type Report, reportComparison } from './comparison-reports.ts';
import { benchCore } from './core-bench.ts';
import { reportEditLoop } from './edit-loop-bench.ts';
import { benchGroups, linesOfGroups } from './groups-bench.ts';
import type { LoadFigures } from './load.ts';
import { blockedMs, type LongestBlock } from './loop-monitor.ts';
import { reportMachines } from './machines-bench.ts';
import { reportOnDisk } from './on-disk-bench.ts';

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

async function reportBlocked(keys: number, { snapshotMegabytes }: BenchSettings): Promise<Report> {
  if (snapshotMegabytes === null) return reportStalls(await benchBlocked(keys));
  const figures = await benchSnapshots(snapshotMegabytes);
  const counts = [line('elections', figures.elections, ''), line('failed requests', figures.failed, '')];
  return { figures, lines: [...reportStalls(figures).lines, ...counts] };
}

function reportStalls(figures: { readonly longest: Readonly<Record<string, LongestBlock>> }): Report {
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

const reports: Readonly<
  Record<SingleBenchmark, (count: number, settings: BenchSettings) => Promise<Report>>
> = {
  blocked: reportBlocked,
  'edit-loop': reportEditLoop,
  etcd: reportComparison,
  compare: reportComparison,
  groups: reportGroups,
  machines: reportMachines,
  'on-disk': reportOnDisk,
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
