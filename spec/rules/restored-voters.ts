/**
 * A restore gives the data of a group to its first voter only, and may leave open which other members will
 * run it. Commands wait until the loss of one member can neither lose them nor stop the group.
 */

import type { ServerState } from '../state.ts';
import { isJoint } from './membership.ts';

/** The term of the snapshot that a restore writes. No leader has it. */
const RESTORED_TERM = 1;

/** The fewest voters of which any one may fail. @paper §2 */
const TOLERANT_VOTERS = 3;

/**
 * True until a restored group has `plannedVoters`, or enough to lose one, or until the members that could
 * become voters are removed. In a joint configuration, the old voters still need their own majority. The
 * restored snapshot must not be replaced meanwhile. A group that has taken a command never waits again.
 * @thesis §4.4
 */
export function awaitsVoters({ configuration, snapshot, log }: ServerState, plannedVoters: number): boolean {
  if (snapshot?.lastIncludedTerm !== RESTORED_TERM) return false;
  const { voters, oldVoters, futureVoters } = configuration;
  const present = isJoint(configuration) ? oldVoters : voters;
  if (present.length >= Math.min(plannedVoters, TOLERANT_VOTERS)) return false;
  const awaited = [...futureVoters, ...voters].filter((id) => !present.includes(id));
  if (!awaited.some((id) => snapshot.configuration.futureVoters.includes(id))) return false;
  return !log.some(({ kind }) => kind === 'command');
}

/** True once an entry after the restored snapshot is committed, so that a majority has it. @paper §5.3 */
export function majorityHasRestoredData({ snapshot, commitIndex }: ServerState): boolean {
  if (snapshot === null) return false;
  return snapshot.lastIncludedTerm > RESTORED_TERM || commitIndex > snapshot.lastIncludedIndex;
}
