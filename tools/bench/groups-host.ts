/** The process of one host in the multi-group benchmark. */

import { setTimeout as pause } from 'node:timers/promises';
import { RaftError } from '../../runtime/base/errors.ts';
import type { RaftNode } from '../../runtime/member/raft-node.ts';
import { backUp } from '../../runtime/node/backup/back-up.ts';
import { openHost } from '../../runtime/node/open/hosts/open-host.ts';
import type { StateMachine } from '../../runtime/raft/state-machine.ts';
import { serve, workerOptions } from '../verification/torture/worker-side.ts';
import { blockedMs, LoopMonitor } from './loop-monitor.ts';
import type { MemberOptions } from './with-servers.ts';

const OPENED_AT_A_TIME = 50;
const POLL_INTERVAL_MS = 10;

/** `count` is the number of groups. */
const { count, ...options } = workerOptions<MemberOptions & { readonly count: number }>();
const response = new Uint8Array(1);
const value = new Uint8Array(256).fill(120);

const ignore = () => undefined;

const machine = (): StateMachine => ({
  apply: () => response,
  query: () => response,
  snapshot() {
    const chunks = [value];
    return { next: () => chunks.pop() ?? null, close: ignore };
  },
  restore: () => ({ write: ignore, finish: ignore, abandon: ignore }),
});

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
const opened = process.uptime();
while (!nodes.every((node) => node.status().leaderId !== null)) await pause(POLL_INTERVAL_MS);
const settled = process.uptime();

/** Measures CPU and memory use while the groups are idle. */
async function idle(forMs: number) {
  const quiescedBefore = quiescedCount();
  const before = process.cpuUsage();
  const beganMs = performance.now();
  await pause(forMs);
  const { user, system } = process.cpuUsage(before);
  const cores = (user + system) / 1000 / (performance.now() - beganMs);
  return {
    cores,
    memoryBytes: process.memoryUsage.rss(),
    /** The number of groups that this host leads. */
    leads: nodes.filter(leads).length,
    /** The number of quiesced groups at the start or the end of the measurement, whichever is smaller. */
    resting: Math.min(quiescedBefore, quiescedCount()),
  };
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

/** Callers put values of 256 bytes into the groups that this host leads. */
async function putsPerSecond(forMs: number, callers: number): Promise<number> {
  const led = nodes.filter(leads);
  const beganMs = performance.now();
  let done = 0;
  const call = async (caller: number) => {
    for (let next = caller; performance.now() - beganMs < forMs; next += callers) {
      if (await tryPut(led[next % led.length] as RaftNode)) done += 1;
    }
  };
  if (led.length > 0) await Promise.all(Array.from({ length: callers }, (_, caller) => call(caller)));
  return (done * 1000) / (performance.now() - beganMs);
}

/** Its timer would keep an idle host busy, so it starts at the first call. */
let monitor: LoopMonitor | undefined;

/** The longest turn since the last call, and the sum of the terms, which every election raises. */
function observe() {
  monitor ??= new LoopMonitor();
  const terms = nodes.reduce((sum, node) => sum + node.status().currentTerm, 0);
  return { longestTurnMs: blockedMs(monitor.takeLongest()), terms };
}

const calls = {
  observe,
  /** Rejects unless the backup is complete, and from one moment. */
  backUp: async (file: string) => (await backUp(host, file)).items.length,
  areAllResting: () => quiescedCount() === count,
  /** The seconds from the start of the process until its groups were open, and until they had leaders. */
  startup: () => ({ opened, settled }),
  idle,
  putsPerSecond,
  /** Puts a value into each group. */
  reachAll: () => Promise.all(nodes.map(reach)),
};
export type GroupsCalls = typeof calls;
serve(calls);
