/** The entry point of the worker thread that runs a node. `openNodeInThread` starts it. */

import { parentPort } from 'node:worker_threads';
import { NodeStoppedError } from '../../base/errors.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { type BackUpProgress, backUp } from '../backup/back-up.ts';
import { errorToSend } from '../base/sent-errors.ts';
import { nodeMetrics } from '../metrics/node-metrics.ts';
import { loadMachines, loadStateMachine } from '../open/load-machines.ts';
import { openNode } from '../open/open-node.ts';
import type { ApplicationThread, NodeThread, ThreadStart } from './thread-calls.ts';
import { ThreadChannel, type ThreadPort } from './thread-channel.ts';
import { WorkerJobs } from './worker-jobs.ts';
import { RangeWatches, StoreRequests } from './worker-store.ts';

let openedNode: RaftNode | null = null;
const requests = new StoreRequests();
const backups = new Map<number, AbortController>();
const watches = new RangeWatches();

function node(): RaftNode {
  if (openedNode === null) throw new NodeStoppedError('The node is not open. Open it first.');
  return openedNode;
}

async function open({ options, stateMachine, machines, handlesPeerQueries }: ThreadStart): Promise<void> {
  openedNode = await openNode({
    ...options,
    machines: (await Promise.all(machines.map((url) => loadMachines(url)))).flat(),
    ...(stateMachine === null ? {} : { stateMachine: await loadStateMachine(stateMachine) }),
    ...(handlesPeerQueries ? { onPeerQuery: (query) => application.call('onPeerQuery', query) } : {}),
    onLeader: (leaderId) => application.notify('onLeader', leaderId),
    onReachable: (peer, reachable) => application.notify('onReachable', [peer, reachable]),
    onProblem: (problem) => application.notify('onProblem', problem),
    onFailure: (reason) => application.notify('onFailure', errorToSend(reason)),
  });
  void reportLeaders(openedNode);
}

async function reportLeaders(opened: RaftNode): Promise<void> {
  for await (const leader of opened.leaders()) application.notify('leaderChanged', leader);
}

const calls: NodeThread = {
  open,
  propose: (command) => node().propose(command),
  read: (query) => node().read(query),
  readLocal: (query) => node().readLocal(query),
  reconfigure: (changes) => node().reconfigure(changes),
  transferLeadership: (target) => node().transferLeadership(target),
  whileLeading: (job) => jobs.lead(node(), job),
  requestLock: (lock) => jobs.lock(node(), lock),
  withdrawLock: (id) => jobs.withdrawLock(id),
  queryLocks: (name) => node().locks.query(name),
  readStore: (query) => requests.read(node().sharedStore, query),
  changeStore: (command) => requests.change(node().sharedStore, command),
  abortRequest: (id) => requests.abort(id),
  nextChanges: (range) => watches.next(node().sharedStore, range),
  endChanges: (id) => watches.close(id),
  backUp: ({ id, file }) => {
    const aborter = new AbortController();
    backups.set(id, aborter);
    const onProgress = (progress: BackUpProgress) => application.notify('onBackUpProgress', { id, progress });
    return backUp(node(), file, { signal: aborter.signal, onProgress }).finally(() => backups.delete(id));
  },
  abortBackUp: (id) => backups.get(id)?.abort(),
  status: () => node().status(),
  isReady: () => node().isReady(),
  metrics: () => nodeMetrics(node()),
  trigger: (event) => node().trigger(event),
  stop: () => node().stop(),
  endJobs: async () => void (await node().endJobs()),
};

const application = new ThreadChannel<ApplicationThread>(parentPort as unknown as ThreadPort, calls);
const jobs = new WorkerJobs(application);
