/**
 * What the directory's records say about a group of the application. The directory's log orders the records,
 * and these rules relate them to the elections of the group. See runtime/groups/README.md.
 */

import type { NodeId } from '../vocabulary.ts';
import { simpleConfiguration } from './membership.ts';
import { isMajority } from './quorum.ts';

type Hosts = readonly string[];

/** The voters as of the log index `index`, which is 0 until they change. None if they are unknown. */
interface Members {
  readonly voters: Hosts;
  readonly index: number;
}

/** What each host has recorded about its replica, and the latest members among those records. */
interface Group extends Members {
  readonly records: readonly (Members & { readonly host: string })[];
}

/** True if `hosts` could elect a leader of these voters. @paper §5.2 */
export function hasMajority(voters: Hosts, hosts: Hosts): boolean {
  return isMajority(simpleConfiguration(voters as readonly NodeId[]), new Set(hosts as readonly NodeId[]));
}

/** True if the voters that are not `gone` could elect a leader. @paper §5.2 */
export function hasMajorityWithout(voters: Hosts, gone: Hosts): boolean {
  const remaining = voters.filter((voter) => !gone.includes(voter));
  return hasMajority(voters, remaining);
}

/**
 * The stage that a founder records beside those of the earlier `claimants`. Only `founded` lets it campaign,
 * so a group with fewer records than a majority has never had a leader. @paper §5.2
 */
export function stageOfClaim(founders: Hosts, host: string, claimants: Hosts): 'claimed' | 'founded' {
  return hasMajority(founders, [host, ...claimants]) ? 'founded' : 'claimed';
}

/** False if the group cannot have had a leader, because too few founders have opened it. @paper §5.2 */
export function mayHaveBegun(group: Group): boolean {
  const isNew = group.records.every(({ index, voters }) => index === 0 && voters.length > 0);
  const openers = group.records.map(({ host }) => host);
  return !isNew || hasMajority(group.voters, openers);
}

/**
 * The voters that keep the group's name, although no record shows a replica. A host can join while the
 * directory is away, and the others may then leave. So all count once the members have changed. Before that,
 * they count while a deletion leaves them enough to elect a leader. @paper §5.2, §6
 */
export function unrecordedHolders(group: Members, deleters: Hosts, removed: Hosts): Hosts {
  const mayGoOn = deleters.length > 0 && hasMajorityWithout(group.voters, [...deleters, ...removed]);
  return group.index > 0 || mayGoOn ? group.voters.filter((voter) => !deleters.includes(voter)) : [];
}
