// Generated from spec/machines/follower-progress.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { DeepReadonly } from '../../spec/children.ts';
import type {
  CatchUpRoundBegan,
  EntriesAppended,
  ExpressHeartbeatDue,
  LogCompacted,
  ReadinessReported,
  RoundConfirmed,
} from '../../spec/followers.ts';
import type { AppendEntriesResponse, InstallSnapshotResponse } from '../../spec/messages.ts';
import { endCatchUpRound, recordReadRound } from '../../spec/rules/progress/answers.ts';
import { recordReadiness, requireReadiness } from '../../spec/rules/progress/readiness.ts';
import { sendExpressHeartbeat } from '../../spec/rules/progress/sending.ts';
import type { ServerState } from '../../spec/state.ts';
import * as first from './numbers.ts';
import type { FollowerProgress, StepEffects } from './role.ts';

/** @paper §5.3 */
export function followerProgressOnEntriesAppended(
  followerProgress: FollowerProgress,
  _event: EntriesAppended,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  // The leader sends them when the follower has answered the message in flight.
  effects.took('follower', followerProgress.id, first.followerProgressOnEntriesAppended);
  return false;
}

/** @paper §5.3 */
export function followerProgressOnAppendEntriesResponse(
  followerProgress: FollowerProgress,
  _event: AppendEntriesResponse,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  // An old rejection, or an old acknowledgement of entries that are already acknowledged.
  effects.took('follower', followerProgress.id, first.followerProgressOnAppendEntriesResponse);
  return false;
}

/** @paper §5.3 */
export function followerProgressOnInstallSnapshotResponse(
  followerProgress: FollowerProgress,
  _event: InstallSnapshotResponse,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  // No snapshot is being sent, or the piece that the follower asks for is in flight.
  effects.took('follower', followerProgress.id, first.followerProgressOnInstallSnapshotResponse);
  return false;
}

/**
 * The heartbeat overtakes the entries or chunks in flight.
 * @paper §5.6
 */
export function followerProgressOnExpressHeartbeatDue(
  followerProgress: FollowerProgress,
  event: ExpressHeartbeatDue,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.followerProgressOnExpressHeartbeatDue);
  sendExpressHeartbeat(followerProgress, event, effects, server);
  return false;
}

/**
 * The follower has acknowledged a message of this ReadIndex round.
 * @thesis §6.4
 */
export function followerProgressOnRoundConfirmed(
  followerProgress: FollowerProgress,
  event: RoundConfirmed,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.followerProgressOnRoundConfirmed);
  recordReadRound(followerProgress, event);
  return false;
}

/**
 * A catch-up round has ended, and the next one begins.
 * @thesis §4.2.1
 */
export function followerProgressOnCatchUpRoundBegan(
  followerProgress: FollowerProgress,
  event: CatchUpRoundBegan,
  effects: StepEffects,
  server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.followerProgressOnCatchUpRoundBegan);
  endCatchUpRound(followerProgress, event, effects, server);
  requireReadiness(followerProgress);
  return false;
}

/**
 * The follower has reported whether its state machine keeps up.
 * @thesis §4.2.1
 */
export function followerProgressOnReadinessReported(
  followerProgress: FollowerProgress,
  event: ReadinessReported,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  effects.took('follower', followerProgress.id, first.followerProgressOnReadinessReported);
  recordReadiness(followerProgress, event);
  return false;
}

/** @paper §5.3 */
export function followerProgressOnLogCompacted(
  followerProgress: FollowerProgress,
  _event: LogCompacted,
  effects: StepEffects,
  _server: DeepReadonly<ServerState>,
): boolean {
  // A follower that now needs the snapshot is found by `needsSnapshot`.
  effects.took('follower', followerProgress.id, first.followerProgressOnLogCompacted);
  return false;
}
