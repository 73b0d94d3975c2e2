// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  JobEnded,
  LeaderFound,
  LeaderLost,
  LockTimeEnded,
  QueueUnanswered,
  RequestExpired,
  RequestQueued,
  RequestRefused,
  RequestRenewed,
  RequestWithdrawn,
  TurnReached,
} from '../../spec/locks.ts';
import * as first from './numbers.ts';
import type { LockRequest, StepEffects } from './role.ts';

export function lockRequestOnRequestQueued(
  _lockRequest: LockRequest,
  _event: RequestQueued,
  effects: StepEffects,
): boolean {
  // The request is already in the queue.
  effects.took(first.lockRequestOnRequestQueued);
  return false;
}

export function lockRequestOnRequestRefused(
  _lockRequest: LockRequest,
  _event: RequestRefused,
  effects: StepEffects,
): boolean {
  // The request is already in the queue.
  effects.took(first.lockRequestOnRequestRefused);
  return false;
}

export function lockRequestOnQueueUnanswered(
  _lockRequest: LockRequest,
  _event: QueueUnanswered,
  effects: StepEffects,
): boolean {
  // The request is already in the queue.
  effects.took(first.lockRequestOnQueueUnanswered);
  return false;
}

export function lockRequestOnTurnReached(
  _lockRequest: LockRequest,
  _event: TurnReached,
  effects: StepEffects,
): boolean {
  // The job was started, or is no longer wanted.
  effects.took(first.lockRequestOnTurnReached);
  return false;
}

export function lockRequestOnRequestRenewed(
  _lockRequest: LockRequest,
  _event: RequestRenewed,
  effects: StepEffects,
): boolean {
  // The request is not in the queue, or its job has been told to end.
  effects.took(first.lockRequestOnRequestRenewed);
  return false;
}

export function lockRequestOnRequestExpired(
  _lockRequest: LockRequest,
  _event: RequestExpired,
  effects: StepEffects,
): boolean {
  // The process knows that the request may have left the queue.
  effects.took(first.lockRequestOnRequestExpired);
  return false;
}

export function lockRequestOnLockTimeEnded(
  _lockRequest: LockRequest,
  _event: LockTimeEnded,
  effects: StepEffects,
): boolean {
  // The lock is not held.
  effects.took(first.lockRequestOnLockTimeEnded);
  return false;
}

export function lockRequestOnLeaderLost(
  _lockRequest: LockRequest,
  _event: LeaderLost,
  effects: StepEffects,
): boolean {
  // Commands and locks have time limits of their own.
  effects.took(first.lockRequestOnLeaderLost);
  return false;
}

export function lockRequestOnLeaderFound(
  _lockRequest: LockRequest,
  _event: LeaderFound,
  effects: StepEffects,
): boolean {
  // The request does not wait for a leader.
  effects.took(first.lockRequestOnLeaderFound);
  return false;
}

export function lockRequestOnRequestWithdrawn(
  _lockRequest: LockRequest,
  _event: RequestWithdrawn,
  effects: StepEffects,
): boolean {
  // The job has begun, and decides itself when it ends.
  effects.took(first.lockRequestOnRequestWithdrawn);
  return false;
}

export function lockRequestOnJobEnded(
  _lockRequest: LockRequest,
  _event: JobEnded,
  effects: StepEffects,
): boolean {
  // No job runs.
  effects.took(first.lockRequestOnJobEnded);
  return false;
}
