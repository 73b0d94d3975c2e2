// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Started } from '../../spec/admission.ts';
import { hasMetData, isBlank, isJoiner, isMember } from '../../spec/rules/admission.ts';
import * as first from './numbers.ts';
import type { Admission, StepEffects } from './role.ts';

export function startingOnStarted(admission: Admission, _event: Started, effects: StepEffects): boolean {
  // The id is on disk, so it is known before the log is replayed.
  if (isMember(admission)) {
    effects.took(first.startingOnStarted);
    admission.role = 'member';
    return false;
  }
  // A restart must not let it found a cluster while the members are down.
  if (hasMetData(admission)) {
    effects.took(first.startingOnStarted + 1);
    admission.role = 'applicant.waiting';
    return false;
  }
  // It has no plan to found.
  if (isJoiner(admission)) {
    effects.took(first.startingOnStarted + 2);
    admission.role = 'applicant.free.joining';
    return false;
  }
  // Two new servers could elect a leader before they reach the one with the data.
  if (isBlank(admission)) {
    effects.took(first.startingOnStarted + 3);
    admission.role = 'applicant.free.probing';
    return false;
  }
  // It has helped to found already.
  effects.took(first.startingOnStarted + 4);
  admission.role = 'applicant.free.founding';
  return false;
}
