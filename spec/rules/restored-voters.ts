/**
 * A restore gives the data of a group to its first voter only, and may leave open which other members will
 * run it. Commands wait until the loss of one member can neither lose them nor stop the group.
 */

import type { Effects } from '../effects.ts';
import type { ClientProposal, RestoreProgressed } from '../events.ts';
import type { ServerState } from '../state.ts';
import { isJoint } from './membership.ts';

/** The term of the snapshot that a restore writes. No leader has it. */
const RESTORED_TERM = 1;

/** The fewest voters of which any one may fail. @paper §2 */
const TOLERANT_VOTERS = 3;

/** The runtime knows the plan and the other groups. @thesis §4.4 */
export function recordRestore(state: ServerState, event: RestoreProgressed): void {
  state.plannedVoters = event.plannedVoters;
  state.awaitsOtherGroups = event.awaitsOtherGroups;
}

/** The server takes no command, and keeps its restored snapshot, by which it knows that. @thesis §4.4 */
export function holdsCommands(state: ServerState): boolean {
  return state.awaitsOtherGroups || awaitsVoters(state);
}

/** The response names no leader, so the client waits instead of asking another server. @thesis §6.2 */
export function refuseUntilRestored(_state: ServerState, event: ClientProposal, effects: Effects): void {
  const { token, commands } = event;
  effects.answer({ outcome: 'refused', token, count: commands.length, reason: 'restoring', leaderId: null });
}

/**
 * True until a restored group has `plannedVoters`, or enough to lose one, or until the members that could
 * become voters are removed. In a joint configuration, the old voters still need their own majority. A
 * group that has taken a command never waits again. @thesis §4.4
 */
function awaitsVoters({ configuration, snapshot, log, plannedVoters }: ServerState): boolean {
  if (plannedVoters === 0 || snapshot?.lastIncludedTerm !== RESTORED_TERM) return false;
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
