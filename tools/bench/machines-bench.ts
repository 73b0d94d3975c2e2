/** The throughput of typed commands on one key, side by side with that of an earlier commit. */

import { join } from 'node:path';
import { buildWithLibrary } from '../check/torture/released-program.ts';
import type { WorkerProcess } from '../check/torture/worker-process.ts';
import type { BenchSettings } from './command-line.ts';
import type { Report } from './comparison-reports.ts';
import { type LoadOptions, median } from './load.ts';
import type { MachinesCalls } from './machines-member.ts';
import { scramble } from './measured-machine.ts';
import { inTurns } from './progress.ts';
import { temporaryFolder, withMembers } from './with-servers.ts';

const MEMBER = 'tools/bench/machines-member.ts';
const NAMES = ['n1', 'n2', 'n3'];

type Member = WorkerProcess<object, MachinesCalls>;

export async function reportMachines(rounds: number, { isQuick, against }: BenchSettings): Promise<Report> {
  const folder = temporaryFolder();
  const own = await buildWithLibrary(null, join(folder, 'own'), MEMBER);
  const other = against && (await buildWithLibrary(against, join(folder, 'other'), MEMBER));
  const load = { clients: 64, warmupMs: isQuick ? 500 : 2000, durationMs: isQuick ? 500 : 3000 };
  const figures = [];
  for (const [workload, iterations] of Object.entries({ counter: 0, '50 µs command': iterationsFor(50) })) {
    const measure = (path: string) => commandsPerSecond(path, load, iterations);
    const [ofOwn = [], ofOther = []] = await inTurns(workload, rounds, other ? [own, other] : [own], measure);
    const rates = { own: ofOwn, other: ofOther };
    // Ratios compare within one round.
    const ratios = rates.other.map((rate, round) => (rates.own[round] as number) / rate);
    figures.push({ workload, iterations, rates, ratio: other ? median(ratios) : null });
  }
  const lines = figures.map(({ workload, rates, ratio }) => {
    const comparison = ratio ? `, ${against}: ${median(rates.other)}, ratio ${ratio.toFixed(2)}` : '';
    return `${workload.padEnd(16)}this checkout: ${median(rates.own)}${comparison}`;
  });
  return { figures, lines: [`Commands/s of 64 callers on one key, median of ${rounds} rounds`, ...lines] };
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

/** Starts a new cluster, so that no measurement inherits the log or the heap of another. */
function commandsPerSecond(path: string, load: LoadOptions, iterations: number): Promise<number> {
  return withMembers(NAMES, { path, options: {} }, async (members: readonly Member[]) => {
    const leader = await Promise.any(
      members.map((member) => member.ask('awaitLeadership').then(() => member)),
    );
    const { figures, leads } = await leader.ask('run', load, iterations);
    if (leads && figures.failed === 0) return figures.putsPerSecond;
    throw new Error('The leader changed or a command failed during a round. Run again on an idle machine.');
  });
}
