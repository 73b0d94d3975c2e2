// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import { applicantFreeGatheringAlways, applicantFreeListeningAlways } from './applicant.ts';
import type { Admission, Settling, StepEffects } from './role.ts';

/** Takes the first enabled eventless transition of the active state, if there is one. */
export function settleOnce(admission: Admission, effects: StepEffects): Settling {
  switch (admission.role) {
    case 'applicant.free.listening':
      return applicantFreeListeningAlways(admission, effects);
    case 'applicant.free.gathering':
      return applicantFreeGatheringAlways(admission, effects);
    default:
      return 'at rest';
  }
}
