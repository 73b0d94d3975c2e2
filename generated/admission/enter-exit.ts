// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import {
  showForcing,
  showFounding,
  showJoining,
  showMember,
  showProbing,
  showWaiting,
} from '../../spec/rules/admission.ts';
import type { Admission, StepEffects } from './role.ts';

/** Asks each peer for its card once, and takes part in no election. */
export function enterApplicantFreeProbing(admission: Admission, _effects: StepEffects): void {
  showProbing(admission);
}

/** Any majority of the founders elects a leader, which draws the id. */
export function enterApplicantFreeFounding(admission: Admission, _effects: StepEffects): void {
  showFounding(admission);
}

/** Waits for a leader to send it the configuration. */
export function enterApplicantFreeJoining(admission: Admission, _effects: StepEffects): void {
  showJoining(admission);
}

/** Has met a server with data, and never helps to found a cluster. */
export function enterApplicantWaiting(admission: Admission, _effects: StepEffects): void {
  showWaiting(admission);
}

/** Follows and votes for servers of its own history only. */
export function enterMember(admission: Admission, _effects: StepEffects): void {
  showMember(admission);
}

/** Asks each member for its card once, to find out whether the cluster has really lost its majority. */
export function enterForcing(admission: Admission, _effects: StepEffects): void {
  showForcing(admission);
}
