// Generated from spec/machines/follower-progress.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

let next = 0;

/** The number of the first branch of each list, which has the name of its handler. See branches.ts. */
export const followerProgressOnEntriesAppended = list(1);
export const followerProgressOnAppendEntriesResponse = list(1);
export const followerProgressOnInstallSnapshotResponse = list(1);
export const followerProgressOnExpressHeartbeatDue = list(1);
export const followerProgressOnRoundConfirmed = list(1);
export const followerProgressOnCatchUpRoundBegan = list(1);
export const followerProgressOnReadinessReported = list(1);
export const followerProgressOnLogCompacted = list(1);
export const probeAlways = list(1);
export const probeOnAppendEntriesResponse = list(2);
export const probeOnHeartbeatDue = list(1);
export const probeFreeOnEntriesAppended = list(1);
export const probeAskingAlways = list(1);
export const probePausedAfterProbeRetry = list(1);
export const probePausedOnHeartbeatDue = list(1);
export const probeLateOnAppendEntriesResponse = list(1);
export const probeLateOnHeartbeatDue = list(1);
export const replicateAlways = list(1);
export const replicateAfterProbeRetry = list(1);
export const replicateOnAppendEntriesResponse = list(2);
export const replicateOnHeartbeatDue = list(1);
export const replicateFreeAlways = list(2);
export const replicateFreeOnEntriesAppended = list(1);
export const replicateLateOnHeartbeatDue = list(1);
export const snapshotOnInstallSnapshotResponse = list(3);
export const snapshotOnAppendEntriesResponse = list(1);
export const snapshotOnHeartbeatDue = list(1);
export const snapshotOnLogCompacted = list(1);
export const snapshotTakingAfterSnapshotPatience = list(1);
export const snapshotTakingOnAppendEntriesResponse = list(1);
export const snapshotTakingWaitingAfterProbeRetry = list(1);
export const snapshotTakingLateOnAppendEntriesResponse = list(1);
export const snapshotPausedWaitingAfterProbeRetry = list(1);
export const snapshotPausedLateOnAppendEntriesResponse = list(1);

function list(branches: number): number {
  next += branches;
  return next - branches;
}
