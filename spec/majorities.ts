/**
 * What a majority is, as the paper defines it. Only the invariants use these definitions. They repeat some of
 * rules/quorum.ts and rules/membership.ts on purpose: a bug in a rule must not change the property that
 * would reveal it.
 */

import type { Configuration, NodeId } from './vocabulary.ts';

/** All servers whose votes count, each once; during a change those of both configurations. @paper §6 */
export function votingServers({ voters, oldVoters }: Configuration): readonly NodeId[] {
  return oldVoters.length === 0 ? voters : [...new Set([...voters, ...oldVoters])];
}

/** @paper §6 */
export function hasVote({ voters, oldVoters }: Configuration, id: NodeId): boolean {
  return voters.includes(id) || oldVoters.includes(id);
}

/**
 * True if `servers` include more than half of the voters, and during a change of the old ones. @paper §5.2,
 * §6
 */
export function includesMajority(
  { voters, oldVoters }: Configuration,
  servers: ReadonlySet<NodeId>,
): boolean {
  return (
    includesMoreThanHalf(voters, servers) &&
    (oldVoters.length === 0 || includesMoreThanHalf(oldVoters, servers))
  );
}

function includesMoreThanHalf(voters: readonly NodeId[], servers: ReadonlySet<NodeId>): boolean {
  let count = 0;
  for (const voter of voters) if (servers.has(voter)) count += 1;
  return 2 * count > voters.length;
}
