/** A restored group may begin with one voter, because nobody knows yet which other members will run it. */

import type { ServerState } from '../state.ts';

/** The term of the snapshot that a restore writes. No leader has it. */
const RESTORED_TERM = 1;

/**
 * True until a second member of such a group votes, or all others are removed. Commands wait meanwhile,
 * because they would be acknowledged from one disk. @thesis §4.4
 */
export function awaitsSecondVoter({ configuration, snapshot }: ServerState): boolean {
  if (snapshot?.lastIncludedTerm !== RESTORED_TERM || configuration.voters.length > 1) return false;
  return configuration.futureVoters.some((id) => snapshot.configuration.futureVoters.includes(id));
}
