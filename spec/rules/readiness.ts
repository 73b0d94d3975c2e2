/**
 * A server whose state machine is far behind its log could win an election, but would serve no client until
 * it has applied the log. So it does not campaign, and leadership is not transferred to it. It still votes
 * and acknowledges entries. Safety does not depend on these rules. @thesis §3.10, §4.2.1
 */

import type { Effects, ServerEffects } from '../effects.ts';
import type { MachineLagChanged, TransferRequested } from '../events.ts';
import type { AppendEntriesResponse, Readiness } from '../messages.ts';
import type { ServerState, Transfer } from '../state.ts';
import { snapshotIndex } from './compaction.ts';

/** The runtime measures the lag, because rules have no clock. */
export function recordMachineLag(state: ServerState, { isBehind }: MachineLagChanged): void {
  state.machineIsBehind = isBehind;
}

/** False if the event reports that the state machine has caught up. */
export function machineFellBehind(_state: ServerState, { isBehind }: MachineLagChanged): boolean {
  return isBehind;
}

/**
 * The state machine is behind and has entries to work on, or is in a long save. It finishes either without a
 * leader, so this never prevents an election for good. A server that only lacks entries may campaign: voters
 * judge its log. @paper §5.2, §5.4.1
 */
export function isStillApplying(state: ServerState): boolean {
  return (state.machineIsBehind && state.lastApplied < state.applyingIndex) || state.saveStage === 'long';
}

/**
 * What a follower reports to the leader. After a restart, the response that acknowledges the whole log is
 * sent before the state machine has seen an entry, so it cannot say 'behind' yet. If it said 'ready', a
 * catch-up round that ends before the next response would count the follower as caught up. A single entry,
 * such as the first one of a new cluster, is no backlog. @thesis §4.2.1
 */
export function readinessOf(state: ServerState): Readiness {
  const { machineIsBehind, saveStage, lastApplied, commitIndex, logStart, compactionLimits } = state;
  if (machineIsBehind || saveStage === 'long') return 'behind';
  if (saveStage === 'short') return 'starting';
  const bootIndex = compactionLimits.keptBytes === undefined ? logStart.index : snapshotIndex(state);
  return lastApplied === bootIndex && commitIndex > lastApplied + 1 ? 'starting' : 'ready';
}

/** Tells the follower's chart if the response reports a change. @thesis §4.2.1 */
export function noteReadiness(
  { followers }: ServerState,
  { from, readiness = 'ready' }: AppendEntriesResponse,
  effects: ServerEffects,
): void {
  if (followers.get(from)?.readiness === readiness) return;
  effects.followers.tell(from, { type: 'ReadinessReported', readiness });
}

/**
 * The requested voter is behind or, if the client named none, all other voters are. The target would ignore
 * TimeoutNow, and the leader would refuse writes for an election timeout in vain. @thesis §3.10
 */
export function requestedTargetIsBehind(
  { followers, configuration }: ServerState,
  { target }: TransferRequested,
): boolean {
  const targets = configuration.voters.filter((id) => followers.has(id) && (target ?? id) === id);
  return targets.length > 0 && targets.every((id) => followers.get(id)?.readiness === 'behind');
}

/** The target has reported it since the transfer began. @thesis §3.10 */
export function transferTargetIsBehind({ transfer, followers }: ServerState): boolean {
  return followers.get((transfer as Transfer).target)?.readiness === 'behind';
}

/** @thesis §3.10 */
export function refuseLaggingTarget(
  { leaderId }: ServerState,
  { token }: TransferRequested,
  effects: Effects,
): void {
  effects.answer({ outcome: 'refused', token, count: 1, reason: 'targetLags', leaderId });
}
