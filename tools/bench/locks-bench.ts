/** Lock and unlock through `connect`, side by side with etcd3 and redlock, and the cost of a handover. */

import { setTimeout as pause } from 'node:timers/promises';
import type { BenchSettings } from './command-line.ts';
import type { Report } from './comparison-reports.ts';
import { median } from './load.ts';
import { type LockSystem, RaftchartLocks, rivalsOf } from './lock-systems.ts';
import { inTurns, progress } from './progress.ts';
import { withServers } from './with-servers.ts';

/** Each caller has a name of its own, so no lock is contended. */
const NAME_COUNTS = [1, 64];
const WAITER_COUNTS = [300, 10_000];
/** A quarter of the default TTL. The cost of a handover must include the renewals of the waiters. */
const FIRST_RENEWAL_MS = 2500;
const BATCH = 500;

export async function reportLocks(rounds: number, { isQuick, redlock }: BenchSettings): Promise<Report> {
  const durationMs = isQuick ? 500 : 2000;
  const { create, missing } = rivalsOf(redlock);
  for (const reason of missing) progress(reason);
  const figures = await withServers(
    (folder) => [new RaftchartLocks(folder), ...create(folder)] as const,
    async (systems) => ({
      throughput: await measureThroughput(systems, rounds, durationMs),
      handovers: await measureHandovers(systems[0], rounds, durationMs),
    }),
  );
  const cells = (...texts: readonly (string | number)[]) =>
    texts.map((text) => `${text}`.padStart(14)).join('');
  const lines = [
    `Lock and unlock, median of ${rounds} rounds`.padEnd(40) + cells('names', 'per second', 'raftchart ×'),
    ...figures.throughput.map(
      ({ system, names, perSecond, ratio }) =>
        system.padEnd(40) + cells(names, Math.round(perSecond), ratio.toFixed(2)),
    ),
    '',
    'Handover of one lock'.padEnd(40) + cells('waiters', 'ms', 'CPU ms'),
    ...figures.handovers.map(
      ({ waiters, ms, cpuMs }) => 'raftchart'.padEnd(40) + cells(waiters, ms.toFixed(2), cpuMs.toFixed(2)),
    ),
    ...missing,
  ];
  return { figures, lines };
}

/** Ratios compare within one round. */
async function measureThroughput(systems: readonly LockSystem[], rounds: number, durationMs: number) {
  progress('warm-up');
  for (const system of systems) await cyclesPerSecond(system, 64, 2 * durationMs);
  const rows = [];
  for (const names of NAME_COUNTS) {
    const measure = (system: LockSystem) => cyclesPerSecond(system, names, durationMs);
    const rates = await inTurns(`${names} names`, rounds, systems, measure);
    const [own = []] = rates;
    for (const [at, each] of rates.entries()) {
      const ratio = median(each.map((rate, round) => (own[round] as number) / rate));
      rows.push({ system: systems[at]?.name ?? '', names, perSecond: median(each), ratio });
    }
  }
  return rows;
}

async function cyclesPerSecond(system: LockSystem, names: number, durationMs: number): Promise<number> {
  const startMs = performance.now();
  let cycles = 0;
  const count = () => {
    cycles += 1;
  };
  const caller = async (name: string) => {
    while (performance.now() - startMs < durationMs) await system.lockAndUnlock(name).then(count, backOff);
  };
  await Promise.all(Array.from({ length: names }, (_, at) => caller(`name-${at}`)));
  return (1000 * cycles) / (performance.now() - startMs);
}

async function measureHandovers(system: RaftchartLocks, rounds: number, durationMs: number) {
  const measure = (waiters: number) => measureHandover(system, waiters, durationMs);
  const samples = await inTurns('handovers', rounds, WAITER_COUNTS, measure);
  return samples.map((each, at) => ({
    waiters: WAITER_COUNTS[at] as number,
    ms: median(each.map(({ ms }) => ms)),
    cpuMs: median(each.map(({ cpuMs }) => cpuMs)),
  }));
}

/** The CPU time is that of the client and all members. */
async function measureHandover(system: RaftchartLocks, waiters: number, durationMs: number) {
  const { locks } = system.client;
  let handovers = 0;
  const count = () => {
    handovers += 1;
  };
  // Each waiter queues again at once, so the queue keeps its length.
  const waiter = async ({ signal }: AbortController) => {
    while (!signal.aborted)
      await locks.request('queue', { signal }, count).catch((error) => signal.aborted || backOff(error));
  };
  const stops = Array.from({ length: waiters }, () => new AbortController());
  const waiting: Promise<void>[] = [];
  const fill = () => inBatches(system, stops, (stop) => waiting.push(waiter(stop)));
  await locks.request('queue', fill);
  await pause(FIRST_RENEWAL_MS);
  const sample = async () => ({ cpuMs: await system.cpuMs(), ms: performance.now(), handovers });
  const before = await sample();
  await pause(2 * durationMs);
  const after = await sample();
  await inBatches(system, stops, (stop) => stop.abort());
  await Promise.all(waiting);
  const done = after.handovers - before.handovers;
  return { ms: (after.ms - before.ms) / done, cpuMs: (after.cpuMs - before.cpuMs) / done };
}

/** Waits for the cluster after each batch. On a slow machine, 10,000 commands at once would time out. */
async function inBatches<Item>(system: LockSystem, items: readonly Item[], act: (item: Item) => unknown) {
  for (let start = 0; start < items.length; start += BATCH) {
    for (const item of items.slice(start, start + BATCH)) act(item);
    await system.lockAndUnlock('barrier').catch(backOff);
  }
}

const reportedErrors = new Set<string>();

/** On a busy machine, every system has elections and timeouts. A call that fails just does not count. */
function backOff(error: unknown): Promise<undefined> {
  const { name, message } = error as Error;
  if (!reportedErrors.has(name)) progress(`a call has failed with ${name}: ${message}`);
  reportedErrors.add(name);
  return pause(100, undefined);
}
