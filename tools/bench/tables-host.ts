/** The process of one host in the table benchmark. */

import { readdirSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { RaftError } from '../../runtime/index.ts';
import { openHost } from '../../runtime/node/hosts/open-host.ts';
import { openTable } from '../../runtime/tables/table.ts';
import { tablesStatus } from '../../runtime/tables/tables-status.ts';
import type { TablesHostOptions, TablesReport, TablesRequest } from './tables-messages.ts';

const { splitBy, copies = 3, ...options }: TablesHostOptions = JSON.parse(process.argv[2] ?? '');
const report = (message: TablesReport) => process.send?.(message);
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
const cpuMs = ({ user, system } = process.cpuUsage()) => (user + system) / 1000;

async function fill(keys: number, bytes: number, first = 0): Promise<TablesReport> {
  value = 'x'.repeat(bytes);
  const client = async (own: number) => {
    for (let at = own; at < keys; at += FILLED_AT_A_TIME) await table.set(keyOf(at), value);
  };
  await Promise.all(Array.from({ length: FILLED_AT_A_TIME }, (_, at) => client(first + at)));
  return { kind: 'filled', cpuMs: cpuMs() };
}

/** The keys are so many that each shard of a hash table has one. */
async function read(): Promise<TablesReport> {
  await Promise.all(Array.from({ length: READ_KEYS }, (_, at) => retried(() => table.get(keyOf(at)))));
  return { kind: 'read', cpuMs: cpuMs() };
}

/** Snapshots are paced, so they leave the event loop mostly idle. */
function isWritingSnapshot(): boolean {
  const names = readdirSync(options.dataDir, { recursive: true, encoding: 'utf8' });
  return names.some((name) => name.endsWith('.new'));
}

async function settle(): Promise<TablesReport> {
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
      kind: 'settled',
      settledMs: performance.now() - plannedMs,
      cpuMs: cpuMs(),
      residentBytes: process.memoryUsage.rss(),
      peakBytes: process.resourceUsage().maxRSS * 1024,
      shards: tables[0]?.parts.length ?? 0,
      replicas: hosts.map(({ replicas }) => replicas),
    };
  }
}

let isWriting = false;

async function write(keys: number, clients: number): Promise<TablesReport> {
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
  return { kind: 'written', tookMs, failed };
}

async function split(at: number): Promise<TablesReport> {
  const beganMs = performance.now();
  await table.split(keyOf(at));
  return { kind: 'split', ms: performance.now() - beganMs };
}

process.on('message', async (request: TablesRequest) => {
  if (request.kind === 'fill') report(await fill(request.keys, request.bytes, request.first));
  else if (request.kind === 'read') report(await read());
  else if (request.kind === 'settle') report(await settle());
  else if (request.kind === 'write') report(await write(request.keys, request.clients));
  else if (request.kind === 'split') report(await split(request.at));
  else isWriting = false;
});
process.on('disconnect', () => process.exit());
report({ kind: 'opened' });
