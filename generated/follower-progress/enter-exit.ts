// Generated from spec/machines/follower-progress.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { DeepReadonly } from '../../spec/children.ts';
import { beginSnapshot, endSnapshot, sendFirstPiece } from '../../spec/rules/progress/send-snapshot.ts';
import { clearInFlight } from '../../spec/rules/progress/window.ts';
import type { ServerState } from '../../spec/state.ts';
import type { FollowerProgress, StepEffects } from './role.ts';

/**
 * The leader does not know where the follower's log matches. It sends one message with entries at a time.
 * @paper §5.3
 */
export function enterProbe(
  followerProgress: FollowerProgress,
  _effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  clearInFlight(followerProgress);
}

/** Leaves the active states inside probe, the innermost first. */
export function exitInsideProbe(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): void {
  switch (followerProgress.role) {
    case 'probe.paused':
      exitProbePaused(followerProgress, effects, server);
      return;
    default:
      return;
  }
}

/** A message with entries is in flight. The leader sends no other until it gets a response. */
export function enterProbePaused(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.startTimer('probeRetry', followerProgress.id);
}

/** Leaves probe.paused. */
export function exitProbePaused(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.cancelTimer('probeRetry', followerProgress.id);
}

/**
 * The logs match. The leader sends new entries before earlier ones are acknowledged.
 * @thesis §10.2.1
 */
export function enterReplicate(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.startTimer('probeRetry', followerProgress.id);
}

/** Leaves replicate. */
export function exitReplicate(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.cancelTimer('probeRetry', followerProgress.id);
}

/**
 * The follower needs entries that are no longer in the leader's log. The leader sends its snapshot in
 * chunks, several at a time.
 * @paper §7
 */
export function enterSnapshot(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): void {
  clearInFlight(followerProgress);
  beginSnapshot(followerProgress, undefined, effects, server);
}

/** Leaves snapshot. */
export function exitSnapshot(
  followerProgress: FollowerProgress,
  _effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  endSnapshot(followerProgress);
}

/** Leaves the active states inside snapshot, the innermost first. */
export function exitInsideSnapshot(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): void {
  switch (followerProgress.role) {
    case 'snapshot.taking.waiting':
      exitSnapshotTakingWaiting(followerProgress, effects, server);
      exitSnapshotTaking(followerProgress, effects, server);
      return;
    case 'snapshot.taking.late':
      exitSnapshotTaking(followerProgress, effects, server);
      return;
    case 'snapshot.paused.waiting':
      exitSnapshotPausedWaiting(followerProgress, effects, server);
      return;
    default:
      return;
  }
}

/** The follower makes progress, so the leader takes no newer snapshot meanwhile. */
export function enterSnapshotTaking(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.startTimer('snapshotPatience', followerProgress.id);
}

/** Leaves snapshot.taking. */
export function exitSnapshotTaking(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.cancelTimer('snapshotPatience', followerProgress.id);
}

/** Leaves the active states inside snapshot.taking, the innermost first. */
export function exitInsideSnapshotTaking(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): void {
  switch (followerProgress.role) {
    case 'snapshot.taking.waiting':
      exitSnapshotTakingWaiting(followerProgress, effects, server);
      return;
    default:
      return;
  }
}

/** Chunks are in flight. */
export function enterSnapshotTakingWaiting(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): void {
  sendFirstPiece(followerProgress, undefined, effects, server);
  effects.startTimer('probeRetry', followerProgress.id);
}

/** Leaves snapshot.taking.waiting. */
export function exitSnapshotTakingWaiting(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.cancelTimer('probeRetry', followerProgress.id);
}

/** The leader waits before it sends the next chunk. */
export function enterSnapshotPausedWaiting(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.startTimer('probeRetry', followerProgress.id);
}

/** Leaves snapshot.paused.waiting. */
export function exitSnapshotPausedWaiting(
  followerProgress: FollowerProgress,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): void {
  effects.cancelTimer('probeRetry', followerProgress.id);
}
