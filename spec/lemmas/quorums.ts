/**
 * The quorums of the proof. It needs only that every election quorum shares a server with every other one,
 * and with every commit quorum. These definitions repeat rules/quorum.ts on purpose: a bug in a rule must
 * not change the lemma that would reveal it.
 */

import { votingServers } from '../properties/majorities.ts';
import type { Configuration, NodeId } from '../vocabulary.ts';

/** True for the servers in the set. */
export type ServerSet = (id: NodeId) => boolean;

/** The servers that may elect a leader. @paper §5.2, §6 */
export function isElectionQuorum(configuration: Configuration, servers: ServerSet): boolean {
  return holdsForBothHalves(configuration, servers, (count, voters) => 2 * count > voters);
}

/** The servers that may commit an entry, confirm a read or grant a lease. @paper §5.3, §6 */
export function isCommitQuorum(configuration: Configuration, servers: ServerSet): boolean {
  return holdsForBothHalves(configuration, servers, (count, voters) => 2 * count > voters);
}

/** During a change, the old and the new voters must each agree. @paper §6 */
function holdsForBothHalves(
  { voters, oldVoters }: Configuration,
  servers: ServerSet,
  isEnough: (count: number, voters: number) => boolean,
): boolean {
  if (voters.length === 0 || !isEnough(countOf(voters, servers), voters.length)) return false;
  return oldVoters.length === 0 || isEnough(countOf(oldVoters, servers), oldVoters.length);
}

function countOf(voters: readonly NodeId[], servers: ServerSet): number {
  let count = 0;
  for (const voter of voters) if (servers(voter)) count += 1;
  return count;
}

/** True if every election quorum of each configuration shares a server with every quorum of the other. */
export function quorumsMeet(one: Configuration, other: Configuration): boolean {
  if (haveHalfInCommon(one, other)) return true;
  const decidesAlone = (configuration: Configuration, servers: ServerSet) =>
    isElectionQuorum(configuration, servers) || isCommitQuorum(configuration, servers);
  return subsetsOf(votingServers(one)).every((subset) => {
    const inside = (id: NodeId) => subset.includes(id);
    const outside = (id: NodeId) => !inside(id);
    if (isElectionQuorum(one, inside) && decidesAlone(other, outside)) return false;
    return !(decidesAlone(one, inside) && isElectionQuorum(other, outside));
  });
}

/**
 * Two majorities of the same voters always share a server. This covers consecutive configurations of joint
 * consensus.
 */
function haveHalfInCommon(one: Configuration, other: Configuration): boolean {
  const halves = [other.voters, other.oldVoters].filter((half) => half.length > 0);
  return [one.voters, one.oldVoters].some((half) => halves.some((each) => sameIds(half, each)));
}

export function sameIds(one: readonly NodeId[], other: readonly NodeId[]): boolean {
  return one.length === other.length && one.every((id, position) => id === other[position]);
}

export function subsetsOf<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  const subsets: Item[][] = [[]];
  for (const item of items) subsets.push(...subsets.map((subset) => [...subset, item]));
  return subsets;
}
