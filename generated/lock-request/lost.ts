// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { JobEnded } from '../../spec/locks.ts';
import { leaveQueue, settleAsLost } from '../../spec/rules/locks.ts';
import * as first from './numbers.ts';
import type { LockRequest, StepEffects } from './role.ts';

/** The request may still be in the queue. */
export function lostOnJobEnded(lockRequest: LockRequest, event: JobEnded, effects: StepEffects): boolean {
  effects.took(first.lostOnJobEnded);
  leaveQueue(lockRequest, event, effects);
  settleAsLost(lockRequest, event, effects);
  lockRequest.role = 'ended';
  return false;
}
