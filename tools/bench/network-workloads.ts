/** The rows of a comparison for distance, a narrow link and failover. Each round starts its own cluster. */

import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { KV } from '../../runtime/server/api/protocol/rpc_pb.ts';
import { type ClusterOptions, type ComparedCluster, withClusters } from './compared-cluster.ts';
import type { ComparedProgram } from './compared-program.ts';
import type { GrpcCaller } from './grpc-caller.ts';
import { GrpcLoad } from './grpc-load.ts';
import { median } from './load.ts';
import { distantLinks, narrowLinks } from './peer-relays.ts';
import type { Measurement, Workload } from './workloads.ts';

/** The default of etcdctl. A put that takes longer counts as failed. */
const PUT_TIMEOUT_MS = 5000;
const WAIT_LIMIT_MS = 60_000;
/** raftchart stretches its election timeout for a while after a busy start. */
const SETTLE_MS = 4000;
const MEGABYTE = 1_000_000;
const distant = { startRelay: distantLinks(150) };
const narrow = { startRelay: narrowLinks(5_000_000) };

export const NETWORK_METHOD = [
  'Rows with a time use new clusters; those with links run once. A put fails after 5 s, a wait after 60 s.',
  'Links are relays in this process, which delay or pace bytes. They omit TCP slow start and loss.',
];

export function networkWorkloads(isQuick: boolean): Workload<ComparedProgram>[] {
  const megabytes = isQuick ? 4 : 40;
  const row = (name: string, title: string, options: ClusterOptions, run: Run) => ({
    name,
    title,
    client: 'Node.js' as const,
    // A round with relays takes long, and its time depends on the link more than on the machine.
    ...(options.startRelay && { rounds: 1 }),
    measure: (program: ComparedProgram) =>
      withClusters([program], ([cluster]) => measure(cluster as ComparedCluster, run), options),
  });
  const joining = { ...distant, size: 1, flags: { 'snapshot-count': '1000' } };
  const join: Run = (cluster, puts) => addLearner(cluster, puts, megabytes);
  return [
    row('distant-put', '150 ms round trip: the median put at a follower', distant, putAtFollower),
    row('distant-large', '150 ms round trip: five puts of 1 MB beside small puts', distant, putLargeValues),
    row('distant-snapshot', `150 ms round trip: a learner gets a ${megabytes} MB snapshot`, joining, join),
    row('narrow', '5 Mbit/s: five puts of 1 MB beside small puts', narrow, putLargeValues),
    row('failover', 'No relay: the gap in 100 puts/s after kill -9 of the leader', {}, killLeader),
  ];
}

/** Returns the time that the row reports, in milliseconds. */
type Run = (cluster: ComparedCluster, puts: Puts) => Promise<number>;

async function measure(cluster: ComparedCluster, run: Run): Promise<Measurement> {
  await pause(SETTLE_MS);
  const { term } = await cluster.leader();
  const puts = new Puts();
  const timeMs = await run(cluster, puts);
  // The load may have left the cluster without a leader, so this does not wait for one.
  const terms = (await cluster.statuses()).map((status) => Number(status?.raftTerm ?? term));
  return { timeMs, elections: Math.max(...terms) - term, failed: puts.failed };
}

async function putAtFollower({ callers }: ComparedCluster, puts: Puts): Promise<number> {
  const latencies: number[] = [];
  while (latencies.length < 9) latencies.push(await puts.put(callers[1] as GrpcCaller));
  return median(latencies);
}

function putLargeValues({ callers }: ComparedCluster, puts: Puts): Promise<number> {
  return puts.steadily(callers, 200, () => puts.putMegabytes(callers[0] as GrpcCaller, 5));
}

async function addLearner(cluster: ComparedCluster, puts: Puts, megabytes: number): Promise<number> {
  await puts.putMegabytes(cluster.callers[0] as GrpcCaller, megabytes);
  // Both systems keep 5,000 entries behind a snapshot. After these 10,000, the log is of no use to a learner.
  const load = new GrpcLoad((await cluster.leader()).endpoint, 64, 'put', cluster.tls);
  await load.send().finally(() => load.close());
  const { revision } = await cluster.leader();
  await cluster.addLearner();
  const startMs = performance.now();
  await puts.until(async () => (await cluster.statuses()).at(-1)?.header?.revision === revision);
  return performance.now() - startMs;
}

function killLeader(cluster: ComparedCluster, puts: Puts): Promise<number> {
  return puts.steadily(cluster.callers.slice(1), 10, async () => {
    await pause(1000);
    await cluster.killLeader();
    // Puts that were already committed may still succeed, so one success does not show a new leader.
    const before = puts.successTimesMs.length;
    await puts.until(async () => puts.successTimesMs.length > before + 50);
    return longestGapMs([...puts.successTimesMs.slice(Math.max(0, before - 1)), performance.now()]);
  });
}

export const longestGapMs = (timesMs: readonly number[]) =>
  Math.max(...timesMs.map((timeMs, at) => timeMs - (timesMs[at - 1] ?? timeMs)));

/** The clients of one round. They count failures instead of throwing. */
export class Puts {
  failed = 0;
  readonly successTimesMs: number[] = [];

  /** Returns the time until the put succeeded or failed. The value is random, to rule out compression. */
  async put(caller: Pick<GrpcCaller, 'request'>, bytes = 256): Promise<number> {
    const fields = { key: randomBytes(8), value: randomBytes(bytes) };
    const startMs = performance.now();
    const response = caller.request(KV.method.put, fields).catch(() => undefined);
    if (await Promise.race([response, pause(PUT_TIMEOUT_MS)])) this.successTimesMs.push(performance.now());
    else this.failed += 1;
    return performance.now() - startMs;
  }

  /** Puts values of 1 MB, one after the other, and returns the total time. */
  async putMegabytes(caller: GrpcCaller, count: number): Promise<number> {
    let totalMs = 0;
    for (let sent = 0; sent < count; sent += 1) totalMs += await this.put(caller, MEGABYTE);
    return totalMs;
  }

  /**
   * Sends small puts to the callers in rotation while `work` runs. The load is open-loop: a client that
   * waited for a lost put would measure its own timeout.
   */
  async steadily(callers: readonly GrpcCaller[], intervalMs: number, work: () => Promise<number>) {
    const sent: Promise<number>[] = [];
    const send = () => sent.push(this.put(callers[sent.length % callers.length] as GrpcCaller));
    const timer = setInterval(send, intervalMs);
    const timeMs = await work().finally(() => clearInterval(timer));
    await Promise.all(sent);
    return timeMs;
  }

  /** Polls `holds`, which may hang. Reaching the limit counts as a failure. */
  async until(holds: () => Promise<boolean>): Promise<void> {
    const limit = pause(WAIT_LIMIT_MS, 'limit');
    let outcome: boolean | string = false;
    while (outcome === false) outcome = await Promise.race([limit, pause(50).then(holds)]);
    if (outcome === 'limit') this.failed += 1;
  }
}
