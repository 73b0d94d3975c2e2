/** The health of a host and all of its groups, for the inspector's Health view. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { invalidArgument } from '../../base/option-checks.ts';
import { textOfKey } from '../../calls/store-keys.ts';
import type { RaftHost } from '../../groups/raft-host.ts';
import { SHARD_GROUP_PREFIX, tablesOf } from '../../tables/host-tables.ts';
import type { ShardRange, TableRecord } from '../../tables/table-record.ts';
import { HostWithParts } from '../data-directory/member-parts.ts';
import { counter, type Metric, metricsText } from './metric-text.ts';
import { diskMetrics, diskSpaceMetrics } from './node-metrics.ts';

export const HOST_HEALTH = { format: 'raftchart-host-health', version: 1 } as const;

export interface HostHealth {
  readonly format: typeof HOST_HEALTH.format;
  readonly version: typeof HOST_HEALTH.version;
  readonly id: string;
  /** Identifies the cluster without revealing its token. Absent until the host has learned it. */
  readonly history?: string | undefined;
  /** The other hosts: those of `peers` and of the tables, and the voters of all groups. */
  readonly hosts: readonly { readonly id: string; readonly isReachable: boolean }[];
  /** The hosts that were retired or removed. */
  readonly removed: readonly string[];
  /** The groups that run on this host. */
  readonly groups: readonly GroupHealth[];
  /** The shards of all tables, including those without a replica on this host. */
  readonly parts: readonly ShardKeys[];
  readonly isDiskFull: boolean;
  /** The metrics of the process and its disk, in the Prometheus text format. */
  readonly metrics: string;
}

export interface GroupHealth {
  readonly name: string;
  /** A quorum needs a majority of each list. There are two lists during joint consensus. */
  readonly voters: readonly (readonly string[])[];
  readonly term: number;
  /** Null if this host knows no leader, or has no connection to it. */
  readonly leaderId: string | null;
  readonly commitIndex: number;
  readonly openRequests: number;
}

export interface ShardKeys {
  readonly group: string;
  readonly table: string;
  readonly members: readonly string[];
  /** The desired number of replicas. Absent for a shard that is being filled. */
  readonly copies?: number;
  /** For a hash-sharded table, the shard's fraction of all keys. Otherwise [from, to); null is unbounded. */
  readonly keys: number | { readonly from: string; readonly to: string | null };
}

/** About a millisecond of work. */
const GROUPS_PER_SLICE = 100;

/**
 * Returns a JSON string for `npm run inspect -- --hosts`: the leader and the voters of each group, and the
 * key ranges of the shards. It does not wake quiesced groups. The format is only for the inspector, and may
 * change.
 */
export async function hostHealth(host: RaftHost): Promise<string> {
  const disk = HostWithParts.partsOf(Object(host))?.directory;
  if (disk === undefined)
    throw invalidArgument('Cannot report health: the argument is not a host. Pass the result of openHost.');
  const others = new Set(Object.keys(host.peers));
  const groups: GroupHealth[] = [];
  let isDiskFull = false;
  for (const [at, [name, node]] of [...host.openNodes].entries()) {
    if (at % GROUPS_PER_SLICE === 0) await nextTurn();
    if (!node.isRunning) continue;
    const status = node.status();
    const { configuration, currentTerm: term, leaderId, commitIndex, openRequests } = status;
    const voters = [configuration.voters, configuration.oldVoters].filter((list) => list.length > 0);
    const hasLeader = leaderId === host.id || (leaderId !== null && node.isReachable(leaderId));
    groups.push({ name, voters, term, leaderId: hasLeader ? leaderId : null, commitIndex, openRequests });
    for (const voter of voters.flat()) others.add(voter);
    isDiskFull ||= status.diskIsFull;
  }
  const directory = tablesOf(host)?.directory;
  const parts = [...(directory?.tables ?? [])].flatMap(([table, record]) => shardsOf(table, record));
  const registered = directory?.hosts ?? [];
  const removed = registered.filter(({ state }) => state === 'removed').map(({ name }) => name);
  for (const { name } of registered) others.add(name);
  for (const name of [host.id, ...removed]) others.delete(name);
  const hosts = [...others].map((id) => ({ id, isReachable: host.links.isReachable(id as NodeId) }));
  const metrics = metricsText([cpuMetric(), diskMetrics(), ...(await diskSpaceMetrics(disk.path))]);
  const { id } = host;
  const health: HostHealth = {
    ...HOST_HEALTH,
    id,
    history: disk.history.history?.id,
    hosts,
    removed,
    groups,
    parts,
    isDiskFull,
    metrics,
  };
  return JSON.stringify(health);
}

/** Includes new shards that a migration is still filling. */
function shardsOf(table: string, { splitBy, copies, parts, underWay }: TableRecord): readonly ShardKeys[] {
  const keysOf = (places: ShardRange): ShardKeys['keys'] =>
    splitBy === 'hash'
      ? shareOf(places)
      : { from: textOfKey(places.start), to: places.end === null ? null : textOfKey(places.end) };
  const all = [
    ...parts.map(({ id, members, start }, at) => ({
      id,
      members,
      places: { start, end: parts[at + 1]?.start ?? null },
    })),
    ...underWay
      .filter(({ to }) => !parts.some(({ id }) => id === to))
      .map(({ to: id, members, places }) => ({ id, members, places })),
  ];
  return all.map(({ id, members, places }, at) => ({
    group: SHARD_GROUP_PREFIX + id,
    table,
    members,
    ...(copies !== undefined && at < parts.length && { copies }),
    keys: keysOf(places),
  }));
}

/** The fraction of a hash-sharded table that a range covers. A shard key begins with its 2-byte hash slot. */
function shareOf({ start, end }: ShardRange): number {
  const before = (shardKey: string) =>
    ((shardKey.charCodeAt(0) || 0) + (shardKey.charCodeAt(1) || 0) / 256) / 256;
  return (end === null ? 1 : before(end)) - before(start);
}

function cpuMetric(): Metric {
  const { user, system } = process.cpuUsage();
  return counter('process_cpu_seconds_total', 'The CPU time of this process.', (user + system) / 1e6);
}
