// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { AdmissionEvent, AdmissionState } from '../../spec/admission.ts';
import { dispatch } from './dispatch.ts';
import type { Admission, AdmissionRole, StepEffects, Timeout } from './role.ts';

/**
 * Enters the initial state and takes all eventless transitions. From now on the machine changes the given
 * state in place.
 */
export function start(state: AdmissionState, _effects: StepEffects): Admission {
  const role: AdmissionRole = 'starting';
  const admission = Object.assign(state, { role });
  return admission;
}

/**
 * Processes one event completely: the enabled branch, the eventless transitions after it, and the same
 * event again if a branch raises it. A timer that no active state has started is ignored.
 */
export function step(admission: Admission, event: AdmissionEvent | Timeout, effects: StepEffects): void {
  dispatch(admission, event, effects);
}
