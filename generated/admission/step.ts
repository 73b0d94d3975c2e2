// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { AdmissionEvent, AdmissionState } from '../../spec/admission.ts';
import { ChartDoesNotSettle } from '../chart-does-not-settle.ts';
import { dispatch } from './dispatch.ts';
import type { Admission, AdmissionRole, StepEffects, Timeout } from './role.ts';
import { settleOnce } from './settle.ts';

/**
 * Enters the initial state and takes all eventless transitions. From now on the machine changes the given
 * state in place.
 */
export function start(state: AdmissionState, effects: StepEffects): Admission {
  const role: AdmissionRole = 'starting';
  const admission = Object.assign(state, { role });
  settle(admission, effects);
  return admission;
}

/**
 * Processes one event completely: the enabled branch, the eventless transitions after it, and the same
 * event again if a branch raises it. A timer that no active state has started is ignored.
 */
export function step(admission: Admission, event: AdmissionEvent | Timeout, effects: StepEffects): void {
  dispatch(admission, event, effects);
  settle(admission, effects);
}

/** Takes eventless transitions, one after the other, until none is enabled. */
function settle(admission: Admission, effects: StepEffects): void {
  let round = 0;
  while (settleOnce(admission, effects) === 'changed') {
    round += 1;
    if (round > 1000) throw new ChartDoesNotSettle('admission', admission.role, 'always');
  }
}
