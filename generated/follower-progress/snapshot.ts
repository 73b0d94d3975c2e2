// Generated from spec/machines/follower-progress.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { DeepReadonly } from '../../spec/children.ts';
import type { HeartbeatDue, LogCompacted } from '../../spec/followers.ts';
import type { AppendEntriesResponse, InstallSnapshotResponse } from '../../spec/messages.ts';
import {
  entriesWereAccepted,
  recordMatch,
  responseIsExpress,
  responseReachesLog,
} from '../../spec/rules/progress/answers.ts';
import {
  earlierPieceIsRequested,
  fillWindow,
  forgetPiecesInFlight,
  heartbeatFollowedPieces,
  moveToPiece,
  pieceIsRequested,
  recordInstalled,
  sendFirstPiece,
  severalPiecesAreInFlight,
  snapshotIsInstalled,
} from '../../spec/rules/progress/send-snapshot.ts';
import { sendBareHeartbeat } from '../../spec/rules/progress/sending.ts';
import type { ServerState } from '../../spec/state.ts';
import {
  enterReplicate,
  enterSnapshot,
  enterSnapshotPausedWaiting,
  enterSnapshotTaking,
  enterSnapshotTakingWaiting,
  exitInsideSnapshot,
  exitInsideSnapshotTaking,
  exitSnapshot,
  exitSnapshotPausedWaiting,
  exitSnapshotTaking,
  exitSnapshotTakingWaiting,
} from './enter-exit.ts';
import {
  followerProgressOnAppendEntriesResponse,
  followerProgressOnInstallSnapshotResponse,
} from './follower-progress.ts';
import * as first from './numbers.ts';
import type { FollowerProgress, StepEffects } from './role.ts';

/** @paper §7 */
export function snapshotOnInstallSnapshotResponse(
  followerProgress: FollowerProgress,
  event: InstallSnapshotResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  // The snapshot is installed, so the leader continues with the entries after it. (§7)
  if (snapshotIsInstalled(followerProgress, event, server)) {
    effects.took('follower', followerProgress.id, first.snapshotOnInstallSnapshotResponse);
    exitInsideSnapshot(followerProgress, effects, server);
    exitSnapshot(followerProgress, effects, server);
    recordInstalled(followerProgress, event);
    enterReplicate(followerProgress, effects, server);
    followerProgress.role = 'replicate.free';
    return false;
  }
  // The follower has lost chunks that it had. The leader sends them again, but may take a newer
  // snapshot. (Figure 13)
  if (earlierPieceIsRequested(followerProgress, event, server)) {
    effects.took('follower', followerProgress.id, first.snapshotOnInstallSnapshotResponse + 1);
    exitInsideSnapshot(followerProgress, effects, server);
    moveToPiece(followerProgress, event);
    forgetPiecesInFlight(followerProgress);
    enterSnapshotPausedWaiting(followerProgress, effects, server);
    followerProgress.role = 'snapshot.paused.waiting';
    return false;
  }
  // The follower has stored more chunks, which frees room in the window. (Figure 13)
  if (pieceIsRequested(followerProgress, event, server)) {
    effects.took('follower', followerProgress.id, first.snapshotOnInstallSnapshotResponse + 2);
    exitInsideSnapshot(followerProgress, effects, server);
    moveToPiece(followerProgress, event);
    fillWindow(followerProgress, event, effects, server);
    enterSnapshotTaking(followerProgress, effects, server);
    enterSnapshotTakingWaiting(followerProgress, effects, server);
    followerProgress.role = 'snapshot.taking.waiting';
    return false;
  }
  return followerProgressOnInstallSnapshotResponse(followerProgress, event, effects, server);
}

/** @paper §7 */
export function snapshotOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  // The follower has more entries than the leader knew, and the leader's log has the ones after them.
  // (§7)
  if (
    entriesWereAccepted(followerProgress, event, server) &&
    responseReachesLog(followerProgress, event, server)
  ) {
    effects.took('follower', followerProgress.id, first.snapshotOnAppendEntriesResponse);
    exitInsideSnapshot(followerProgress, effects, server);
    exitSnapshot(followerProgress, effects, server);
    recordMatch(followerProgress, event);
    enterReplicate(followerProgress, effects, server);
    followerProgress.role = 'replicate.free';
    return false;
  }
  return followerProgressOnAppendEntriesResponse(followerProgress, event, effects, server);
}

