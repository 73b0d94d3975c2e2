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
} from '../../spec/rules/progress/answers.ts';
import {
  entriesAreMissing,
  needsSnapshot,
  sendBareHeartbeat,
  sendEntries,
  sendHeartbeat,
} from '../../spec/rules/progress/sending.ts';
import { windowIsFull } from '../../spec/rules/progress/window.ts';
import type { ServerState } from '../../spec/state.ts';
import {
  enterProbe,
  enterReplicate,
  enterSnapshot,
  enterSnapshotTaking,
  enterSnapshotTakingWaiting,
  exitReplicate,
} from './enter-exit.ts';
import { followerProgressOnAppendEntriesResponse } from './follower-progress.ts';
import * as first from './numbers.ts';
import type { FollowerProgress, Settling, StepEffects } from './role.ts';

/**
 * The follower was slow for so long that the entry it needs next is no longer in the leader's log.
 * @paper §7
 */
export function replicateAlways(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): Settling {
  if (needsSnapshot(followerProgress, undefined, server)) {
    effects.took('follower', followerProgress.id, first.replicateAlways);
    exitReplicate(followerProgress, effects, server);
    enterSnapshot(followerProgress, effects, server);
    enterSnapshotTaking(followerProgress, effects, server);
    enterSnapshotTakingWaiting(followerProgress, effects, server);
    followerProgress.role = 'snapshot.taking.waiting';
    return 'changed';
  }
  return 'at rest';
}

/**
 * The follower has not answered for a while, so the leader sends no more entries until it does.
 * @paper §5.3
 */
export function replicateAfterProbeRetry(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.replicateAfterProbeRetry);
  followerProgress.role = 'replicate.late';
  return false;
}

/** @thesis §10.2.1 */
export function replicateOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  // The acknowledgement frees room in the window, and restarts the timer. (Figure 2, thesis §10.2.1)
  if (entriesWereAccepted(followerProgress, event, server)) {
    effects.took('follower', followerProgress.id, first.replicateOnAppendEntriesResponse);
    exitReplicate(followerProgress, effects, server);
    recordMatch(followerProgress, event);
    enterReplicate(followerProgress, effects, server);
    followerProgress.role = 'replicate.free';
    return false;
  }
  // A message was lost, or the follower lost entries that it had not acknowledged. (§5.3)
  if (rejectionIsFresh(followerProgress, event)) {
    effects.took('follower', followerProgress.id, first.replicateOnAppendEntriesResponse + 1);
    exitReplicate(followerProgress, effects, server);
    backOff(followerProgress, event, effects, server);
    enterProbe(followerProgress, effects, server);
    followerProgress.role = 'probe.asking';
    return false;
  }
  return followerProgressOnAppendEntriesResponse(followerProgress, event, effects, server);
}

/**
 * The heartbeat also shows whether all earlier entries arrived.
 * @paper §5.2
 */
export function replicateOnHeartbeatDue(
  followerProgress: FollowerProgress,
  event: HeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.replicateOnHeartbeatDue);
  sendHeartbeat(followerProgress, event, effects, server);
  return false;
}

export function replicateFreeAlways(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): Settling {
  // The limit of messages or bytes in flight is reached. (thesis §10.2.1)
  if (windowIsFull(followerProgress, undefined, server)) {
    effects.took('follower', followerProgress.id, first.replicateFreeAlways);
    followerProgress.role = 'replicate.full';
    return 'changed';
  }
  // The follower lacks entries, and the window has room. (thesis §10.2.1)
  if (
    !needsSnapshot(followerProgress, undefined, server) &&
    entriesAreMissing(followerProgress, undefined, server)
  ) {
    effects.took('follower', followerProgress.id, first.replicateFreeAlways + 1);
    sendEntries(followerProgress, undefined, effects, server);
    return 'changed';
  }
  return replicateAlways(followerProgress, effects, server);
}

/**
 * The leader has appended new entries.
 * @paper §5.3, Figure 2
 */
export function replicateFreeOnEntriesAppended(
  followerProgress: FollowerProgress,
  event: EntriesAppended,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.replicateFreeOnEntriesAppended);
  sendEntries(followerProgress, event, effects, server);
  return false;
}

/**
 * The heartbeat needs no write, so the follower can respond at once.
 * @paper §5.2
 */
export function replicateLateOnHeartbeatDue(
  followerProgress: FollowerProgress,
  event: HeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.replicateLateOnHeartbeatDue);
  sendBareHeartbeat(followerProgress, event, effects, server);
  return false;
}
