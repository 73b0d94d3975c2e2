/** Measures how a shard split affects clients that write to a table, with hosts in three processes. */

import { setTimeout as pause } from 'node:timers/promises';
import { TABLES_HOST } from '../build/built-program.ts';
import { progress } from './progress.ts';
import type { TablesHost } from './table-size-bench.ts';
import { withMembers } from './with-servers.ts';

const NAMES = ['h1', 'h2', 'h3'] as const;
/** The number of clients per host, 100 in total. */
const CLIENTS = [34, 33, 33] as const;
const WARM_UP_MS = 3000;
const WRITE_MS = 5000;

export type TablesFigures = Awaited<ReturnType<typeof benchTables>>;

export async function benchTables(keys: number) {
  const program = { path: TABLES_HOST, options: { splitBy: 'range' } };
  return await withMembers(NAMES, program, async (hosts: readonly TablesHost[]) => {
    const splitting = hosts[0] as TablesHost;
    progress(`writing ${keys} keys`);
    await splitting.ask('fill', keys, 256);
    await write(hosts, keys, () => pause(WARM_UP_MS));
    progress('clients write');
    const before = await write(hosts, keys, () => pause(WRITE_MS));
    progress('clients write during a split');
    const split = () => splitting.ask('split', Math.floor(keys / 2));
    return { keys, before, during: await write(hosts, keys, split) };
  });
}

/** Runs the writing clients for as long as `work` takes. */
async function write(hosts: readonly TablesHost[], keys: number, work: () => Promise<unknown>) {
  const beganMs = performance.now();
  const writing = hosts.map((host, at) => host.ask('write', keys, CLIENTS[at] ?? 0));
  await work();
  const forMs = performance.now() - beganMs;
  await Promise.all(hosts.map((host) => host.ask('stop')));
  const reports = await Promise.all(writing);
  const tookMs = reports.flatMap((report) => report.tookMs).sort((one, other) => one - other);
  return {
    forMs,
    perSecond: (tookMs.length * 1000) / forMs,
    p99Ms: tookMs[Math.floor(tookMs.length * 0.99)] ?? 0,
    mostMs: tookMs.at(-1) ?? 0,
    failed: reports.reduce((sum, { failed }) => sum + failed, 0),
  };
}

export function linesOfTables({ keys, before, during }: TablesFigures): readonly string[] {
  const line = (name: string, { perSecond, p99Ms, mostMs, failed }: typeof before) =>
    `${name.padEnd(14)} ${Math.round(perSecond)} writes/s, p99 latency ${Math.round(p99Ms)} ms, ` +
    `max ${Math.round(mostMs)} ms, ${failed} failed`;
  return [
    `100 clients write to a table with ${keys} keys`,
    line('before', before),
    line('with a split', during),
    `The split took ${Math.round(during.forMs)} ms. p99 latency rose by ${Math.round(during.p99Ms - before.p99Ms)} ms.`,
  ];
}
