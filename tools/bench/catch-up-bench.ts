/** Measures how a follower that is many entries behind catches up under load. */

import { setTimeout as pause } from 'node:timers/promises';
import { defaultCompactionLimits } from '../../runtime/raft/raft-node-options.ts';
import { type BenchCluster, type ClusterProcess, withCluster } from './cluster-process.ts';
import { GrpcLoad } from './grpc-load.ts';
import { progress } from './progress.ts';

const CLIENTS = 64;
const withoutWarmup = { clients: CLIENTS, warmupMs: 0 };
const POLL_INTERVAL_MS = 250;

const statusOf = (server: ClusterProcess) => server.request({ kind: 'status' }, 'status');

export function benchCatchUp(entries: number) {
  return withCluster({}, async (cluster) => {
    const position = await cluster.leader();
    const leader = cluster.processes[position] as ClusterProcess;
    const lagging = (position + 1) % cluster.processes.length;
    const load = new GrpcLoad(cluster.endpoints[position] as string, CLIENTS);
    const applied = async () => (await statusOf(leader)).lastApplied;
    const start = await applied();
    await cluster.processes[lagging]?.kill();
    progress(`${entries} entries, with one follower down`);
    const away = await load.run({ ...withoutWarmup, durationMs: 5000 });
    for (let now = await applied(); now < start + entries; now = await applied()) {
      progress(`${now - start} of ${entries} entries`);
      await leader.request(
        { kind: 'propose', load: { clients: 1000, warmupMs: 0, durationMs: 2000 } },
        'figures',
      );
    }
    // The leader sends its snapshot only after it has compacted the entries out of its log.
    if (entries >= defaultCompactionLimits.maxEntries) {
      progress('waiting for the snapshot of the leader');
      const logStart = async () => (await statusOf(leader)).firstLogIndex;
      while ((await logStart()) <= start + 1) await pause(POLL_INTERVAL_MS);
    }
    const goal = await applied();
    progress('the follower catches up');
    const caughtUp = await catchUp(cluster, lagging, [start, goal], load);
    const after = await load.run({ ...withoutWarmup, durationMs: 5000 });
    load.close();
    const rates = { away: away.putsPerSecond, after: after.putsPerSecond };
    return {
      entriesBehind: goal - start,
      // Put throughput over gRPC: while the follower was down, while it caught up, and afterwards.
      putsPerSecond: { ...rates, catchingUp: caughtUp.putsPerSecond },
      seconds: caughtUp.seconds,
      bySnapshot: caughtUp.bySnapshot,
    };
  });
}

/**
 * Restarts the follower, and measures how it catches up under load. `missing` is [start, goal]: the follower
 * lacks the entries after `start`, up to and including `goal`.
 */
async function catchUp(
  cluster: BenchCluster,
  position: number,
  missing: readonly [number, number],
  load: GrpcLoad,
) {
  const [start, goal] = missing;
  const beganMs = performance.now();
  let isBehind = true;
  const rates: number[] = [];
  const interval = { ...withoutWarmup, durationMs: POLL_INTERVAL_MS };
  const loading = (async () => {
    while (isBehind) rates.push((await load.run(interval)).putsPerSecond);
  })();
  await cluster.startServer(position);
  const server = cluster.processes[position] as ClusterProcess;
  let status = await statusOf(server);
  while (status.lastApplied < goal) {
    await pause(POLL_INTERVAL_MS / 5);
    status = await statusOf(server);
  }
  const seconds = Math.round((performance.now() - beganMs) / 100) / 10;
  isBehind = false;
  await loading;
  // If the follower was sent a snapshot, its log begins after that snapshot and lacks the first missing
  // entry.
  const bySnapshot = status.firstLogIndex > start + 1;
  const putsPerSecond = Math.round(rates.reduce((sum, rate) => sum + rate, 0) / rates.length);
  return { seconds, putsPerSecond, bySnapshot };
}
