/**
 * A state machine on disk applies no command while it is saved, and a leader's results come from its state
 * machine. So a leader saves when another voter could take over, and transfers leadership to that voter if
 * the save is long. Safety does not depend on these rules. @thesis §3.10, §5.2
 */

import type { DeepReadonly } from '../children.ts';
import type { SaveStageChanged } from '../events.ts';
import type { FollowerProgress } from '../followers.ts';
import type { ServerState } from '../state.ts';
import type { NodeId } from '../vocabulary.ts';
import { ledTerm } from './leadership.ts';
import { lastLogIndex, termAt } from './log.ts';
import { priorityOf } from './preference.ts';

/** The runtime measures the save, because rules have no clock. @thesis §5.2 */
export function recordSaveStage(state: ServerState, { stage }: SaveStageChanged): void {
  state.saveStage = stage;
}

/** @thesis §5.2 */
export function saveBecameLong(_state: ServerState, { stage }: SaveStageChanged): boolean {
  return stage === 'long';
}

/**
 * The leader's save is long, and another voter can take over. Before the save, the leader first applies its
 * log, so that every command in it gets its result. @thesis §3.10
 */
export function saveCallsForTransfer(state: ServerState): boolean {
  if (state.saveStage !== 'long' || state.transfer !== null) return false;
  return (state.takingSnapshot !== null || logIsApplied(state)) && successor(state) !== null;
}

/** No client asked for this transfer, so none gets a response. @thesis §3.10 */
export function yieldForSave(state: ServerState): void {
  state.transfer = { token: null, target: successor(state) as NodeId, timeoutNowSent: false };
}

/**
 * Whether a save that is due should wait. Without a leader, the server may be needed as the next one. A
 * leader waits for a voter that is saving or applying, unless another one is ready. All members reach a save
 * at about the same entry, so `followersHaveReported` says whether they have had the time to report theirs.
 * The runtime limits the wait. @thesis §5.2
 */
export function saveShouldWait(state: ServerState, followersHaveReported: boolean): boolean {
  if (state.leaderId === null) return true;
  if (!leadsOtherVoters(state) || state.transfer !== null) return false;
  if (!followersHaveReported || termAt(state, state.commitIndex) !== state.currentTerm) return true;
  return successor(state) === null && connectedVoters(state).some(({ readiness }) => readiness !== 'ready');
}

/**
 * A leader appends no command from just before a save until its end. If the save turns out to be long, the
 * commands can then go to the next leader, instead of waiting for this one's results. @thesis §3.10
 */
export function defersCommands(state: ServerState): boolean {
  return state.saveStage !== 'none' && leadsOtherVoters(state);
}

/**
 * Whether a save that was announced at `announcedIndex` may begin. `waited` is in units of the time after
 * which a save is long. A leader first applies its log, and ends a transfer. A follower first acknowledges a
 * further entry, which tells the leader of the save. If none comes, the leader may be saving, so the follower
 * stays able to take over. @thesis §5.2
 */
export function saveMayBegin(state: ServerState, announcedIndex: number, waited: number): boolean {
  if (ledTerm(state) === null)
    return state.saveStage === 'long' || lastLogIndex(state) > announcedIndex || waited >= 2;
  return !leadsOtherVoters(state) || (state.transfer === null && logIsApplied(state)) || waited >= 1;
}

/**
 * Whether a long save should wait for a follower that has received the snapshot. The next leader would lack
 * the entries since then, and would have to send its own snapshot. A future voter is first promoted, because
 * it may be the only one that can take over. @paper §7, @thesis §4.2.1
 */
export function followerNeedsThisLeader({ followers, configuration }: ServerState, id: NodeId): boolean {
  const { voters, futureVoters } = configuration;
  if (futureVoters.includes(id)) return followers.has(id);
  return followers.get(id)?.isCaughtUp === false && voters.length + futureVoters.length > 1;
}

function leadsOtherVoters(state: ServerState): boolean {
  return ledTerm(state) !== null && state.configuration.voters.some((id) => id !== state.id);
}

function logIsApplied(state: ServerState): boolean {
  return state.lastApplied === lastLogIndex(state);
}

/** A lost connection resets matchIndex. */
function connectedVoters({ followers, configuration }: ServerState): DeepReadonly<FollowerProgress>[] {
  return [...followers.values()].filter(
    ({ id, matchIndex }) => matchIndex > 0 && configuration.voters.includes(id),
  );
}

/**
 * The active, ready and up-to-date voter of the highest priority; among equals, that with most entries. Once
 * the leader saves, a voter that has only announced its save will do: it puts that off when it campaigns.
 */
function successor(state: ServerState): NodeId | null {
  const voters = connectedVoters(state);
  const isLastResort =
    state.takingSnapshot !== null && voters.every(({ readiness }) => readiness !== 'ready');
  const [best] = voters
    .filter(({ readiness }) => readiness === (isLastResort ? 'starting' : 'ready'))
    .filter(
      ({ id, isCaughtUp, matchIndex }) =>
        isCaughtUp || (state.recentlyActive.has(id) && matchIndex >= state.commitIndex),
    )
    .sort(
      (one, other) =>
        priorityOf(state, other.id) - priorityOf(state, one.id) || other.matchIndex - one.matchIndex,
    );
  return best?.id ?? null;
}
