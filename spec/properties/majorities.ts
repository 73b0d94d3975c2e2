/**
 * Who votes, as the paper defines it. Only lemmas and invariants use these definitions. They repeat some of
 * rules/membership.ts on purpose: a bug in a rule must not change the property that would reveal it.
 */

import type { Configuration, NodeId } from '../vocabulary.ts';

/** All servers whose votes count, each once; during a change those of both configurations. @paper §6 */
export function votingServers({ voters, oldVoters }: Configuration): readonly NodeId[] {
  return oldVoters.length === 0 ? voters : [...new Set([...voters, ...oldVoters])];
}

/** @paper §6 */
export function hasVote({ voters, oldVoters }: Configuration, id: NodeId): boolean {
  return voters.includes(id) || oldVoters.includes(id);
}
