/** One server of the benchmark, in its own process. It executes the requests of its parent. */

import type { RaftNode } from '../../runtime/member/raft-node.ts';
import { zlibChecksum } from '../../runtime/node/base/zlib-checksum.ts';
import { openNode } from '../../runtime/node/open/open-node.ts';
import { ApiServer } from '../../runtime/server/api/api-server.ts';
import { raftBackend } from '../../runtime/server/raft-backend.ts';
import { put as putRequest } from '../../runtime/store/build-requests.ts';
import { byteString } from '../../runtime/store/byte-string.ts';
import { KeyValueMachine } from '../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../runtime/store/request-encoding.ts';
import type { ServerReport, ServerRequest } from './cluster-messages.ts';
import { runLoad } from './load.ts';
import { LoopMonitor } from './loop-monitor.ts';

const CLUSTER_TOKEN = 'bench';
const report = (message: ServerReport) => process.send?.(message);

async function open(request: Extract<ServerRequest, { kind: 'open' }>) {
  const { id, dataDir, peers } = request;
  const machine = new KeyValueMachine({ later: setImmediate, checksum: zlibChecksum });
  const node = await openNode({
    id,
    dataDir,
    clusterToken: CLUSTER_TOKEN,
    peers,
    stateMachine: machine,
    onLeader: (leaderId) => report({ kind: 'leader', leaderId }),
    onFailure: (reason) => {
      console.error(reason.message);
      process.exit(1);
    },
  });
  const api = await ApiServer.start({
    host: '127.0.0.1',
    port: 0,
    node: raftBackend(node, machine, CLUSTER_TOKEN),
  });
  report({ kind: 'opened', endpoint: `http://${api.address}` });
  return node;
}

const value = new Uint8Array(256).fill(120);
const text = new TextEncoder();
let written = 0;

function put(node: RaftNode, client: number): Promise<unknown> {
  written += 1;
  const key = byteString(text.encode(`bench/${client}/${written % 1000}`));
  return node.propose(encodeRequest(putRequest(key, value)));
}

/** Created on the first 'longest block' request, because monitoring slows the server down. */
let monitor: LoopMonitor | null = null;

let opened: RaftNode | null = null;

process.on('message', async (request: ServerRequest) => {
  if (request.kind === 'open') opened = await open(request);
  else if (opened === null) throw new Error('The benchmark must open the server before other requests.');
  else if (request.kind === 'propose') {
    const node = opened;
    const figures = await runLoad(request.load, (client, onResponse) => {
      put(node, client).then(() => onResponse(null), onResponse);
    });
    report({ kind: 'figures', figures });
  } else if (request.kind === 'status') {
    const { user, system } = process.cpuUsage();
    const { currentTerm, snapshotIndex } = opened.status();
    report({ kind: 'status', processorMicroseconds: user + system, currentTerm, snapshotIndex });
  } else {
    monitor ??= new LoopMonitor();
    report({ kind: 'longest block', longest: monitor.takeLongest() });
  }
});
process.on('disconnect', () => process.exit(0));
