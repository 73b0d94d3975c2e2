// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  LeaderFound,
  LeaderLost,
  RequestExpired,
  RequestRenewed,
  RequestWithdrawn,
  TurnReached,
} from '../../spec/locks.ts';
import {
  leaveQueue,
  recordRenewal,
  requestIsCertain,
  settleAsLeaderless,
  settleAsWithdrawn,
} from '../../spec/rules/locks.ts';
import {
  enterHeld,
  enterJoining,
  enterWaitingLeaderless,
  exitInsideWaiting,
  exitWaitingLeaderless,
} from './enter-exit.ts';
import * as first from './numbers.ts';
import type { LockRequest, StepEffects } from './role.ts';

export function waitingOnTurnReached(
  lockRequest: LockRequest,
  event: TurnReached,
  effects: StepEffects,
): boolean {
  // No older request conflicts with this one, so it has the lock.
  if (requestIsCertain(lockRequest, event)) {
    effects.took(first.waitingOnTurnReached);
    exitInsideWaiting(lockRequest, effects);
    lockRequest.role = 'held';
    enterHeld(lockRequest, effects);
    return false;
  }
  // The last renewal is too old. The request may have expired, or the next renewal confirms it.
  effects.took(first.waitingOnTurnReached + 1);
  return false;
}

/** The cluster keeps the request for longer. */
export function waitingOnRequestRenewed(
  lockRequest: LockRequest,
  event: RequestRenewed,
  effects: StepEffects,
): boolean {
  effects.took(first.waitingOnRequestRenewed);
  recordRenewal(lockRequest, event);
  return false;
}

/** The process was silent for too long. Its request goes to the end of the queue. */
export function waitingOnRequestExpired(
  lockRequest: LockRequest,
  _event: RequestExpired,
  effects: StepEffects,
): boolean {
  effects.took(first.waitingOnRequestExpired);
  exitInsideWaiting(lockRequest, effects);
  lockRequest.role = 'joining';
  enterJoining(lockRequest, effects);
  return false;
}

/** The application has given up. */
export function waitingOnRequestWithdrawn(
  lockRequest: LockRequest,
  event: RequestWithdrawn,
  effects: StepEffects,
): boolean {
  effects.took(first.waitingOnRequestWithdrawn);
  exitInsideWaiting(lockRequest, effects);
  leaveQueue(lockRequest, event, effects);
  settleAsWithdrawn(lockRequest, event, effects);
  lockRequest.role = 'ended';
  return false;
}

/** An election may be in progress, or most servers may have failed. */
export function waitingConnectedOnLeaderLost(
  lockRequest: LockRequest,
  _event: LeaderLost,
  effects: StepEffects,
): boolean {
  effects.took(first.waitingConnectedOnLeaderLost);
  lockRequest.role = 'waiting.leaderless';
  enterWaitingLeaderless(lockRequest, effects);
  return false;
}

/** No leader was elected in time, so most servers have failed or are cut off. */
export function waitingLeaderlessAfterLeaderTimeout(lockRequest: LockRequest, effects: StepEffects): boolean {
  effects.took(first.waitingLeaderlessAfterLeaderTimeout);
  exitWaitingLeaderless(lockRequest, effects);
  leaveQueue(lockRequest, undefined, effects);
  settleAsLeaderless(lockRequest, undefined, effects);
  lockRequest.role = 'ended';
  return false;
}

/** The request keeps its position in the queue, unless it has expired. */
export function waitingLeaderlessOnLeaderFound(
  lockRequest: LockRequest,
  _event: LeaderFound,
  effects: StepEffects,
): boolean {
  effects.took(first.waitingLeaderlessOnLeaderFound);
  exitWaitingLeaderless(lockRequest, effects);
  lockRequest.role = 'waiting.connected';
  return false;
}
