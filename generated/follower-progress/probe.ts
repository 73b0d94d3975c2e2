// Generated from spec/machines/follower-progress.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { DeepReadonly } from '../../spec/children.ts';
import type { EntriesAppended, HeartbeatDue } from '../../spec/followers.ts';
import type { AppendEntriesResponse } from '../../spec/messages.ts';
import {
  backOff,
  entriesWereAccepted,
  recordMatch,
  rejectionIsFresh,
  responseIsExpress,
  responseShowsProgress,
  stepBackToMatch,
} from '../../spec/rules/progress/answers.ts';
import {
  needsSnapshot,
  sendBareHeartbeat,
  sendHeartbeat,
  sendProbe,
} from '../../spec/rules/progress/sending.ts';
import type { ServerState } from '../../spec/state.ts';
import {
  enterProbePaused,
  enterReplicate,
  enterSnapshot,
  enterSnapshotTaking,
  enterSnapshotTakingWaiting,
  exitInsideProbe,
  exitProbePaused,
} from './enter-exit.ts';
import { followerProgressOnAppendEntriesResponse } from './follower-progress.ts';
import * as first from './numbers.ts';
import type { FollowerProgress, Settling, StepEffects } from './role.ts';

/**
 * The entry that the follower needs next is no longer in the leader's log.
 * @paper §7
 */
export function probeAlways(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): Settling {
  if (needsSnapshot(followerProgress, undefined, server)) {
    effects.took('follower', followerProgress.id, first.probeAlways);
    exitInsideProbe(followerProgress, effects, server);
    enterSnapshot(followerProgress, effects, server);
    enterSnapshotTaking(followerProgress, effects, server);
    enterSnapshotTakingWaiting(followerProgress, effects, server);
    followerProgress.role = 'snapshot.taking.waiting';
    return 'changed';
  }
  return 'at rest';
}

/** @paper §5.3 */
export function probeOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  // The logs match up to this entry. From here on the leader sends entries without waiting for
  // responses. (§5.3)
  if (
    entriesWereAccepted(followerProgress, event, server) &&
    responseShowsProgress(followerProgress, event, server)
  ) {
    effects.took('follower', followerProgress.id, first.probeOnAppendEntriesResponse);
    exitInsideProbe(followerProgress, effects, server);
    recordMatch(followerProgress, event);
    stepBackToMatch(followerProgress);
    enterReplicate(followerProgress, effects, server);
    followerProgress.role = 'replicate.free';
    return false;
  }
  // The logs differ before this entry, so the leader tries an earlier one. (§5.3, Figure 2)
  if (rejectionIsFresh(followerProgress, event)) {
    effects.took('follower', followerProgress.id, first.probeOnAppendEntriesResponse + 1);
    exitInsideProbe(followerProgress, effects, server);
    backOff(followerProgress, event, effects, server);
    followerProgress.role = 'probe.asking';
    return false;
  }
  return followerProgressOnAppendEntriesResponse(followerProgress, event, effects, server);
}

/**
 * The first heartbeat carries entries, and so tests where the logs match.
 * @paper §5.2
 */
export function probeOnHeartbeatDue(
  followerProgress: FollowerProgress,
  _event: HeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.probeOnHeartbeatDue);
  exitInsideProbe(followerProgress, effects, server);
  followerProgress.role = 'probe.asking';
  return false;
}

/**
 * New entries are a reason to send the first message.
 * @paper §5.3
 */
export function probeFreeOnEntriesAppended(
  followerProgress: FollowerProgress,
  _event: EntriesAppended,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.probeFreeOnEntriesAppended);
  followerProgress.role = 'probe.asking';
  return false;
}

/**
 * The follower needs entries that are in the leader's log.
 * @paper §5.3
 */
export function probeAskingAlways(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): Settling {
  if (!needsSnapshot(followerProgress, undefined, server)) {
    effects.took('follower', followerProgress.id, first.probeAskingAlways);
    sendProbe(followerProgress, undefined, effects, server);
    enterProbePaused(followerProgress, effects, server);
    followerProgress.role = 'probe.paused';
    return 'changed';
  }
  return probeAlways(followerProgress, effects, server);
}

/**
 * The message is lost or slow.
 * @paper §5.3
 */
export function probePausedAfterProbeRetry(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.probePausedAfterProbeRetry);
  exitProbePaused(followerProgress, effects, server);
  followerProgress.role = 'probe.late';
  return false;
}

/**
 * The follower must still hear the leader, or it starts an election.
 * @paper §5.2
 */
export function probePausedOnHeartbeatDue(
  followerProgress: FollowerProgress,
  event: HeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.probePausedOnHeartbeatDue);
  sendHeartbeat(followerProgress, event, effects, server);
  return false;
}

/**
 * The follower answered a heartbeat and still lacks the entries, so the message was lost.
 * @paper §5.3
 */
export function probeLateOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  if (
    entriesWereAccepted(followerProgress, event, server) &&
    !responseShowsProgress(followerProgress, event, server) &&
    !responseIsExpress(followerProgress, event)
  ) {
    effects.took('follower', followerProgress.id, first.probeLateOnAppendEntriesResponse);
    followerProgress.role = 'probe.asking';
    return false;
  }
  return probeOnAppendEntriesResponse(followerProgress, event, effects, server);
}

/**
 * The response shows whether the entries arrived. The follower can respond to this heartbeat even if its
 * disk is full.
 * @paper §5.2
 */
export function probeLateOnHeartbeatDue(
  followerProgress: FollowerProgress,
  event: HeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.probeLateOnHeartbeatDue);
  sendBareHeartbeat(followerProgress, event, effects, server);
  return false;
}
