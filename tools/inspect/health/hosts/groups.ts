/** The groups of a cluster, from what each host says about its own copies. */

import { OWN_GROUPS } from '../../../../runtime/groups/raft-host.ts';
import type { GroupHealth, HostHealth, PartKeys } from '../../../../runtime/node/metrics/host-health.ts';
import { inOrder } from '../words.ts';

export interface Group extends Pick<GroupHealth, 'name' | 'voters' | 'commitIndex' | 'openRequests'> {
  /** All voters, in order. */
  readonly hosts: readonly string[];
  /** The voters that are down, or on which the group does not run. */
  readonly missing: readonly string[];
  readonly leader: string | null;
  /** Null if the group is no part of a table. */
  readonly part: PartKeys | null;
}

export interface Answers {
  /** Of this poll. */
  readonly fresh: readonly HostHealth[];
  /** The last answers of the other hosts. */
  readonly old: readonly HostHealth[];
  /** The hosts that have answered, and those that they are connected to. */
  readonly running: ReadonlySet<string>;
}

/** What each host says about one group, by the name of the host. */
type Copies = ReadonlyMap<string, GroupHealth>;

/** The group that lists the parts of all tables. */
export const DIRECTORY = `${OWN_GROUPS}tables`;

export function groupsOf({ fresh, old, running }: Answers): readonly Group[] {
  const answering = new Set(fresh.map(({ id }) => id));
  const listing = fresh.some(({ parts }) => parts.length > 0) ? fresh : old;
  const parts = new Map(listing.flatMap((host) => host.parts).map((part) => [part.group, part]));
  const [copies, oldCopies] = [copiesIn(fresh), copiesIn(old)];
  return inOrder([...copies.keys(), ...oldCopies.keys(), ...parts.keys()]).flatMap((name) => {
    const part = parts.get(name) ?? null;
    // A part that has handed over all of its keys runs for another minute.
    if (name.startsWith(OWN_GROUPS) && name !== DIRECTORY && part === null) return [];
    const own: Copies = copies.get(name) ?? new Map();
    const known = newestOf(own) ?? newestOf(oldCopies.get(name) ?? new Map());
    const voters = part === null ? (known?.voters ?? []) : [part.members];
    const hosts = inOrder(voters.flat());
    const isRemoved = own.size === 0 && part === null && hosts.some((host) => answering.has(host));
    // The leader is not known if only hosts that were not asked have copies.
    const isUnknown = own.size === 0 && hosts.some((host) => running.has(host) && !answering.has(host));
    if (isRemoved || isUnknown || hosts.length === 0) return [];
    const missing = hosts.filter((host) => (answering.has(host) ? !own.has(host) : !running.has(host)));
    const commitIndex = known?.commitIndex ?? 0;
    const openRequests = [...own.values()].reduce((sum, copy) => sum + copy.openRequests, 0);
    return [
      { name, voters, hosts, missing, leader: leaderOf(own, answering), part, commitIndex, openRequests },
    ];
  });
}

/** How many more voters may fail. Negative: so many are missing for a majority. */
export function spareOf({ voters, missing }: Pick<Group, 'voters' | 'missing'>): number {
  const spareIn = (list: readonly string[]) =>
    list.filter((host) => !missing.includes(host)).length - (Math.floor(list.length / 2) + 1);
  return Math.min(...voters.map(spareIn));
}

function copiesIn(hosts: readonly HostHealth[]): ReadonlyMap<string, Copies> {
  const copies = new Map<string, Map<string, GroupHealth>>();
  for (const { id, groups } of hosts)
    for (const group of groups) copies.set(group.name, (copies.get(group.name) ?? new Map()).set(id, group));
  return copies;
}

/** The copy with the highest commit index has the newest list of voters. */
function newestOf(copies: Copies): GroupHealth | undefined {
  return [...copies.values()].sort((one, other) => other.commitIndex - one.commitIndex)[0];
}

/** A host that answers must say itself that it leads. For the others, their followers say it. */
function leaderOf(copies: Copies, answering: ReadonlySet<string>): string | null {
  const led = [...copies].filter(
    ([id, { leaderId }]) => leaderId !== null && (leaderId === id || !answering.has(leaderId)),
  );
  return led.sort(([, one], [, other]) => other.term - one.term)[0]?.[1].leaderId ?? null;
}
