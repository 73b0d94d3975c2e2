// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { QueueUnanswered, RequestQueued, RequestRefused, RequestWithdrawn } from '../../spec/locks.ts';
import { leaveQueue, recordQueued, settleAsRefused, settleAsWithdrawn } from '../../spec/rules/locks.ts';
import * as first from './numbers.ts';
import type { LockRequest, StepEffects } from './role.ts';

/** The cluster has added the request. */
export function joiningOnRequestQueued(
  lockRequest: LockRequest,
  event: RequestQueued,
  effects: StepEffects,
): boolean {
  effects.took(first.joiningOnRequestQueued);
  recordQueued(lockRequest, event);
  lockRequest.role = 'waiting.connected';
  return false;
}

/** The request has failed, or the lock is taken and the application does not wait. */
export function joiningOnRequestRefused(
  lockRequest: LockRequest,
  event: RequestRefused,
  effects: StepEffects,
): boolean {
  effects.took(first.joiningOnRequestRefused);
  settleAsRefused(lockRequest, event, effects);
  lockRequest.role = 'ended';
  return false;
}

/** The request has failed, and must not keep others from the lock. */
export function joiningOnQueueUnanswered(
  lockRequest: LockRequest,
  event: QueueUnanswered,
  effects: StepEffects,
): boolean {
  effects.took(first.joiningOnQueueUnanswered);
  leaveQueue(lockRequest, event, effects);
  settleAsRefused(lockRequest, event, effects);
  lockRequest.role = 'ended';
  return false;
}

/** The request may still be added, and must then be removed. */
export function joiningOnRequestWithdrawn(
  lockRequest: LockRequest,
  event: RequestWithdrawn,
  effects: StepEffects,
): boolean {
  effects.took(first.joiningOnRequestWithdrawn);
  settleAsWithdrawn(lockRequest, event, effects);
  lockRequest.role = 'withdrawn';
  return false;
}
