/** Measures how memory grows with the number of revisions, and put latency with the number of keys. */

import { type ComparedCluster, withClusters } from './compared-cluster.ts';
import { type ComparedProgram, raftchart } from './compared-program.ts';
import {
  byName,
  type ComparisonOptions,
  type ComparisonRow,
  compareClusters,
  warmUp,
} from './comparison-bench.ts';
import { GrpcCaller, putKeys } from './grpc-caller.ts';
import { GrpcLoad, KEYS, VALUE_BYTES } from './grpc-load.ts';
import { progress } from './progress.ts';
import { workloadNamed } from './workloads.ts';

const CLIENTS = 256;
const FILLING_CONNECTIONS = 4;

/** Puts values of 256 bytes to 10,000 keys, without compaction. One program runs at a time. */
export async function benchMemory(programs: readonly ComparedProgram[], puts: number) {
  const memory: Record<string, number> = {};
  for (const program of programs) {
    progress(`${puts} puts, ${program.name}`);
    memory[program.name] = await withClusters([program], async (clusters) => {
      const [cluster] = clusters as [ComparedCluster];
      const load = new GrpcLoad((await cluster.leader()).endpoint, CLIENTS, 'put', cluster.tls);
      await load.send(puts);
      load.close();
      return cluster.leaderMemoryBytes();
    });
  }
  return { puts, leaderMemoryBytes: memory };
}

/** Inserts keys between those of the load, until the store has `keys` keys. */
async function fill(cluster: ComparedCluster, keys: number): Promise<void> {
  const { endpoint } = await cluster.leader();
  const keysPerConnection = Math.ceil(Math.max(0, keys - KEYS) / FILLING_CONNECTIONS);
  const connections = Array.from({ length: FILLING_CONNECTIONS }, async (_, connection) => {
    const caller = new GrpcCaller(endpoint, cluster.tls);
    const nameOf = (key: number) =>
      Buffer.from(`bench/${String(key % KEYS).padStart(4, '0')}/${connection}/${Math.floor(key / KEYS)}`);
    await putKeys(caller, keysPerConnection, { nameOf, valueBytes: VALUE_BYTES });
    caller.close();
  });
  await Promise.all(connections);
}

/** Compares put performance between a cluster with `keys` keys and one with 10,000. */
export async function benchKeys(keys: number, options: ComparisonOptions): Promise<readonly ComparisonRow[]> {
  const workloads = options.rows.map((row) => workloadNamed(row));
  const sizes = [keys, KEYS];
  const number = new Intl.NumberFormat('en-US');
  const programs = sizes.map((size) => ({ ...raftchart, name: `${number.format(size)} keys` }));
  return withClusters(programs, async (clusters) => {
    for (const [at, cluster] of clusters.entries()) {
      progress(`writing ${cluster.name}`);
      await fill(cluster, sizes[at] as number);
      await warmUp(cluster, `put:${CLIENTS}`, 1000);
    }
    return compareClusters(byName(clusters), workloads, options);
  });
}
