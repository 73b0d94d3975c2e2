/** A durable single-server cluster with its API, which can be watched. */

import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { CutLinks, servedFaults } from '../../../runtime/node/base/faults.ts';
import { openNode } from '../../../runtime/node/open/open-node.ts';
import type { TlsOptions } from '../../../runtime/node/tls/tls-options.ts';
import { LiveTrace } from '../../../runtime/node/trace/live-trace.ts';
import { openTrace } from '../../../runtime/node/trace/open-trace.ts';
import { ApiServer } from '../../../runtime/server/api/api-server.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { raftBackend, servedTrace } from '../../../runtime/server/raft-backend.ts';
import { STORE_VERSION } from '../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { newDirectory } from '../../setup/new-directory.ts';

export interface WatchedNode {
  readonly node: RaftNode;
  readonly live: LiveTrace;
  readonly server: ApiServer;
  readonly url: string;
  /** The file that also gets its trace. */
  readonly tracePath: string;
  stop(): Promise<void>;
}

/** `port` is the client port; 0 takes a free one. `tls` is for clients; null: they connect without it. */
export async function watchedNode(port = 0, tls: TlsOptions | null = null, id = 'n1'): Promise<WatchedNode> {
  const directory = newDirectory();
  const tracePath = join(directory, 'n1.ndjson');
  const trace = await openTrace(tracePath);
  const live = new LiveTrace(trace.core);
  const stateMachine = new KeyValueMachine();
  const node = await openNode({
    id,
    dataDir: join(directory, 'n1'),
    clusterToken: 'watched',
    peers: { [id]: `127.0.0.1:${await freePortRun(1)}` },
    stateMachine,
    machineVersion: STORE_VERSION,
    core: live.core,
  });
  const served = raftBackend(node, stateMachine, 'watched');
  const options = {
    node: served,
    trace: servedTrace(live, node),
    faults: servedFaults(node, new CutLinks()),
    host: '127.0.0.1',
    port,
    ...(tls && { tls }),
  };
  const server = await ApiServer.start(options);
  let stopping: Promise<void> | null = null;
  const stop = async () => {
    live.close();
    await server.close(0);
    await node.stop();
    await trace.close();
  };
  const stopOnce = () => (stopping ??= stop());
  onTestFinished(stopOnce);
  return {
    node,
    live,
    server,
    url: `http${tls === null ? '' : 's'}://${server.address}`,
    tracePath,
    stop: stopOnce,
  };
}
