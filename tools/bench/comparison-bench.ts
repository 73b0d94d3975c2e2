/** Compares raftchart with other programs: the same load on all of them, in alternation. */

import { join } from 'node:path';
import { BenchCluster } from './cluster-process.ts';
import { type ComparedCluster, withClusters } from './compared-cluster.ts';
import type { ComparedProgram } from './compared-program.ts';
import { GrpcLoad } from './grpc-load.ts';
import { libraryWorkloads } from './library-workloads.ts';
import { median } from './load.ts';
import { networkWorkloads } from './network-workloads.ts';
import { inTurns, progress } from './progress.ts';
import { tableWorkloads } from './table-workloads.ts';
import { withServers } from './with-servers.ts';
import { type Measurement, measurementOf, type Timing, type Workload, workloadNamed } from './workloads.ts';

/** Medians of the rounds, except that `failed` and `elections` are totals. */
export interface ProgramFigures extends Measurement {
  readonly name: string;
  /** This program's CPU time divided by that of the first program: the median over the rounds. */
  readonly cpuRatio?: number;
  /** The throughput of the first program divided by that of this one, likewise. */
  readonly throughputRatio?: number;
}

export interface ComparisonRow {
  readonly name: string;
  readonly title: string;
  readonly client?: Workload['client'];
  /** The first program is compared with each of the others. */
  readonly programs: readonly ProgramFigures[];
}

export type Comparison = Awaited<ReturnType<typeof benchComparison>>;

export interface ComparisonOptions {
  readonly rounds: number;
  readonly rows: readonly string[];
  readonly isQuick: boolean;
  /** The path of the built Go client. Default: all rows use the Node.js client. */
  readonly goClient?: string | undefined;
}

const CLIENTS_FOR_WARMUP = 64;
const PROPOSE_ROW = /^propose:([1-9]\d*)$/;

const timingOf = ({ isQuick }: ComparisonOptions): Timing =>
  isQuick ? { warmupMs: 200, durationMs: 500 } : { warmupMs: 500, durationMs: 2000 };

/** `rounds` holds the results of one program, and `first` those of the first program, the baseline. */
export function programFigures(
  name: string,
  rounds: readonly Measurement[],
  first: readonly Measurement[],
): ProgramFigures {
  const figures = (Object.keys(rounds[0] ?? {}) as (keyof Measurement)[]).map((figure) => {
    const values = rounds.map((round) => round[figure] ?? 0);
    const isCount = figure === 'failed' || figure === 'elections';
    return [figure, isCount ? values.reduce((sum, count) => sum + count, 0) : median(values)];
  });
  const ratioOf = (figure: keyof Measurement) =>
    median(rounds.map((round, at) => (round[figure] ?? 0) / (first[at]?.[figure] ?? 0)));
  return {
    name,
    ...(Object.fromEntries(figures) as Measurement),
    ...(rounds[0]?.cpuMicroseconds === undefined ? {} : { cpuRatio: ratioOf('cpuMicroseconds') }),
    ...(rounds[0]?.perSecond === undefined ? {} : { throughputRatio: 1 / ratioOf('perSecond') }),
  };
}

/** Compares clusters that are already running. They are given by name. */
export async function compareClusters<Cluster>(
  clusters: ReadonlyMap<string, Cluster>,
  workloads: readonly Workload<Cluster>[],
  options: ComparisonOptions,
): Promise<ComparisonRow[]> {
  const rows: ComparisonRow[] = [];
  for (const workload of workloads) {
    const { name, title, client, rounds = options.rounds } = workload;
    const measure = (cluster: Cluster) => workload.measure(cluster, timingOf(options));
    const results = await inTurns(name, rounds, [...clusters.values()], measure);
    const programs = [...clusters.keys()].map((program, at) =>
      programFigures(program, results[at] ?? [], results[0] ?? []),
    );
    rows.push({ name, title, client, programs });
  }
  return rows;
}

export const byName = <Named extends { readonly name: string }>(clusters: readonly Named[]) =>
  new Map(clusters.map((cluster) => [cluster.name, cluster]));

/** Writes every key of the small calls once, and runs the workload until V8 has optimized its code. */
export async function warmUp(
  cluster: ComparedCluster,
  row: string,
  durationMs: number,
  goClient?: string,
): Promise<void> {
  const load = new GrpcLoad((await cluster.leader()).endpoint, CLIENTS_FOR_WARMUP, 'put', cluster.tls);
  await load.send();
  load.close();
  await workloadNamed(row, goClient).measure(cluster, { warmupMs: 0, durationMs });
}

const proposing = (clients: number): Workload<BenchCluster> => ({
  name: `propose:${clients}`,
  title: `Puts of 256 bytes with propose in the process of the leader, ${clients} in flight`,
  measure: async (cluster, timing) => measurementOf(await cluster.measure({ ...timing, clients })),
});

/** Compares calls of `propose` in the leader's process. Only built checkouts take part. */
async function comparePropose(
  programs: readonly ComparedProgram[],
  clientCounts: readonly number[],
  options: ComparisonOptions,
): Promise<ComparisonRow[]> {
  const checkouts = programs.flatMap(({ name, checkout }) => (checkout === null ? [] : [{ name, checkout }]));
  const create = (folder: string) =>
    checkouts.map(({ name, checkout }) => new BenchCluster(join(folder, name), { checkout }));
  return await withServers(create, async (clusters) => {
    const named = new Map(checkouts.map(({ name }, at) => [name, clusters[at] as BenchCluster]));
    await compareClusters(named, [proposing(CLIENTS_FOR_WARMUP)], { ...options, rounds: 1 });
    return await compareClusters(named, clientCounts.map(proposing), options);
  });
}

/** Compares the first program with the others. Throws before it starts a server if a row is unknown. */
export async function benchComparison(programs: readonly ComparedProgram[], options: ComparisonOptions) {
  const networks = networkWorkloads(options.isQuick).filter(({ name }) => options.rows.includes(name));
  const programRows = libraryWorkloads.filter(({ name }) => options.rows.includes(name));
  const library = [...programRows, ...tableWorkloads(options.rows)];
  const isLoad = (row: string) =>
    !PROPOSE_ROW.test(row) && ![...networks, ...library].some(({ name }) => name === row);
  const workloads = options.rows.filter(isLoad).map((row) => workloadNamed(row, options.goClient));
  const proposers = options.rows.flatMap((name) => PROPOSE_ROW.exec(name)?.[1] ?? []).map(Number);
  progress(`starting three servers each of ${programs.map(({ name }) => name).join(', ')}`);
  const { rows, memory } = await withClusters(programs, async (clusters) => {
    for (const cluster of clusters)
      await warmUp(cluster, `txn:${CLIENTS_FOR_WARMUP}`, options.isQuick ? 1000 : 5000, options.goClient);
    return {
      rows: await compareClusters(byName(clusters), workloads, options),
      memory: await Promise.all(
        clusters.map(async (cluster) => [cluster.name, await cluster.leaderMemoryBytes()] as const),
      ),
    };
  });
  if (proposers.length > 0) rows.push(...(await comparePropose(programs, proposers, options)));
  rows.push(...(await compareClusters(byName(programs), networks, options)));
  const checkouts = programs.flatMap(({ name, checkout }) =>
    checkout === null ? [] : [[name, checkout] as const],
  );
  rows.push(...(await compareClusters(new Map(checkouts), library, options)));
  return { rounds: options.rounds, rows, leaderMemoryBytes: Object.fromEntries(memory) };
}
