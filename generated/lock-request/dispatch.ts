// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type {
  JobEnded,
  LeaderFound,
  LeaderLost,
  LockRequestEvent,
  LockTimeEnded,
  QueueUnanswered,
  RequestExpired,
  RequestQueued,
  RequestRefused,
  RequestRenewed,
  RequestWithdrawn,
  TurnReached,
} from '../../spec/locks.ts';
import { heldOnJobEnded, heldOnLockTimeEnded, heldOnRequestExpired, heldOnRequestRenewed } from './held.ts';
import {
  joiningOnQueueUnanswered,
  joiningOnRequestQueued,
  joiningOnRequestRefused,
  joiningOnRequestWithdrawn,
} from './joining.ts';
import {
  lockRequestOnJobEnded,
  lockRequestOnLeaderFound,
  lockRequestOnLeaderLost,
  lockRequestOnLockTimeEnded,
  lockRequestOnQueueUnanswered,
  lockRequestOnRequestExpired,
  lockRequestOnRequestQueued,
  lockRequestOnRequestRefused,
  lockRequestOnRequestRenewed,
  lockRequestOnRequestWithdrawn,
  lockRequestOnTurnReached,
} from './lock-request.ts';
import { lostOnJobEnded } from './lost.ts';
import type { LockRequest, StepEffects, Timeout } from './role.ts';
import {
  waitingConnectedOnLeaderLost,
  waitingLeaderlessAfterLeaderTimeout,
  waitingLeaderlessOnLeaderFound,
  waitingOnRequestExpired,
  waitingOnRequestRenewed,
  waitingOnRequestWithdrawn,
  waitingOnTurnReached,
} from './waiting.ts';
import {
  withdrawnOnQueueUnanswered,
  withdrawnOnRequestQueued,
  withdrawnOnRequestRefused,
} from './withdrawn.ts';

/** Calls the handler of the active state. Returns true if the same event must be processed again. */
export function dispatch(
  lockRequest: LockRequest,
  event: LockRequestEvent | Timeout,
  effects: StepEffects,
): boolean {
  switch (event.type) {
    case 'RequestQueued':
      return dispatchRequestQueued(lockRequest, event, effects);
    case 'RequestRefused':
      return dispatchRequestRefused(lockRequest, event, effects);
    case 'QueueUnanswered':
      return dispatchQueueUnanswered(lockRequest, event, effects);
    case 'TurnReached':
      return dispatchTurnReached(lockRequest, event, effects);
    case 'RequestRenewed':
      return dispatchRequestRenewed(lockRequest, event, effects);
    case 'RequestExpired':
      return dispatchRequestExpired(lockRequest, event, effects);
    case 'LockTimeEnded':
      return dispatchLockTimeEnded(lockRequest, event, effects);
    case 'LeaderLost':
      return dispatchLeaderLost(lockRequest, event, effects);
    case 'LeaderFound':
      return dispatchLeaderFound(lockRequest, event, effects);
    case 'RequestWithdrawn':
      return dispatchRequestWithdrawn(lockRequest, event, effects);
    case 'JobEnded':
      return dispatchJobEnded(lockRequest, event, effects);
    case 'Timeout':
      switch (event.timer) {
        case 'leaderTimeout':
          return dispatchAfterLeaderTimeout(lockRequest, effects);
      }
  }
}

