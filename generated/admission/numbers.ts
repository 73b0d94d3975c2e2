// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

let next = 0;

/** The number of the first branch of each list, which has the name of its handler. See branches.ts. */
export const admissionOnPeerMet = list(12);
export const admissionOnLossReported = list(2);
export const admissionOnRemovalReported = list(3);
export const admissionOnRedialIntervalPassed = list(1);
export const admissionOnForceRequested = list(1);
export const admissionOnStarted = list(1);
export const admissionOnReplicationBegan = list(1);
export const admissionOnHistoryCommitted = list(1);
export const admissionOnPeersProbed = list(1);
export const startingOnStarted = list(5);
export const applicantOnReplicationBegan = list(3);
export const applicantOnHistoryCommitted = list(1);
export const applicantFreeOnPeerMet = list(3);
export const applicantFreeProbingOnPeersProbed = list(2);
export const applicantFreeListeningAlways = list(1);
export const applicantFreeGatheringAlways = list(1);
export const applicantWaitingOnPeerMet = list(2);
export const memberOnHistoryCommitted = list(2);
export const forcingOnPeerMet = list(4);
export const forcingOnPeersProbed = list(2);

function list(branches: number): number {
  next += branches;
  return next - branches;
}
