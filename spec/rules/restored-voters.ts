/** A restored group may begin with one voter, because nobody knows yet which other members will run it. */

import type { ServerState } from '../state.ts';

/** The term of the snapshot that a restore writes. No leader has it. */
const RESTORED_TERM = 1;

/**
 * True until the only voter of a restored group changes the configuration. Commands wait meanwhile, because
 * they would be acknowledged from one disk. @thesis §4.4
 */
export function awaitsSecondVoter({ configuration, configurations, logStart }: ServerState): boolean {
  const isAsRestored =
    logStart.term === RESTORED_TERM && configurations.every(({ index }) => index <= logStart.index);
  return isAsRestored && configuration.voters.length === 1 && configuration.futureVoters.length > 0;
}
