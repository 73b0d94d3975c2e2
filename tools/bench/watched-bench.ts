/** Measures the cost of watching a cluster: the same load with and without clients that read its traces. */

import { type BenchCluster, withCluster } from './cluster-process.ts';
import { median } from './load.ts';
import { progress } from './progress.ts';

const load = { clients: 64, warmupMs: 500, durationMs: 4000 };

/** Reads the traces of all servers. Returns a function that stops it. */
async function watch(endpoints: readonly string[]): Promise<() => void> {
  const ending = new AbortController();
  const read = async (body: ReadableStream<Uint8Array>) => {
    for await (const _ of body);
  };
  for (const endpoint of endpoints) {
    const { body } = await fetch(`${endpoint}/trace?entries=1000`, { signal: ending.signal });
    void read(body as ReadableStream<Uint8Array>).catch(() => {});
  }
  return () => ending.abort();
}

async function measureRound(cluster: BenchCluster) {
  const { putsPerSecond, leaderMicroseconds, followerMicroseconds } = await cluster.measure(load);
  const followers = cluster.processes.length - 1;
  return { putsPerSecond, microsecondsPerPut: leaderMicroseconds + followers * followerMicroseconds };
}

/** Returns medians, and `watched` as a percentage of `alone`. */
function compared(alone: readonly number[], watched: readonly number[]) {
  const medians = { alone: median(alone), watched: median(watched) };
  return {
    alone: Math.round(medians.alone),
    watched: Math.round(medians.watched),
    percent: Math.round((100 * medians.watched) / medians.alone),
  };
}

export async function benchWatched(rounds: number) {
  const figures = { alone: [] as Round[], watched: [] as Round[] };
  await withCluster({ isWatchable: true }, async (cluster) => {
    await measureRound(cluster);
    for (let count = 1; count <= rounds; count += 1) {
      progress(`round ${count} of ${rounds}, alone and watched`);
      figures.alone.push(await measureRound(cluster));
      const unwatch = await watch(cluster.endpoints);
      figures.watched.push(await measureRound(cluster));
      unwatch();
    }
  });
  const compare = (name: keyof Round) =>
    compared(
      figures.alone.map((figure) => figure[name]),
      figures.watched.map((figure) => figure[name]),
    );
  return {
    rounds,
    putsPerSecond: compare('putsPerSecond'),
    /** The CPU time of all three servers per put. */
    microsecondsPerPut: compare('microsecondsPerPut'),
  };
}

type Round = Awaited<ReturnType<typeof measureRound>>;