function dispatchRequestQueued(
  lockRequest: LockRequest,
  event: RequestQueued,
  effects: StepEffects,
): boolean {
  switch (lockRequest.role) {
    case 'joining':
      return joiningOnRequestQueued(lockRequest, event, effects);
    case 'withdrawn':
      return withdrawnOnRequestQueued(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnRequestQueued(lockRequest, event, effects);
  }
}

function dispatchRequestRefused(
  lockRequest: LockRequest,
  event: RequestRefused,
  effects: StepEffects,
): boolean {
  switch (lockRequest.role) {
    case 'joining':
      return joiningOnRequestRefused(lockRequest, event, effects);
    case 'withdrawn':
      return withdrawnOnRequestRefused(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnRequestRefused(lockRequest, event, effects);
  }
}

function dispatchQueueUnanswered(
  lockRequest: LockRequest,
  event: QueueUnanswered,
  effects: StepEffects,
): boolean {
  switch (lockRequest.role) {
    case 'joining':
      return joiningOnQueueUnanswered(lockRequest, event, effects);
    case 'withdrawn':
      return withdrawnOnQueueUnanswered(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnQueueUnanswered(lockRequest, event, effects);
  }
}

function dispatchTurnReached(lockRequest: LockRequest, event: TurnReached, effects: StepEffects): boolean {
  switch (lockRequest.role) {
    case 'waiting.connected':
    case 'waiting.leaderless':
      return waitingOnTurnReached(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnTurnReached(lockRequest, event, effects);
  }
}

function dispatchRequestRenewed(
  lockRequest: LockRequest,
  event: RequestRenewed,
  effects: StepEffects,
): boolean {
  switch (lockRequest.role) {
    case 'joining':
    case 'withdrawn':
    case 'lost':
      return lockRequestOnRequestRenewed(lockRequest, event, effects);
    case 'waiting.connected':
    case 'waiting.leaderless':
      return waitingOnRequestRenewed(lockRequest, event, effects);
    case 'held':
      return heldOnRequestRenewed(lockRequest, event, effects);
    default:
      return false;
  }
}

function dispatchRequestExpired(
  lockRequest: LockRequest,
  event: RequestExpired,
  effects: StepEffects,
): boolean {
  switch (lockRequest.role) {
    case 'joining':
    case 'withdrawn':
    case 'lost':
      return lockRequestOnRequestExpired(lockRequest, event, effects);
    case 'waiting.connected':
    case 'waiting.leaderless':
      return waitingOnRequestExpired(lockRequest, event, effects);
    case 'held':
      return heldOnRequestExpired(lockRequest, event, effects);
    default:
      return false;
  }
}

function dispatchLockTimeEnded(
  lockRequest: LockRequest,
  event: LockTimeEnded,
  effects: StepEffects,
): boolean {
  switch (lockRequest.role) {
    case 'held':
      return heldOnLockTimeEnded(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnLockTimeEnded(lockRequest, event, effects);
  }
}

function dispatchLeaderLost(lockRequest: LockRequest, event: LeaderLost, effects: StepEffects): boolean {
  switch (lockRequest.role) {
    case 'waiting.connected':
      return waitingConnectedOnLeaderLost(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnLeaderLost(lockRequest, event, effects);
  }
}

function dispatchLeaderFound(lockRequest: LockRequest, event: LeaderFound, effects: StepEffects): boolean {
  switch (lockRequest.role) {
    case 'waiting.leaderless':
      return waitingLeaderlessOnLeaderFound(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnLeaderFound(lockRequest, event, effects);
  }
}

function dispatchRequestWithdrawn(
  lockRequest: LockRequest,
  event: RequestWithdrawn,
  effects: StepEffects,
): boolean {
  switch (lockRequest.role) {
    case 'joining':
      return joiningOnRequestWithdrawn(lockRequest, event, effects);
    case 'withdrawn':
    case 'held':
    case 'lost':
      return lockRequestOnRequestWithdrawn(lockRequest, event, effects);
    case 'waiting.connected':
    case 'waiting.leaderless':
      return waitingOnRequestWithdrawn(lockRequest, event, effects);
    default:
      return false;
  }
}

function dispatchJobEnded(lockRequest: LockRequest, event: JobEnded, effects: StepEffects): boolean {
  switch (lockRequest.role) {
    case 'held':
      return heldOnJobEnded(lockRequest, event, effects);
    case 'lost':
      return lostOnJobEnded(lockRequest, event, effects);
    case 'ended':
      return false;
    default:
      return lockRequestOnJobEnded(lockRequest, event, effects);
  }
}

function dispatchAfterLeaderTimeout(lockRequest: LockRequest, effects: StepEffects): boolean {
  switch (lockRequest.role) {
    case 'waiting.leaderless':
      return waitingLeaderlessAfterLeaderTimeout(lockRequest, effects);
    default:
      return false;
  }
}
