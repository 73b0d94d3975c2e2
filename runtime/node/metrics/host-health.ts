/** How a host and all of its groups do, for the view "Health" of the inspector. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { NodeId } from '../../../generated/vocabulary.ts';
import type { RaftHost } from '../../groups/raft-host.ts';
import { invalidArgument } from '../../raft/option-checks.ts';
import { textOfKey } from '../../shared/store-keys.ts';
import { PART, recordsOfHosts } from '../../tables/host-tables.ts';
import type { Places, TableRecord } from '../../tables/table-record.ts';
import { optionsOfHosts } from '../hosts/open-host.ts';
import { counter, type Metric, metricsText } from './metric-text.ts';
import { diskMetrics, diskSpaceMetrics } from './node-metrics.ts';

export const HOST_HEALTH = { format: 'raftchart-host-health', version: 1 } as const;

export interface HostHealth {
  readonly format: typeof HOST_HEALTH.format;
  readonly version: typeof HOST_HEALTH.version;
  readonly id: string;
  readonly cluster: string;
  /** The other hosts: those of `peers`, and the voters of all groups. */
  readonly hosts: readonly { readonly id: string; readonly isReachable: boolean }[];
  /** The groups that run on this host. */
  readonly groups: readonly GroupHealth[];
  /** The parts of all tables, also those that this host has no copy of. */
  readonly parts: readonly PartKeys[];
  readonly isDiskFull: boolean;
  /** Of the process and its disk, in the text format of Prometheus. */
  readonly metrics: string;
}

export interface GroupHealth {
  readonly name: string;
  /** A leader needs a majority of each list. There are two lists while the members change. */
  readonly voters: readonly (readonly string[])[];
  readonly term: number;
  /** Null if this host knows no leader, or has no connection to it. */
  readonly leaderId: string | null;
  readonly commitIndex: number;
  readonly openRequests: number;
}

export interface PartKeys {
  readonly group: string;
  readonly table: string;
  readonly members: readonly string[];
  /** In a table by hash, the share of all keys. A range ends before `to`; null: with the last key. */
  readonly keys: number | { readonly from: string; readonly to: string | null };
}

/** About a millisecond of work. */
const GROUPS_IN_A_TURN = 100;

/**
 * Returns JSON text for `npm run inspect -- --hosts`: the leader and the voters of each group, and the keys at
 * which tables are split. Groups that rest are not woken. Only the inspector should read the text: its fields
 * may change.
 */
export async function hostHealth(host: RaftHost): Promise<string> {
  const options = optionsOfHosts.get(host);
  if (options === undefined)
    throw invalidArgument('Cannot report health: the argument is not a host. Pass the result of openHost.');
  const { clusterToken: cluster, dataDir } = options;
  const others = new Set(Object.keys(host.peers));
  const groups: GroupHealth[] = [];
  let isDiskFull = false;
  for (const [at, [name, node]] of [...host.openNodes].entries()) {
    if (at % GROUPS_IN_A_TURN === 0) await nextTurn();
    if (!node.isRunning) continue;
    const status = node.status();
    const { configuration, currentTerm: term, leaderId, commitIndex, openRequests } = status;
    const voters = [configuration.voters, configuration.oldVoters].filter((list) => list.length > 0);
    const hasLeader = leaderId === host.id || (leaderId !== null && node.isReachable(leaderId));
    groups.push({ name, voters, term, leaderId: hasLeader ? leaderId : null, commitIndex, openRequests });
    for (const voter of voters.flat()) others.add(voter);
    isDiskFull ||= status.diskIsFull;
  }
  others.delete(host.id);
  const hosts = [...others].map((id) => ({ id, isReachable: host.links.isReachable(id as NodeId) }));
  const parts = [...(recordsOfHosts.get(host) ?? [])].flatMap(([table, record]) => partsOf(table, record));
  const metrics = metricsText([processorMetric(), diskMetrics(), ...(await diskSpaceMetrics(dataDir))]);
  const { id } = host;
  const health: HostHealth = { ...HOST_HEALTH, id, cluster, hosts, groups, parts, isDiskFull, metrics };
  return JSON.stringify(health);
}

/** A new part that gets its places by a handover is among them. */
function partsOf(table: string, { splitBy, parts, underWay }: TableRecord): readonly PartKeys[] {
  const keysOf = (places: Places): PartKeys['keys'] =>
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
  return all.map(({ id, members, places }) => ({ group: PART + id, table, members, keys: keysOf(places) }));
}

/** The share of all keys of a table by hash. A place begins with its slot, in two bytes. */
function shareOf({ start, end }: Places): number {
  const before = (place: string) => ((place.charCodeAt(0) || 0) + (place.charCodeAt(1) || 0) / 256) / 256;
  return (end === null ? 1 : before(end)) - before(start);
}

function processorMetric(): Metric {
  const { user, system } = process.cpuUsage();
  return counter('process_cpu_seconds_total', 'The processor time of this process.', (user + system) / 1e6);
}
