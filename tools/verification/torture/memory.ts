/** Measures the memory of the servers, and checks that it grows only with the data that they store. */

import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { Clients } from './clients.ts';
import { poll } from './eventually.ts';
import { inMiB, type Memory } from './process-memory.ts';
import type { TortureCluster } from './torture-cluster.ts';

export interface RssRange {
  readonly first: number;
  readonly last: number;
  readonly peak: number;
}

/** The resident set size of each server, over all restarts. */
export class RssSamples {
  readonly #ranges = new Map<string, RssRange>();

  sample(cluster: TortureCluster): void {
    for (const { name, pid } of cluster.servers) {
      const bytes = pid === null ? null : rssOf(pid);
      if (bytes === null) continue;
      const { first, peak } = this.#ranges.get(name) ?? { first: bytes, peak: bytes };
      this.#ranges.set(name, { first, last: bytes, peak: Math.max(peak, bytes) });
    }
  }

  get ranges(): Readonly<Record<string, RssRange>> {
    return Object.fromEntries(this.#ranges);
  }
}

/** Null if the process has exited, or if the system has no /proc. */
function rssOf(pid: number): number | null {
  try {
    const [, kibibytes] = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    return kibibytes === undefined ? null : Number(kibibytes) * 1024;
  } catch {
    return null;
  }
}

/** The memory of one server in the phases of the check. Garbage is collected before each measurement. */
export type MemoryCheck = Awaited<ReturnType<typeof checkMemory>>[number];

/**
 * Memory may grow with the stored data, and with the log until the next snapshot. So a read-only phase may
 * add at most MAX_READ_GROWTH, and a restart may free at most 10% plus MAX_RESTART_SAVING, which allows for
 * JIT-compiled code. The heap is checked separately, because a restarted server keeps some of its log in
 * buffers, which could mask a leak.
 */
const MAX_READ_GROWTH = 4 * 1024 * 1024;
const MAX_RESTART_SAVING = 8 * 1024 * 1024;

/** The maximum time to wait for restarted servers to replay their logs. */
const RESTART_MS = 60_000;

/**
 * A server reuses its encoding buffers, up to 4 MiB each: one for the log, three in the store, and two for
 * each other server. Only large values make them grow that large.
 */
const reusedBytes = (serverCount: number) => 4 * 1024 * 1024 * (4 + 2 * (serverCount - 1));

/** Returns a message for each sign of a memory leak. */
export function memoryViolations(servers: readonly MemoryCheck[], hadLargeValues = false): readonly string[] {
  const allowed = { heapBytes: 0, liveBytes: hadLargeValues ? reusedBytes(servers.length) : 0 };
  return servers.flatMap(({ server, beforeReads, afterReads, afterWrites, afterRestart }) => {
    const violations: string[] = [];
    const growth = afterReads.liveBytes - beforeReads.liveBytes;
    if (growth > MAX_READ_GROWTH)
      violations.push(`${server} needs ${inMiB(growth)} more memory after a phase without writes.`);
    for (const measure of ['heapBytes', 'liveBytes'] as const) {
      const [before, after] = [afterWrites[measure], afterRestart[measure]];
      if (before > after * 1.1 + MAX_RESTART_SAVING + allowed[measure])
        violations.push(
          `${server} has ${measure} of ${inMiB(before)}, but only ${inMiB(after)} after a restart.`,
        );
    }
    return violations;
  });
}

/** Runs the clients in phases, and then restarts all servers. No other client may be active. */
export async function checkMemory(cluster: TortureCluster, clients: Clients, totalMs: number) {
  await load(clients, { forMs: totalMs / 10, readsOnly: false });
  const beforeReads = await memories(cluster);
  await load(clients, { forMs: totalMs / 3, readsOnly: true });
  const afterReads = await memories(cluster);
  const putBytes = clients.putBytes;
  await load(clients, { forMs: totalMs / 2, readsOnly: false });
  const afterWrites = await memories(cluster);
  const writtenBytes = clients.putBytes - putBytes;
  await restart(cluster, clients);
  const afterRestart = await memories(cluster);
  return cluster.servers.map(({ name }, i) => ({
    server: name,
    /** Before and after a phase with reads and without writes. */
    beforeReads: beforeReads[i] as Memory,
    afterReads: afterReads[i] as Memory,
    /** After a phase with reads and writes, and the size of the values that it wrote. */
    afterWrites: afterWrites[i] as Memory,
    writtenBytes,
    /** After a restart of the server with the same log. */
    afterRestart: afterRestart[i] as Memory,
  }));
}

async function load(clients: Clients, { forMs, readsOnly }: { forMs: number; readsOnly: boolean }) {
  clients.start(readsOnly);
  await pause(forMs);
  await clients.stop();
}

function memories(cluster: TortureCluster): Promise<readonly Memory[]> {
  return Promise.all(cluster.servers.map((server) => server.memory()));
}

/**
 * Shuts all servers down gracefully, and restarts them. Resolves when they have applied the whole log again.
 */
export async function restart(cluster: TortureCluster, { gateway }: Clients): Promise<void> {
  await Promise.all(cluster.servers.map((server) => server.stop()));
  for (const server of cluster.servers) server.start();
  const revision = (await poll(RESTART_MS, () => gateway.revisionAt(cluster.endpoints[0] ?? ''))) ?? 0;
  for (const endpoint of cluster.endpoints)
    await poll(RESTART_MS, async () => ((await gateway.revisionAt(endpoint, true)) ?? -1) >= revision);
}
