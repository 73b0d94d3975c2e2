/** Queries about the members of a configuration. @paper §6, @thesis §4 */

import type { Configuration, MemberAddress, NodeId } from '../vocabulary.ts';

/** Returns a configuration without a change in progress, whose members need no address. @paper §6 */
export function simpleConfiguration(voters: readonly NodeId[]): Configuration {
  return configurationWith(voters, [], []);
}

/**
 * Returns a sorted configuration with an address for each member, '' if unknown. It has no future voters.
 * @paper §6
 */
export function configurationWith(
  voters: readonly NodeId[],
  learners: readonly NodeId[],
  addresses: readonly MemberAddress[],
): Configuration {
  const members = [...new Set([...voters, ...learners])].sort();
  return {
    voters: voters.slice().sort(),
    oldVoters: [],
    learners: learners.slice().sort(),
    futureVoters: [],
    addresses: members.map((id) => addresses.find((known) => known.id === id) ?? { id, address: '' }),
  };
}

/** All servers whose votes count, during a change those of both configurations. @paper §6 */
export function allVoters({ voters, oldVoters }: Configuration): readonly NodeId[] {
  if (oldVoters.length === 0) return voters;
  return [...voters, ...oldVoters.filter((voter) => !voters.includes(voter))];
}

/** All servers that receive the log. @paper §6, @thesis §4.2.1 */
export function membersOf(configuration: Configuration): readonly NodeId[] {
  return [...allVoters(configuration), ...configuration.learners];
}

/**
 * True if the cluster can work without this server. During a change, a server that is new in C-new does not
 * count yet. @paper §6, @thesis §4.2.1
 */
export function countsAsLearner({ learners, oldVoters }: Configuration, id: NodeId): boolean {
  return learners.includes(id) || (oldVoters.length > 0 && !oldVoters.includes(id));
}

/**
 * True if a learner will become a voter without another request: when it has caught up, or when the change in
 * progress ends. @paper §6, @thesis §4.2.1
 */
export function becomesVoter(configuration: Configuration, id: NodeId): boolean {
  const { voters, futureVoters } = configuration;
  return countsAsLearner(configuration, id) && (voters.includes(id) || futureVoters.includes(id));
}

/** True during a change of voters, when C-old and C-new decide together. @paper §6 */
export function isJoint({ oldVoters }: Configuration): boolean {
  return oldVoters.length > 0;
}

/** True if the vote of this server counts. @paper §6 */
export function votes({ voters, oldVoters }: Configuration, id: NodeId): boolean {
  return voters.includes(id) || oldVoters.includes(id);
}
