/** Measures what the size of a table costs: loading it, keeping it, restarting with it, and spreading it. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { TABLES_HOST } from '../build/built-program.ts';
import { WorkerProcess } from '../verification/torture/worker-process.ts';
import { progress } from './progress.ts';
import type { TablesCalls, TablesHostOptions } from './tables-host.ts';
import { freePeers, temporaryFolder, withMembers, withServers } from './with-servers.ts';

/** With its key, a row has 1,000 bytes. */
const VALUE_BYTES = 989;
const KEYS_PER_MEGABYTE = 1000;
const SPREAD_MEGABYTES = 60;
/** The host with the large table is killed as soon as it has acknowledged this much. */
const KILLED_MEGABYTES = 1000;

export type TablesHost = WorkerProcess<object, TablesCalls>;

/** Writes the rows between these sizes of the table. */
const load = (host: TablesHost, fromMegabytes: number, megabytes: number) =>
  host.ask('fill', megabytes * KEYS_PER_MEGABYTE, VALUE_BYTES, fromMegabytes * KEYS_PER_MEGABYTE);

/** Kills the process, and returns the CPU time of the next one until all shards serve reads. */
async function restart(host: TablesHost): Promise<number> {
  await host.restart('SIGKILL');
  return (await host.ask('read')).cpuMs;
}

export type TableSizeFigures = Awaited<ReturnType<typeof benchTableSize>>;

export async function benchTableSize(megabytes: number) {
  const small = await benchOneHost(Math.ceil(megabytes / 10));
  const large = await benchOneHost(megabytes, Math.min(KILLED_MEGABYTES, megabytes));
  return { small, large, spread: await benchSpreading(Math.min(SPREAD_MEGABYTES, megabytes)) };
}

async function benchOneHost(megabytes: number, killedMegabytes = 0) {
  const program = { path: TABLES_HOST, options: { splitBy: 'hash', copies: 1 } };
  return await withMembers(['h1'], program, async (hosts: readonly TablesHost[]) => {
    const host = hosts[0] as TablesHost;
    progress(`loading ${megabytes} MB into one host`);
    const empty = await host.ask('settle');
    const killed = killedMegabytes > 0 ? await killWhileLoading(host, killedMegabytes) : null;
    await load(host, killedMegabytes, megabytes);
    const loaded = await host.ask('settle');
    const { residentBytes, peakBytes, shards } = loaded;
    const loadCpuMs = loaded.cpuMs - empty.cpuMs + (killed === null ? 0 : killed.cpuMs - killed.restartCpuMs);
    const cost = `${seconds(loadCpuMs)} of CPU time, ${memory(residentBytes, megabytes)} resident`;
    progress(`restarting with ${megabytes} MB, which took ${cost}`);
    const restartCpuMs = await restart(host);
    return { megabytes, shards, loadCpuMs, residentBytes, peakBytes, restartCpuMs, killed };
  });
}

async function killWhileLoading(host: TablesHost, megabytes: number) {
  const { cpuMs } = await load(host, 0, megabytes);
  const restartCpuMs = await restart(host);
  progress(`killed after ${megabytes} MB and ${seconds(cpuMs)}, restarted in ${seconds(restartCpuMs)}`);
  return { megabytes, cpuMs, restartCpuMs };
}

/**
 * Loads a host with the program at `path`, and kills it. Returns a function that measures the CPU time of a
 * restart. Each restart has its own copy of the data, because loading takes ten times as long.
 */
export async function killedHost(path: string, megabytes: number): Promise<() => Promise<number>> {
  const member = { id: 'h1', peers: await freePeers(['h1']), splitBy: 'hash', copies: 1 };
  const hostIn = (dataDir: string): [TablesHost] => [
    new WorkerProcess('h1', { path, options: { ...member, dataDir } }),
  ];
  const killed = temporaryFolder();
  progress(`loading ${megabytes} MB into one host`);
  await withServers(
    () => hostIn(killed),
    ([host]) => load(host, 0, megabytes),
  );
  const copyIn = (folder: string) => {
    cpSync(killed, folder, { recursive: true });
    return hostIn(folder);
  };
  return () => withServers(copyIn, async ([host]) => (await host.ask('read')).cpuMs);
}

async function benchSpreading(megabytes: number) {
  const names = ['h1', 'h2', 'h3', 'h4', 'h5', 'h6'];
  const addresses = Object.entries(await freePeers(names));
  const peersOf = (ids: readonly string[]) =>
    Object.fromEntries(addresses.filter(([id]) => ids.includes(id)));
  let hostOf: (id: string, peers: readonly string[]) => TablesHost;
  const create = (folder: string) => {
    hostOf = (id, peers) => {
      const member = { id, dataDir: join(folder, id), peers: peersOf(peers) };
      const options: TablesHostOptions = { ...member, splitBy: 'hash', joinExisting: peers.length === 2 };
      return new WorkerProcess<object, TablesCalls>(id, { path: TABLES_HOST, options });
    };
    return names.slice(0, 3).map((id, _, founders) => hostOf(id, founders));
  };
  return await withServers(create, async ([first]) => {
    const host = first as TablesHost;
    progress(`loading ${megabytes} MB into three hosts`);
    await load(host, 0, megabytes);
    await host.ask('settle');
    progress('three more hosts join');
    const beganMs = performance.now();
    const joining = () => names.slice(3).map((id) => hostOf(id, [id, 'h1']));
    return await withServers(joining, async () => {
      const { replicas, settledMs } = await host.ask('settle');
      return { megabytes, replicas, tookMs: performance.now() - beganMs - settledMs };
    });
  });
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
const memory = (bytes: number, megabytes: number) =>
  `${Math.round(bytes / 1e6)} MB (${(bytes / 1e6 / megabytes).toFixed(2)} times the data)`;

export function linesOfTableSize({ small, large, spread }: TableSizeFigures): readonly string[] {
  const line = ({ megabytes, shards, loadCpuMs, residentBytes, peakBytes, restartCpuMs }: typeof small) =>
    `${megabytes} MB in ${shards} shards: loading ${seconds(loadCpuMs)} of CPU time, restart ${seconds(restartCpuMs)}; ` +
    `resident memory ${memory(residentBytes, megabytes)}, peak ${memory(peakBytes, megabytes)}`;
  return [
    'One host with a hash table, rows of 1,000 bytes',
    line(small),
    line(large),
    `Killed while loading, at ${large.killed?.megabytes} MB: restart ${seconds(large.killed?.restartCpuMs ?? 0)} of CPU time.`,
    `Loading ${large.megabytes} MB took ${(large.loadCpuMs / small.loadCpuMs).toFixed(1)} times the CPU time of ${small.megabytes} MB.`,
    `${spread.megabytes} MB spread from three hosts to six in ${seconds(spread.tookMs)}. They have ${spread.replicas.join(', ')} replicas.`,
  ];
}
