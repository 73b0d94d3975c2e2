/** Measures the cost of watching a cluster: the same load with and without clients that read its traces. */

import { type BenchCluster, withCluster } from './cluster-process.ts';
import { median } from './load.ts';
import { inTurns } from './progress.ts';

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

async function measureRound(cluster: BenchCluster, isWatched: boolean) {
  const unwatch = await watch(isWatched ? cluster.endpoints : []);
  const { putsPerSecond, leaderMicroseconds, followerMicroseconds } = await cluster.measure(load);
  unwatch();
  const followers = cluster.processes.length - 1;
  return { putsPerSecond, microsecondsPerPut: leaderMicroseconds + followers * followerMicroseconds };
}

export async function benchWatched(rounds: number) {
  const results = await withCluster({ isWatchable: true }, async (cluster) => {
    const measure = (isWatched: boolean) => measureRound(cluster, isWatched);
    await measure(false);
    return await inTurns('alone and watched', rounds, [false, true], measure);
  });
  /** Returns medians, and `watched` as a percentage of `alone`. */
  const compare = (name: keyof Round) => {
    const [alone = 0, watched = 0] = results.map((each) => median(each.map((round) => round[name])));
    const percent = Math.round((100 * watched) / alone);
    return { alone: Math.round(alone), watched: Math.round(watched), percent };
  };
  return {
    rounds,
    putsPerSecond: compare('putsPerSecond'),
    /** The CPU time of all three servers per put. */
    microsecondsPerPut: compare('microsecondsPerPut'),
  };
}

type Round = Awaited<ReturnType<typeof measureRound>>;
