/** Changes the members by joint consensus. @paper §6, @thesis §4.3 */

import type { Effects, Refusal, ServerEffects } from '../effects.ts';
import type { MemberChange, ReconfigurationRequested } from '../events.ts';
import type { ServerState } from '../state.ts';
import type { Configuration, LogIndex, NodeId } from '../vocabulary.ts';
import { configurationIndex } from './configurations.ts';
import { lastLogIndex, termAt } from './log.ts';
import {
  changedConfiguration,
  configurationAfterJoint,
  jointConfiguration,
  sameVoters,
} from './member-changes.ts';
import { isJoint, membersOf, votes } from './membership.ts';
import { appendConfiguration, sendHeartbeats } from './replication.ts';

/** A server without a vote does not start an election. @paper §6, @thesis §4.2.1 */
export function isVoter({ id, configuration }: ServerState): boolean {
  return votes(configuration, id);
}

/**
 * A server may start an election although its latest configuration gives it no vote, as long as that
 * configuration may still be uncommitted. Perhaps no other server has as much of the log. Its own vote then
 * does not count. @thesis §4.2.2
 */
export function mayBecomeCandidate({ id, configurations, commitIndex }: ServerState): boolean {
  return configurations.some(({ configuration }, place) => {
    const next = configurations[place + 1];
    return (next === undefined || next.index > commitIndex) && votes(configuration, id);
  });
}

/**
 * Two overlapping changes could create two majorities without a common server. The previous client must get
 * its response first: if the leader's own disk is slow, its change may be committed but not applied. A
 * committed C-old,new needs no check, because the leader leaves it in the same step. @paper §6
 */
export function changeIsUnderWay(state: ServerState): boolean {
  return configurationIndex(state) > state.commitIndex || state.pendingChange !== null;
}

/**
 * Before that, the leader may not know of a change that an earlier leader committed. The two changes could
 * then create two majorities without a common server. @thesis §4.1
 */
export function ownTermIsCommitted(state: ServerState): boolean {
  return termAt(state, state.commitIndex) === state.currentTerm;
}

/**
 * Each member will apply the commands that follow a new version, so each must support them. That includes
 * learners, which may vote later. @paper §6
 */
export function changeIsPossible(
  { configuration }: ServerState,
  { changes, version, supporters = [] }: ReconfigurationRequested,
): boolean {
  if (version === undefined)
    return changes.length > 0 && changedConfiguration(configuration, changes) !== null;
  return changes.length === 0 && membersOf(configuration).every((id) => supporters.includes(id));
}

/** A voter that lags behind can stop the cluster from committing until it has caught up. @thesis §4.2.1 */
export function promotedLearnersAreCaughtUp(
  state: ServerState,
  { changes }: ReconfigurationRequested,
): boolean {
  return changes.every(({ kind, id }) => kind !== 'promote' || state.followers.get(id)?.isCaughtUp === true);
}

/** The client gets its response when the last configuration of the change is applied. @paper §6 */
export function beginChange(
  state: ServerState,
  { token, changes, version }: ReconfigurationRequested,
  effects: ServerEffects,
): void {
  const index = (lastLogIndex(state) + 1) as LogIndex;
  if (version === undefined) appendChange(state, changes, effects);
  else appendConfiguration(state, state.configuration, effects, version);
  state.pendingChange = { token, index };
}

/**
 * If the voters change, C-old,new comes first. Otherwise the new configuration takes effect directly.
 * @paper §6
 */
function appendChange(state: ServerState, changes: readonly MemberChange[], effects: ServerEffects): void {
  const { configuration } = state;
  const next = changedConfiguration(configuration, changes) as Configuration;
  appendConfiguration(
    state,
    sameVoters(configuration, next) ? next : jointConfiguration(configuration, next),
    effects,
  );
}

/** True if a future voter can be promoted now. @thesis §4.2.1 */
export function futureVoterIsReady(state: ServerState): boolean {
  const { futureVoters } = state.configuration;
  return futureVoters.length > 0 && futureVoters.some((id) => isReadyToVote(state, id));
}