/**
 * The follower must still hear the leader, or it starts an election.
 * @paper §5.2
 */
export function snapshotOnHeartbeatDue(
  followerProgress: FollowerProgress,
  event: HeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.snapshotOnHeartbeatDue);
  sendBareHeartbeat(followerProgress, event, effects, server);
  return false;
}

/**
 * The leader has a newer snapshot. Chunks of two snapshots cannot be mixed, so it starts again at the first
 * byte.
 * @paper Figure 13
 */
export function snapshotOnLogCompacted(
  followerProgress: FollowerProgress,
  _event: LogCompacted,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.snapshotOnLogCompacted);
  exitInsideSnapshot(followerProgress, effects, server);
  exitSnapshot(followerProgress, effects, server);
  enterSnapshot(followerProgress, effects, server);
  enterSnapshotTaking(followerProgress, effects, server);
  enterSnapshotTakingWaiting(followerProgress, effects, server);
  followerProgress.role = 'snapshot.taking.waiting';
  return false;
}

/**
 * The follower has made no progress for a while, so the leader may take a newer snapshot.
 * @paper §7
 */
export function snapshotTakingAfterSnapshotPatience(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.snapshotTakingAfterSnapshotPatience);
  exitInsideSnapshotTaking(followerProgress, effects, server);
  exitSnapshotTaking(followerProgress, effects, server);
  enterSnapshotPausedWaiting(followerProgress, effects, server);
  followerProgress.role = 'snapshot.paused.waiting';
  return false;
}

/**
 * The follower is alive, and the chunks may wait behind other data. The leader's patience begins anew, or a
 * newer snapshot would waste them.
 * @paper §7
 */
export function snapshotTakingOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  if (
    responseIsExpress(followerProgress, event) &&
    severalPiecesAreInFlight(followerProgress, event, server)
  ) {
    effects.took('follower', followerProgress.id, first.snapshotTakingOnAppendEntriesResponse);
    exitInsideSnapshotTaking(followerProgress, effects, server);
    exitSnapshotTaking(followerProgress, effects, server);
    enterSnapshotTaking(followerProgress, effects, server);
    followerProgress.role = 'snapshot.taking.late';
    return false;
  }
  return snapshotOnAppendEntriesResponse(followerProgress, event, effects, server);
}

/**
 * A chunk is lost or slow.
 * @paper Figure 13
 */
export function snapshotTakingWaitingAfterProbeRetry(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.snapshotTakingWaitingAfterProbeRetry);
  exitSnapshotTakingWaiting(followerProgress, effects, server);
  followerProgress.role = 'snapshot.taking.late';
  return false;
}

/**
 * The follower responded to a heartbeat and still lacks the chunks, so they were lost.
 * @paper Figure 13
 */
export function snapshotTakingLateOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  if (
    entriesWereAccepted(followerProgress, event, server) &&
    !responseReachesLog(followerProgress, event, server) &&
    heartbeatFollowedPieces(followerProgress, event)
  ) {
    effects.took('follower', followerProgress.id, first.snapshotTakingLateOnAppendEntriesResponse);
    forgetPiecesInFlight(followerProgress);
    enterSnapshotTakingWaiting(followerProgress, effects, server);
    followerProgress.role = 'snapshot.taking.waiting';
    return false;
  }
  return snapshotTakingOnAppendEntriesResponse(followerProgress, event, effects, server);
}

/**
 * The leader has waited long enough.
 * @paper Figure 13
 */
export function snapshotPausedWaitingAfterProbeRetry(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.snapshotPausedWaitingAfterProbeRetry);
  exitSnapshotPausedWaiting(followerProgress, effects, server);
  followerProgress.role = 'snapshot.paused.late';
  return false;
}

/**
 * The follower is reachable again.
 * @paper Figure 13
 */
export function snapshotPausedLateOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  if (
    entriesWereAccepted(followerProgress, event, server) &&
    !responseReachesLog(followerProgress, event, server) &&
    heartbeatFollowedPieces(followerProgress, event)
  ) {
    effects.took('follower', followerProgress.id, first.snapshotPausedLateOnAppendEntriesResponse);
    forgetPiecesInFlight(followerProgress);
    sendFirstPiece(followerProgress, event, effects, server);
    enterSnapshotPausedWaiting(followerProgress, effects, server);
    followerProgress.role = 'snapshot.paused.waiting';
    return false;
  }
  return snapshotOnAppendEntriesResponse(followerProgress, event, effects, server);
}
