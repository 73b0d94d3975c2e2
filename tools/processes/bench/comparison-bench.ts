/** Compares raftchart with other programs: the same load on all of them, in alternation. */

import { join } from 'node:path';
import { BenchCluster } from './cluster-process.ts';
import { type ComparedCluster, withClusters } from './compared-cluster.ts';
import type { ComparedProgram } from './compared-program.ts';
import type { Operation } from './grpc-load.ts';
import { type LoadOptions, type MeasuredLoad, median } from './load.ts';
import { progress } from './progress.ts';
import { withServers } from './with-servers.ts';

const comparedFigures = [
  'putsPerSecond',
  'p50Ms',
  'p99Ms',
  'leaderMicroseconds',
  'followerMicroseconds',
] as const;
export type Figures = Readonly<Record<(typeof comparedFigures)[number], number>>;

export interface ProgramFigures {
  readonly name: string;
  /** Medians of the rounds. */
  readonly medians: Figures;
  /** For each metric, the median over the rounds of the first program's result divided by this one's. */
  readonly ratios: Figures;
  /** The number of failed requests. The row is valid only if it is 0 for each program. */
  readonly failed: number;
}

export interface ComparisonRow {
  readonly operation: Operation | 'propose';
  readonly clients: number;
  /** The first program is compared with each of the others. */
  readonly programs: readonly ProgramFigures[];
}

export type Comparison = Awaited<ReturnType<typeof benchComparison>>;

export interface ComparisonOptions {
  readonly rounds: number;
  readonly clientCounts: readonly number[];
  readonly isQuick: boolean;
}

interface Measured {
  readonly name: string;
  measure(options: LoadOptions): Promise<MeasuredLoad>;
}

const CLIENTS_FOR_WARMUP = 64;

const figuresFrom = (figureOf: (name: keyof Figures) => number) =>
  Object.fromEntries(comparedFigures.map((name) => [name, figureOf(name)])) as Figures;

/** `rounds` holds the results of one program, and `first` those of the first program, the baseline. */
export function programFigures(
  name: string,
  rounds: readonly MeasuredLoad[],
  first: readonly MeasuredLoad[],
): ProgramFigures {
  return {
    name,
    medians: figuresFrom((figure) => median(rounds.map((round) => round[figure]))),
    ratios: figuresFrom((figure) =>
      median(rounds.map((round, at) => (first[at]?.[figure] ?? 0) / round[figure])),
    ),
    failed: rounds.reduce((sum, { failed }) => sum + failed, 0),
  };
}

async function compare(
  operation: ComparisonRow['operation'],
  programs: readonly Measured[],
  { rounds, clientCounts, isQuick }: ComparisonOptions,
): Promise<ComparisonRow[]> {
  const [warmupMs, durationMs] = isQuick ? [200, 500] : [500, 2000];
  const rows: ComparisonRow[] = [];
  for (const clients of clientCounts) {
    const figures = new Map(programs.map((program) => [program, [] as MeasuredLoad[]]));
    for (let round = 1; round <= rounds; round += 1) {
      progress(`${operation}, ${clients} clients, round ${round} of ${rounds}`);
      // The order alternates, because the machine may get slower during a round.
      for (const program of round % 2 === 1 ? programs : programs.toReversed())
        figures.get(program)?.push(await program.measure({ clients, warmupMs, durationMs }));
    }
    const [first = []] = figures.values();
    const all = [...figures].map(([{ name }, ofProgram]) => programFigures(name, ofProgram, first));
    rows.push({ operation, clients, programs: all });
  }
  return rows;
}

/** Compares clusters that are already running, over gRPC. */
export async function compareClusters(
  clusters: readonly ComparedCluster[],
  operations: readonly Operation[],
  options: ComparisonOptions,
): Promise<readonly ComparisonRow[]> {
  const rows: ComparisonRow[] = [];
  for (const operation of operations) {
    const measured = clusters.map((cluster) => ({
      name: cluster.name,
      measure: (load: LoadOptions) => cluster.measure(load, operation),
    }));
    rows.push(...(await compare(operation, measured, options)));
  }
  return rows;
}

/** Compares calls of `propose` in the leader's process. */
async function comparePropose(
  programs: readonly ComparedProgram[],
  options: ComparisonOptions,
): Promise<ComparisonRow[]> {
  const checkouts = programs.flatMap(({ name, checkout }) => (checkout === null ? [] : [{ name, checkout }]));
  const create = (folder: string) =>
    checkouts.map(({ name, checkout }) => new BenchCluster(join(folder, name), { checkout }));
  return await withServers(create, async (clusters) => {
    const measured = checkouts.map(({ name }, at) => ({
      name,
      measure: (load: LoadOptions) => (clusters[at] as BenchCluster).measure(load),
    }));
    const warmup = { ...options, rounds: 1, clientCounts: [CLIENTS_FOR_WARMUP] };
    await compare('propose', measured, warmup);
    return await compare('propose', measured, options);
  });
}

/** Compares the first program with the others. */
export async function benchComparison(programs: readonly ComparedProgram[], options: ComparisonOptions) {
  const { rounds } = options;
  progress(`starting three servers each of ${programs.map(({ name }) => name).join(', ')}`);
  const { rows, memory } = await withClusters(programs, async (clusters) => {
    for (const cluster of clusters) await cluster.warmUp(CLIENTS_FOR_WARMUP, options.isQuick ? 1000 : 4000);
    return {
      rows: await compareClusters(clusters, ['put', 'read'], options),
      memory: await Promise.all(
        clusters.map(async (cluster) => [cluster.name, await cluster.leaderMemoryBytes()] as const),
      ),
    };
  });
  // `propose` is compared only between raftchart checkouts, because etcd has no equivalent.
  const hasOther = programs.filter(({ checkout }) => checkout !== null).length > 1;
  const all = hasOther ? [...rows, ...(await comparePropose(programs, options))] : rows;
  return { rounds, rows: all, leaderMemoryBytes: Object.fromEntries(memory) };
}
