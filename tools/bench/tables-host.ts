/** The process of one host in the table benchmark. */

import { readdirSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { RaftError } from '../../runtime/entry-points/raftchart.ts';
import { openHost } from '../../runtime/node/open/hosts/open-host.ts';
import { openTable } from '../../runtime/tables/table.ts';
import { tablesStatus } from '../../runtime/tables/tables-status.ts';
import { serve, workerOptions } from '../verification/torture/worker-side.ts';
import type { MemberOptions } from './with-servers.ts';

export interface TablesHostOptions extends MemberOptions {
  readonly joinExisting?: boolean;
  readonly splitBy: 'range' | 'hash';
  readonly copies?: number;
}

const { splitBy, copies = 3, ...options } = workerOptions<TablesHostOptions>();
let value = 'x'.repeat(256);
const FILLED_AT_A_TIME = 100;
const READ_KEYS = 1000;
const POLL_MS = 500;
/** A table counts as settled after this long, so that the figures include the snapshots that follow. */
const QUIET_MS = 5000;
/** The host is still at work if its event loop is busy for this share of the time. */
const BUSY_SHARE = 0.5;

const host = await openHost({ ...options, clusterToken: 'bench' });
/** The first attempts may find no leader, because other hosts start later or a log is being replayed. */
const retried = <Result>(call: () => Promise<Result>): Promise<Result> =>
  call().catch((cause) =>
    cause instanceof RaftError && cause.outcome !== undefined ? retried(call) : Promise.reject(cause),
  );
const table = await retried(() => openTable<string>(host, 'bench', { splitBy, copies }));
const keyOf = (at: number) => String(at).padStart(9, '0');
/** The CPU time since the start of the process. */
const cpuMs = ({ user, system } = process.cpuUsage()) => (user + system) / 1000;

/** Sets each key from `first` up to `keys` once, to a string of this length. */
async function fill(keys: number, bytes: number, first = 0) {
  value = 'x'.repeat(bytes);
  const client = async (own: number) => {
    for (let at = own; at < keys; at += FILLED_AT_A_TIME) await table.set(keyOf(at), value);
  };
  await Promise.all(Array.from({ length: FILLED_AT_A_TIME }, (_, at) => client(first + at)));
  return { cpuMs: cpuMs() };
}

/** Reads from every shard: the keys are so many that each shard of a hash table has one. */
async function read() {
  await Promise.all(Array.from({ length: READ_KEYS }, (_, at) => retried(() => table.get(keyOf(at)))));
  return { cpuMs: cpuMs() };
}

/** Snapshots are paced, so they leave the event loop mostly idle. */
function isWritingSnapshot(): boolean {
  const names = readdirSync(options.dataDir, { recursive: true, encoding: 'utf8' });
  return names.some((name) => name.endsWith('.new'));
}

/** Waits until every shard responds and the planner is quiet, and returns what the process has used. */
async function settle() {
  let plannedMs = performance.now();
  let loop = performance.eventLoopUtilization();
  for (let sinceMs = performance.now(); ; await pause(POLL_MS)) {
    const { isSettled, hosts, tables } = await tablesStatus(host);
    const hasRecovered = [...host.openNodes.values()].every(
      (node) => node.isRunning && node.status().hasRecovered,
    );
    const isBusy = performance.eventLoopUtilization(loop).utilization > BUSY_SHARE || isWritingSnapshot();
    loop = performance.eventLoopUtilization();
    if (!isSettled || !hasRecovered) plannedMs = performance.now();
    if (!isSettled || !hasRecovered || isBusy) sinceMs = performance.now();
    if (performance.now() - sinceMs < QUIET_MS) continue;
    return {
      /** How long the table had been settled when the figures were taken. */
      settledMs: performance.now() - plannedMs,
      cpuMs: cpuMs(),
      residentBytes: process.memoryUsage.rss(),
      peakBytes: process.resourceUsage().maxRSS * 1024,
      shards: tables[0]?.parts.length ?? 0,
      /** For each host of the cluster. */
      replicas: hosts.map(({ replicas }) => replicas),
    };
  }
}

let isWriting = false;

/** Clients set keys, one request at a time each, until `stop`. Returns the latency of each successful call. */
async function write(keys: number, clients: number) {
  isWriting = true;
  const tookMs: number[] = [];
  let failed = 0;
  const client = async () => {
    while (isWriting) {
      const beganMs = performance.now();
      try {
        await table.set(keyOf(Math.floor(Math.random() * keys)), value);
        tookMs.push(performance.now() - beganMs);
      } catch (cause) {
        if (!(cause instanceof RaftError)) throw cause;
        failed += 1;
      }
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  return { tookMs, failed };
}

const calls = {
  fill,
  read,
  settle,
  write,
  stop() {
    isWriting = false;
  },
  /** Splits the shard that holds the key with this number. */
  split: (at: number) => table.split(keyOf(at)),
};
export type TablesCalls = typeof calls;
serve(calls);
