// Generated from spec/machines/follower-progress.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { DeepReadonly } from '../../spec/children.ts';
import type {
  CatchUpRoundBegan,
  EntriesAppended,
  ExpressHeartbeatDue,
  FollowerEvent,
  HeartbeatDue,
  LogCompacted,
  ReadinessReported,
  RoundConfirmed,
} from '../../spec/followers.ts';
import type { AppendEntriesResponse, InstallSnapshotResponse } from '../../spec/messages.ts';
import type { ServerState } from '../../spec/state.ts';
import {
  followerProgressOnCatchUpRoundBegan,
  followerProgressOnEntriesAppended,
  followerProgressOnExpressHeartbeatDue,
  followerProgressOnInstallSnapshotResponse,
  followerProgressOnLogCompacted,
  followerProgressOnReadinessReported,
  followerProgressOnRoundConfirmed,
} from './follower-progress.ts';
import {
  probeFreeOnEntriesAppended,
  probeLateOnAppendEntriesResponse,
  probeLateOnHeartbeatDue,
  probeOnAppendEntriesResponse,
  probeOnHeartbeatDue,
  probePausedAfterProbeRetry,
  probePausedOnHeartbeatDue,
} from './probe.ts';
import {
  replicateAfterProbeRetry,
  replicateFreeOnEntriesAppended,
  replicateLateOnHeartbeatDue,
  replicateOnAppendEntriesResponse,
  replicateOnHeartbeatDue,
} from './replicate.ts';
import type { FollowerProgress, FollowerProgressTimerName, StepEffects } from './role.ts';
import {
  snapshotOnAppendEntriesResponse,
  snapshotOnHeartbeatDue,
  snapshotOnInstallSnapshotResponse,
  snapshotOnLogCompacted,
  snapshotPausedLateOnAppendEntriesResponse,
  snapshotPausedWaitingAfterProbeRetry,
  snapshotTakingAfterSnapshotPatience,
  snapshotTakingLateOnAppendEntriesResponse,
  snapshotTakingOnAppendEntriesResponse,
  snapshotTakingWaitingAfterProbeRetry,
} from './snapshot.ts';

/** Calls the handler of the active state. Returns true if the same event must be processed again. */
export function dispatch(
  followerProgress: FollowerProgress,
  event: FollowerEvent,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (event.type) {
    case 'EntriesAppended':
      return dispatchEntriesAppended(followerProgress, event, effects, server);
    case 'HeartbeatDue':
      return dispatchHeartbeatDue(followerProgress, event, effects, server);
    case 'ExpressHeartbeatDue':
      return dispatchExpressHeartbeatDue(followerProgress, event, effects, server);
    case 'RoundConfirmed':
      return dispatchRoundConfirmed(followerProgress, event, effects, server);
    case 'ReadinessReported':
      return dispatchReadinessReported(followerProgress, event, effects, server);
    case 'CatchUpRoundBegan':
      return dispatchCatchUpRoundBegan(followerProgress, event, effects, server);
    case 'LogCompacted':
      return dispatchLogCompacted(followerProgress, event, effects, server);
    case 'AppendEntriesResponse':
      return dispatchAppendEntriesResponse(followerProgress, event, effects, server);
    case 'InstallSnapshotResponse':
      return dispatchInstallSnapshotResponse(followerProgress, event, effects, server);
  }
}

/** Calls the handler of the active state for a timer. A timer that no active state has started is ignored. */
export function dispatchTimeout(
  followerProgress: FollowerProgress,
  timer: FollowerProgressTimerName,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (timer) {
    case 'probeRetry':
      return dispatchAfterProbeRetry(followerProgress, effects, server);
    case 'snapshotPatience':
      return dispatchAfterSnapshotPatience(followerProgress, effects, server);
  }
}

function dispatchEntriesAppended(
  followerProgress: FollowerProgress,
  event: EntriesAppended,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (followerProgress.role) {
    case 'probe.free':
      return probeFreeOnEntriesAppended(followerProgress, event, effects, server);
    case 'replicate.free':
      return replicateFreeOnEntriesAppended(followerProgress, event, effects, server);
    default:
      return followerProgressOnEntriesAppended(followerProgress, event, effects, server);
  }
}

