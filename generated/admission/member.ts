// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { HistoryCommitted } from '../../spec/admission.ts';
import { isUnnamed, learnHistory } from '../../spec/rules/admission.ts';
import * as first from './numbers.ts';
import type { Admission, StepEffects } from './role.ts';

export function memberOnHistoryCommitted(
  admission: Admission,
  event: HistoryCommitted,
  effects: StepEffects,
): boolean {
  // An upgrade has given the cluster an id.
  if (isUnnamed(admission)) {
    effects.took(first.memberOnHistoryCommitted);
    learnHistory(admission, event);
    return false;
  }
  // The id is known. The log of a forced cluster begins with the former one.
  effects.took(first.memberOnHistoryCommitted + 1);
  return false;
}
