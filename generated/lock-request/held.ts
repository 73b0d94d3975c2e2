// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { JobEnded, LockTimeEnded, RequestExpired, RequestRenewed } from '../../spec/locks.ts';
import { leaveQueue, recordRenewal, settleAsDone } from '../../spec/rules/locks.ts';
import { enterLost } from './enter-exit.ts';
import * as first from './numbers.ts';
import type { LockRequest, StepEffects } from './role.ts';

/** Other processes have waited for this. */
export function heldOnJobEnded(lockRequest: LockRequest, event: JobEnded, effects: StepEffects): boolean {
  effects.took(first.heldOnJobEnded);
  leaveQueue(lockRequest, event, effects);
  settleAsDone(lockRequest, event, effects);
  lockRequest.role = 'ended';
  return false;
}

/** The cluster keeps the request for longer. */
export function heldOnRequestRenewed(
  lockRequest: LockRequest,
  event: RequestRenewed,
  effects: StepEffects,
): boolean {
  effects.took(first.heldOnRequestRenewed);
  recordRenewal(lockRequest, event);
  return false;
}

/** Another process may have the lock. */
export function heldOnRequestExpired(
  lockRequest: LockRequest,
  _event: RequestExpired,
  effects: StepEffects,
): boolean {
  effects.took(first.heldOnRequestExpired);
  lockRequest.role = 'lost';
  enterLost(lockRequest, effects);
  return false;
}

/** Renewals are late, so another process may get the lock soon. */
export function heldOnLockTimeEnded(
  lockRequest: LockRequest,
  _event: LockTimeEnded,
  effects: StepEffects,
): boolean {
  effects.took(first.heldOnLockTimeEnded);
  lockRequest.role = 'lost';
  enterLost(lockRequest, effects);
  return false;
}