function dispatchHeartbeatDue(
  followerProgress: FollowerProgress,
  event: HeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (followerProgress.role) {
    case 'probe.free':
    case 'probe.asking':
      return probeOnHeartbeatDue(followerProgress, event, effects, server);
    case 'probe.paused':
      return probePausedOnHeartbeatDue(followerProgress, event, effects, server);
    case 'probe.late':
      return probeLateOnHeartbeatDue(followerProgress, event, effects, server);
    case 'replicate.free':
    case 'replicate.full':
      return replicateOnHeartbeatDue(followerProgress, event, effects, server);
    case 'replicate.late':
      return replicateLateOnHeartbeatDue(followerProgress, event, effects, server);
    default:
      return snapshotOnHeartbeatDue(followerProgress, event, effects, server);
  }
}

function dispatchExpressHeartbeatDue(
  followerProgress: FollowerProgress,
  event: ExpressHeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  return followerProgressOnExpressHeartbeatDue(followerProgress, event, effects, server);
}

function dispatchRoundConfirmed(
  followerProgress: FollowerProgress,
  event: RoundConfirmed,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  return followerProgressOnRoundConfirmed(followerProgress, event, effects, server);
}

function dispatchReadinessReported(
  followerProgress: FollowerProgress,
  event: ReadinessReported,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  return followerProgressOnReadinessReported(followerProgress, event, effects, server);
}

function dispatchCatchUpRoundBegan(
  followerProgress: FollowerProgress,
  event: CatchUpRoundBegan,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  return followerProgressOnCatchUpRoundBegan(followerProgress, event, effects, server);
}

function dispatchLogCompacted(
  followerProgress: FollowerProgress,
  event: LogCompacted,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (followerProgress.role) {
    case 'snapshot.taking.waiting':
    case 'snapshot.taking.late':
    case 'snapshot.paused.waiting':
    case 'snapshot.paused.late':
      return snapshotOnLogCompacted(followerProgress, event, effects, server);
    default:
      return followerProgressOnLogCompacted(followerProgress, event, effects, server);
  }
}

function dispatchAppendEntriesResponse(
  followerProgress: FollowerProgress,
  event: AppendEntriesResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (followerProgress.role) {
    case 'probe.free':
    case 'probe.asking':
    case 'probe.paused':
      return probeOnAppendEntriesResponse(followerProgress, event, effects, server);
    case 'probe.late':
      return probeLateOnAppendEntriesResponse(followerProgress, event, effects, server);
    case 'replicate.free':
    case 'replicate.full':
    case 'replicate.late':
      return replicateOnAppendEntriesResponse(followerProgress, event, effects, server);
    case 'snapshot.taking.waiting':
      return snapshotTakingOnAppendEntriesResponse(followerProgress, event, effects, server);
    case 'snapshot.taking.late':
      return snapshotTakingLateOnAppendEntriesResponse(followerProgress, event, effects, server);
    case 'snapshot.paused.waiting':
      return snapshotOnAppendEntriesResponse(followerProgress, event, effects, server);
    case 'snapshot.paused.late':
      return snapshotPausedLateOnAppendEntriesResponse(followerProgress, event, effects, server);
  }
}

function dispatchInstallSnapshotResponse(
  followerProgress: FollowerProgress,
  event: InstallSnapshotResponse,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (followerProgress.role) {
    case 'snapshot.taking.waiting':
    case 'snapshot.taking.late':
    case 'snapshot.paused.waiting':
    case 'snapshot.paused.late':
      return snapshotOnInstallSnapshotResponse(followerProgress, event, effects, server);
    default:
      return followerProgressOnInstallSnapshotResponse(followerProgress, event, effects, server);
  }
}

function dispatchAfterProbeRetry(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (followerProgress.role) {
    case 'probe.paused':
      return probePausedAfterProbeRetry(followerProgress, effects, server);
    case 'replicate.free':
    case 'replicate.full':
    case 'replicate.late':
      return replicateAfterProbeRetry(followerProgress, effects, server);
    case 'snapshot.taking.waiting':
      return snapshotTakingWaitingAfterProbeRetry(followerProgress, effects, server);
    case 'snapshot.paused.waiting':
      return snapshotPausedWaitingAfterProbeRetry(followerProgress, effects, server);
    default:
      return false;
  }
}

function dispatchAfterSnapshotPatience(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  switch (followerProgress.role) {
    case 'snapshot.taking.waiting':
    case 'snapshot.taking.late':
      return snapshotTakingAfterSnapshotPatience(followerProgress, effects, server);
    default:
      return false;
  }
}
