/** Assembles the state of each group from what the hosts report about their own replicas. */

import { INTERNAL_PREFIX } from '../../../../runtime/groups/raft-host.ts';
import type { GroupHealth, HostHealth, ShardKeys } from '../../../../runtime/node/metrics/host-health.ts';
import { inOrder } from '../words.ts';

export interface Group extends Pick<GroupHealth, 'name' | 'voters' | 'commitIndex' | 'openRequests'> {
  /** All voters, in order. */
  readonly hosts: readonly string[];
  /** The voters that are down, or on which the group does not run. */
  readonly missing: readonly string[];
  readonly leader: string | null;
  /** Null if the group is not a shard of a table. */
  readonly part: ShardKeys | null;
}

export interface Answers {
  /** The responses to this poll. */
  readonly fresh: readonly HostHealth[];
  /** The last known responses of the other hosts. */
  readonly old: readonly HostHealth[];
  /** The hosts that responded, and the hosts that they are connected to. */
  readonly running: ReadonlySet<string>;
}

/** What each host reports about one group, by host name. */
type Replicas = ReadonlyMap<string, GroupHealth>;

/** The directory group, which lists the shards of all tables. */
export const DIRECTORY = `${INTERNAL_PREFIX}tables`;

export function groupsOf({ fresh, old, running }: Answers): readonly Group[] {
  const answering = new Set(fresh.map(({ id }) => id));
  const listing = fresh.some(({ parts }) => parts.length > 0) ? fresh : old;
  const parts = new Map(listing.flatMap((host) => host.parts).map((part) => [part.group, part]));
  const [replicas, oldReplicas] = [replicasIn(fresh), replicasIn(old)];
  return inOrder([...replicas.keys(), ...oldReplicas.keys(), ...parts.keys()]).flatMap((name) => {
    const part = parts.get(name) ?? null;
    // Skips a shard that the directory no longer lists. After all of its keys have migrated, its group keeps
    // running for another minute.
    if (name.startsWith(INTERNAL_PREFIX) && name !== DIRECTORY && part === null) return [];
    const own: Replicas = replicas.get(name) ?? new Map();
    const known = newestOf(own) ?? newestOf(oldReplicas.get(name) ?? new Map());
    const voters = part === null ? (known?.voters ?? []) : [part.members];
    const hosts = inOrder(voters.flat());
    const isRemoved = own.size === 0 && part === null && hosts.some((host) => answering.has(host));
    // The leader is unknown if the only running replicas are on hosts that are not polled.
    const isUnknown = own.size === 0 && hosts.some((host) => running.has(host) && !answering.has(host));
    if (isRemoved || isUnknown || hosts.length === 0) return [];
    const missing = hosts.filter((host) => (answering.has(host) ? !own.has(host) : !running.has(host)));
    const commitIndex = known?.commitIndex ?? 0;
    const openRequests = [...own.values()].reduce((sum, replica) => sum + replica.openRequests, 0);
    return [
      { name, voters, hosts, missing, leader: leaderOf(own, answering), part, commitIndex, openRequests },
    ];
  });
}

/** How many more voters may fail. If negative, how many are missing for a majority. */
export function spareOf({ voters, missing }: Pick<Group, 'voters' | 'missing'>): number {
  const spareIn = (list: readonly string[]) =>
    list.filter((host) => !missing.includes(host)).length - (Math.floor(list.length / 2) + 1);
  return Math.min(...voters.map(spareIn));
}

function replicasIn(hosts: readonly HostHealth[]): ReadonlyMap<string, Replicas> {
  const replicas = new Map<string, Map<string, GroupHealth>>();
  for (const { id, groups } of hosts)
    for (const group of groups)
      replicas.set(group.name, (replicas.get(group.name) ?? new Map()).set(id, group));
  return replicas;
}

/** The replica with the highest commit index, which has the newest list of voters. */
function newestOf(replicas: Replicas): GroupHealth | undefined {
  return [...replicas.values()].sort((one, other) => other.commitIndex - one.commitIndex)[0];
}

/**
 * The group's leader in the highest term. A host that responded to the poll counts only if it reports itself
 * as leader. A host that did not respond counts if a follower names it.
 */
function leaderOf(replicas: Replicas, answering: ReadonlySet<string>): string | null {
  const led = [...replicas].filter(
    ([id, { leaderId }]) => leaderId !== null && (leaderId === id || !answering.has(leaderId)),
  );
  return led.sort(([, one], [, other]) => other.term - one.term)[0]?.[1].leaderId ?? null;
}