/**
 * The learner has caught up, and responded since. Without new entries, a learner that has stopped would still
 * count as caught up. @thesis §4.2.1
 */
function isReadyToVote({ followers, recentlyActive }: ServerState, id: NodeId): boolean {
  return recentlyActive.has(id) && followers.get(id)?.isCaughtUp === true;
}

/**
 * The future voters are in the log, so any leader can promote them. No client waits for this change.
 * @thesis §4.2.1
 */
export function promoteFutureVoters(state: ServerState, _event: unknown, effects: ServerEffects): void {
  const ready = state.configuration.futureVoters.filter((id) => isReadyToVote(state, id));
  const changes = ready.map((id) => ({ kind: 'promote' as const, id, address: '' }));
  appendChange(state, changes, effects);
}

/** True if C-old,new is committed. Any leader may then append C-new. @paper §6 */
export function jointIsCommitted(state: ServerState): boolean {
  return isJoint(state.configuration) && configurationIndex(state) <= state.commitIndex;
}

/** Appends C-new. From then on only the new voters decide. @paper §6 */
export function leaveJoint(state: ServerState, _event: unknown, effects: ServerEffects): void {
  const index = (lastLogIndex(state) + 1) as LogIndex;
  appendConfiguration(state, configurationAfterJoint(state.configuration), effects);
  if (state.pendingChange !== null) state.pendingChange = { ...state.pendingChange, index };
}

/** True if the last configuration of the change is applied. @paper §6 */
export function changeIsDone({ pendingChange, lastApplied }: ServerState): boolean {
  return pendingChange !== null && pendingChange.index <= lastApplied;
}

/** @paper §6 */
export function answerChange(state: ServerState, _event: unknown, effects: Effects): void {
  const { pendingChange } = state;
  if (pendingChange === null) return;
  effects.answer({ outcome: 'done', token: pendingChange.token, count: 1, index: pendingChange.index });
  state.pendingChange = null;
}

/** The next leader may complete the change or undo it, so the result is unknown. @paper §6 */
export function abandonChange(state: ServerState, _event: unknown, effects: Effects): void {
  if (state.pendingChange === null) return;
  effects.answer({ outcome: 'unknown', token: state.pendingChange.token, count: 1 });
  state.pendingChange = null;
}

/**
 * True if this server has no vote in the configuration in force, and that configuration is applied.
 * @paper §6, @thesis §4.2.2
 */
export function isRemoved(state: ServerState): boolean {
  return !isVoter(state) && configurationIndex(state) <= state.lastApplied;
}

/**
 * A removed leader sends a last heartbeat. It tells the others that the configuration is committed.
 * @paper §6, @thesis §4.2.2
 */
export function announceFinalCommit(state: ServerState, _event: unknown, effects: ServerEffects): void {
  if (isRemoved(state)) sendHeartbeats(state, undefined, effects);
}

/** @paper §6 */
export function refuseSecondChange(
  state: ServerState,
  event: ReconfigurationRequested,
  effects: Effects,
): void {
  refuse(state, event, 'changeUnderWay', effects);
}

/** @thesis §4.1 */
export function refuseEarlyChange(
  state: ServerState,
  event: ReconfigurationRequested,
  effects: Effects,
): void {
  refuse(state, event, 'termNotCommitted', effects);
}

/** @paper §6 */
export function refuseImpossibleChange(
  state: ServerState,
  event: ReconfigurationRequested,
  effects: Effects,
): void {
  refuse(state, event, 'impossibleChange', effects);
}

/** @thesis §4.2.1 */
export function refuseLaggingLearner(
  state: ServerState,
  event: ReconfigurationRequested,
  effects: Effects,
): void {
  refuse(state, event, 'learnerLags', effects);
}

function refuse(
  { leaderId }: ServerState,
  { token }: ReconfigurationRequested,
  reason: Refusal,
  effects: Effects,
): void {
  effects.answer({ outcome: 'refused', token, count: 1, reason, leaderId });
}
