// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import { abortJob, joinQueue, startJob } from '../../spec/rules/locks.ts';
import type { LockRequest, StepEffects } from './role.ts';

/** The process does not know yet whether the request is in the queue. */
export function enterJoining(lockRequest: LockRequest, effects: StepEffects): void {
  joinQueue(lockRequest, undefined, effects);
}

/** Leaves the active states inside waiting, the innermost first. */
export function exitInsideWaiting(lockRequest: LockRequest, effects: StepEffects): void {
  switch (lockRequest.role) {
    case 'waiting.leaderless':
      exitWaitingLeaderless(lockRequest, effects);
      return;
    default:
      return;
  }
}

/** The server of this process cannot reach a leader. */
export function enterWaitingLeaderless(_lockRequest: LockRequest, effects: StepEffects): void {
  effects.startTimer('leaderTimeout');
}

/** Leaves waiting.leaderless. */
export function exitWaitingLeaderless(_lockRequest: LockRequest, effects: StepEffects): void {
  effects.cancelTimer('leaderTimeout');
}

/** The job of the application runs, and no conflicting request has the lock. */
export function enterHeld(lockRequest: LockRequest, effects: StepEffects): void {
  startJob(lockRequest, undefined, effects);
}

/** The job still runs, although another process may have the lock. */
export function enterLost(lockRequest: LockRequest, effects: StepEffects): void {
  abortJob(lockRequest, undefined, effects);
}
