/** The entry point of the worker thread that runs a node. `openNodeInThread` starts it. */

import { parentPort } from 'node:worker_threads';
import { InvalidOptionsError, NodeStoppedError } from '../../raft/errors.ts';
import { formatThrown } from '../../raft/format-value.ts';
import type { StateMachine } from '../../raft/state-machine.ts';
import { kindOf } from '../../raft/value-kinds.ts';
import { isMachine } from '../../shared/machines/define-machine.ts';
import type { MachineDefinition } from '../../shared/machines/machine-signatures.ts';
import type { RaftNode } from '../../shared/raft-node.ts';
import { clientPorts } from '../clients/open-client-port.ts';
import { openNode } from '../open-node.ts';
import { RemoteJobs } from './remote-jobs.ts';
import { RangeWatches, StoreRequests } from './remote-store.ts';
import { errorToSend } from './sent-errors.ts';
import type { ApplicationThread, NodeThread, ThreadStart } from './thread-calls.ts';
import { ThreadChannel, type ThreadPort } from './thread-channel.ts';

let openedNode: RaftNode | null = null;
const requests = new StoreRequests();
const watches = new RangeWatches();

function node(): RaftNode {
  if (openedNode === null) throw new NodeStoppedError('The node is not open. Open it first.');
  return openedNode;
}

async function open({ options, stateMachine, machines, handlesPeerQueries }: ThreadStart): Promise<void> {
  openedNode = await openNode({
    ...options,
    machines: (await Promise.all(machines.map(loadMachines))).flat(),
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
  nextChange: (range) => watches.next(node().sharedStore, range),
  endChanges: (id) => watches.close(id),
  status: () => node().status(),
  isReady: () => node().isReady(),
  clientPortStatus: async () => await clientPorts.get(node())?.(),
  trigger: (event) => node().trigger(event),
  stop: () => node().stop(),
  close: (options) => node().close(options),
};

const application = new ThreadChannel<ApplicationThread>(parentPort as unknown as ThreadPort, calls);
const jobs = new RemoteJobs(application);

/** Rejects with InvalidOptionsError. */
async function loadStateMachine(url: string): Promise<StateMachine> {
  const exported = await importModule(url);
  const { default: machine } = exported as { readonly default?: unknown };
  const { apply, applyInSlices }: Partial<StateMachine> = Object(machine);
  const isObject = machine !== null && typeof machine === 'object';
  if (isObject && (typeof apply === 'function' || typeof applyInSlices === 'function'))
    return machine as StateMachine;
  const found =
    machine === undefined ? 'it has no default export' : `its default export is ${kindOf(machine)}`;
  throw new InvalidOptionsError(
    `Cannot use ${url} as the state machine: ${found}, not an object with apply() and query(). Write ` +
      '`export default machine;` or `export default new Machine();` in it.',
  );
}

/** Rejects with InvalidOptionsError. */
async function loadMachines(url: string): Promise<readonly MachineDefinition[]> {
  const exported = Object.values(await importModule(url));
  // The exports of a CommonJS module may be visible only as properties of its default export.
  const machines = new Set(
    exported.flatMap((value) => [value, ...Object.values(Object(value))]).filter(isMachine),
  );
  if (machines.size > 0) return [...machines];
  throw new InvalidOptionsError(
    `Cannot use ${url} in machines: it exports no result of defineMachine(). Export one.`,
  );
}

async function importModule(url: string): Promise<object> {
  try {
    return await import(url);
  } catch (cause) {
    throw new InvalidOptionsError(
      `Cannot load the state machine from ${url}: ${formatThrown(cause)}. ${adviceFor(cause)}`,
      { cause },
    );
  }
}

function adviceFor(cause: unknown): string {
  const { code }: { readonly code?: unknown } = Object(cause);
  if (code === 'ERR_MODULE_NOT_FOUND')
    return (
      "Correct the path, for example new URL('./machine.js', import.meta.url), or install what the " +
      'module imports.'
    );
  if (code === 'ERR_UNKNOWN_FILE_EXTENSION')
    return `Node ${process.version} cannot load such a file. Compile TypeScript, and pass the result.`;
  return 'Correct the module.';
}
