/** Measures three durable servers in three processes, with an increasing number of clients. */

import { type ClusterProcess, withCluster } from './cluster-process.ts';
import { GrpcLoad } from './grpc-load.ts';
import type { LoadFigures, LoadOptions } from './load.ts';
import { progress } from './progress.ts';

const clientCounts = [1, 16, 64, 256, 1000];

function loads(quick: boolean): readonly LoadOptions[] {
  const [warmupMs, durationMs] = quick ? [300, 1000] : [1500, 5000];
  return clientCounts.map((clients) => ({ clients, warmupMs, durationMs }));
}

async function benchGrpc(endpoint: string, load: LoadOptions): Promise<LoadFigures> {
  const clients = new GrpcLoad(endpoint, load.clients);
  const figures = await clients.run(load);
  clients.close();
  return figures;
}

export function benchCluster(quick: boolean) {
  return withCluster({}, async (cluster) => {
    const leader = await cluster.leader();
    const server = cluster.processes[leader] as ClusterProcess;
    /** Calls of `propose` in the leader's process, as in a program that embeds raftchart. */
    const propose: LoadFigures[] = [];
    /** Requests to the leader from another process. */
    const grpc: LoadFigures[] = [];
    for (const load of loads(quick)) {
      progress(`three processes, propose, ${load.clients} in flight`);
      propose.push((await server.request({ kind: 'propose', load }, 'figures')).figures);
    }
    for (const load of loads(quick)) {
      progress(`three processes, gRPC, ${load.clients} clients`);
      grpc.push(await benchGrpc(cluster.endpoints[leader] as string, load));
    }
    return { valueBytes: 256, propose, grpc };
  });
}
