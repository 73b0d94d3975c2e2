// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { QueueUnanswered, RequestQueued, RequestRefused } from '../../spec/locks.ts';
import { leaveQueue, recordQueued } from '../../spec/rules/locks.ts';
import * as first from './numbers.ts';
import type { LockRequest, StepEffects } from './role.ts';

/** The request would keep others from the lock. */
export function withdrawnOnRequestQueued(
  lockRequest: LockRequest,
  event: RequestQueued,
  effects: StepEffects,
): boolean {
  effects.took(first.withdrawnOnRequestQueued);
  recordQueued(lockRequest, event);
  leaveQueue(lockRequest, event, effects);
  lockRequest.role = 'ended';
  return false;
}

/** There is nothing to remove. */
export function withdrawnOnRequestRefused(
  lockRequest: LockRequest,
  _event: RequestRefused,
  effects: StepEffects,
): boolean {
  effects.took(first.withdrawnOnRequestRefused);
  lockRequest.role = 'ended';
  return false;
}

/** The request would keep others from the lock. */
export function withdrawnOnQueueUnanswered(
  lockRequest: LockRequest,
  event: QueueUnanswered,
  effects: StepEffects,
): boolean {
  effects.took(first.withdrawnOnQueueUnanswered);
  leaveQueue(lockRequest, event, effects);
  lockRequest.role = 'ended';
  return false;
}
