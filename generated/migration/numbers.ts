// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

let next = 0;

/** The number of the first branch of each list, which has the name of its handler. See branches.ts. */
export const migrationOnCancelRequested = list(1);
export const migrationOnAttemptStarted = list(1);
export const migrationOnTargetFenced = list(1);
export const migrationOnRowsCopied = list(1);
export const migrationOnSourceSealed = list(1);
export const migrationOnSourceCancelled = list(1);
export const migrationOnTargetActivated = list(1);
export const migrationOnRowsDeleted = list(1);
export const migrationOnOutcomeRecorded = list(1);
export const preparingOnCancelRequested = list(1);
export const preparingOnStepFailed = list(1);
export const preparingStartingOnAttemptStarted = list(2);
export const preparingFencingOnTargetFenced = list(1);
export const preparingCopyingOnRowsCopied = list(1);
export const cancellingOnSourceCancelled = list(1);
export const cancellingOnSourceSealed = list(1);
export const cancellingOnStepFailed = list(1);
export const sealingOnSourceSealed = list(1);
export const sealingOnSourceCancelled = list(1);
export const sealingOnStepFailed = list(1);
export const activatingOnTargetActivated = list(1);
export const activatingOnStepFailed = list(1);
export const cleaningUpOnRowsDeleted = list(1);
export const cleaningUpOnStepFailed = list(1);
export const recordingOnOutcomeRecorded = list(1);
export const recordingOnStepFailed = list(1);

function list(branches: number): number {
  next += branches;
  return next - branches;
}
