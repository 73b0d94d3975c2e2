/** Checks that the memory of each host is bounded by the live data, however much has been written. */

import { eventually } from '../eventually.ts';
import { inMiB } from '../process-memory.ts';
import type { TableCluster, TableHost } from './table-cluster.ts';

const MIB = 1024 * 1024;
/** The allowance for code and connection buffers. */
const HOST_BYTES = 64 * MIB;
/** The allowance per replica, for old revisions and the log. */
const REPLICA_BYTES = 128 * MIB;
/** The allowance per byte of live data: it covers the store, a snapshot being written, and their overhead. */
const BYTES_PER_LIVE_BYTE = 4;
/**
 * The overwrites add up to twice REPLICA_BYTES, so a replica that retained them all would exceed its
 * allowance.
 */
const OVERWRITES = { count: 256, bytes: MIB } as const;

export async function checkHostMemory(cluster: TableCluster, onViolation: (message: string) => void) {
  const { clients } = cluster;
  const measure = (host: TableHost) => eventually(`measuring ${host.name}`, () => host.call('memory'));
  const before = await Promise.all(cluster.hosts.map(measure));
  await clients.overwrite(OVERWRITES.count, OVERWRITES.bytes);
  const dataBytes = clients.liveBytes;
  const hosts = await Promise.all(
    cluster.hosts.map(async (host, at) => {
      const { liveBytes: afterBytes, replicas } = await measure(host);
      return { name: host.name, replicas, beforeBytes: before[at]?.liveBytes ?? 0, afterBytes };
    }),
  );
  for (const { name, replicas, beforeBytes, afterBytes } of hosts) {
    const needs = `${name} needs ${inMiB(afterBytes)} for ${inMiB(dataBytes)} of data in ${replicas} replicas`;
    if (afterBytes > HOST_BYTES + BYTES_PER_LIVE_BYTE * dataBytes + replicas * REPLICA_BYTES)
      onViolation(`${needs}.`);
    // The bound above is loose if the host has many replicas. All overwrites go to a single replica, so the
    // growth must also fit within one replica's allowance.
    else if (afterBytes > beforeBytes + REPLICA_BYTES)
      onViolation(
        `${needs}, and needed ${inMiB(beforeBytes)} before one value was overwritten ${OVERWRITES.count} times.`,
      );
  }
  return { dataBytes, hosts };
}
