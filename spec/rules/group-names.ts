/**
 * What the directory's records say about a group of the application. The directory's log orders the records,
 * and these rules relate them to the elections of the group. See runtime/groups/README.md.
 */

import type { NodeId } from '../vocabulary.ts';
import { simpleConfiguration } from './membership.ts';
import { isMajority } from './quorum.ts';

type Hosts = readonly string[];

/** What a host has recorded about its replica: the voters as of the log index `index`, if it has read them. */
interface Replica {
  readonly host: string;
  readonly voters: Hosts;
  readonly index: number;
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
export function mayHaveBegun(group: {
  readonly voters: Hosts;
  readonly records: readonly Replica[];
}): boolean {
  const isNew = group.records.every(({ index, voters }) => index === 0 && voters.length > 0);
  const openers = group.records.map(({ host }) => host);
  return !isNew || hasMajority(group.voters, openers);
}

/**
 * The hosts that keep a deleted group's name, although no record shows a replica. Voters may have joined
 * while the directory was away, so the name stays theirs for as long as they could elect a leader. @paper §5.2
 */
export function unrecordedHolders(voters: Hosts, deleters: Hosts, removed: Hosts): Hosts {
  const mayGoOn = deleters.length > 0 && hasMajorityWithout(voters, [...deleters, ...removed]);
  return mayGoOn ? voters.filter((host) => !deleters.includes(host)) : [];
}
