/** The process of one host in the multi-group benchmark. */

import { setTimeout as pause } from 'node:timers/promises';
import { openHost } from '../../runtime/node/hosts/open-host.ts';
import { RaftError } from '../../runtime/raft/errors.ts';
import type { StateMachine } from '../../runtime/raft/state-machine.ts';
import type { RaftNode } from '../../runtime/shared/raft-node.ts';
import type { GroupsHostOptions, GroupsReport, GroupsRequest } from './groups-messages.ts';

const OPENED_AT_A_TIME = 50;
const POLL_INTERVAL_MS = 10;

const { count, ...options }: GroupsHostOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: GroupsReport) => process.send?.(message);
const response = new Uint8Array(1);
const value = new Uint8Array(256).fill(120);

const machine = (): StateMachine => ({ apply: () => response, query: () => response });

const quiescedCount = () => host.groupNames.filter((name) => host.isResting(name)).length;
const leads = (node: RaftNode) => node.status().leaderId === node.id;

const host = await openHost({ ...options, clusterToken: 'bench' });
const nodes: RaftNode[] = [];
while (nodes.length < count) {
  const next = Array.from({ length: Math.min(OPENED_AT_A_TIME, count - nodes.length) }, (_, at) =>
    host.openGroup(`group ${nodes.length + at}`, { stateMachine: machine() }),
  );
  nodes.push(...(await Promise.all(next)));
}
report({ kind: 'opened', seconds: process.uptime() });
while (!nodes.every((node) => node.status().leaderId !== null)) await pause(POLL_INTERVAL_MS);
report({ kind: 'settled', seconds: process.uptime() });

async function idle(forMs: number): Promise<GroupsReport> {
  const quiescedBefore = quiescedCount();
  const before = process.cpuUsage();
  const beganMs = performance.now();
  await pause(forMs);
  const { user, system } = process.cpuUsage(before);
  const cores = (user + system) / 1000 / (performance.now() - beganMs);
  const resting = Math.min(quiescedBefore, quiescedCount());
  const memoryBytes = process.memoryUsage.rss();
  return { kind: 'idle', cores, memoryBytes, leads: nodes.filter(leads).length, resting };
}

/**
 * Returns false if the put was not acknowledged, which happens when a busy machine causes a leader change.
 */
async function tryPut(node: RaftNode): Promise<boolean> {
  try {
    await node.propose(value);
    return true;
  } catch (cause) {
    if (cause instanceof RaftError) return false;
    throw cause;
  }
}

async function reach(node: RaftNode): Promise<void> {
  while (!(await tryPut(node)));
}

async function puts(forMs: number, callers: number): Promise<GroupsReport> {
  const led = nodes.filter(leads);
  const beganMs = performance.now();
  let done = 0;
  const call = async (caller: number) => {
    for (let next = caller; performance.now() - beganMs < forMs; next += callers) {
      if (await tryPut(led[next % led.length] as RaftNode)) done += 1;
    }
  };
  if (led.length > 0) await Promise.all(Array.from({ length: callers }, (_, caller) => call(caller)));
  return { kind: 'puts', perSecond: (done * 1000) / (performance.now() - beganMs) };
}

process.on('message', async (request: GroupsRequest) => {
  if (request.kind === 'idle') report(await idle(request.forMs));
  else if (request.kind === 'puts') report(await puts(request.forMs, request.callers));
  else {
    await Promise.all(nodes.map(reach));
    report({ kind: 'reach all' });
  }
});
process.on('disconnect', () => process.exit());
