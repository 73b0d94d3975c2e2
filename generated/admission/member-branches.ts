// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const memberBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'member',
    on: 'HistoryCommitted',
    guard: 'isUnnamed',
    target: null,
    reenter: false,
    actions: ['learnHistory'],
    looksAgain: false,
    why: 'An upgrade has given the cluster an id.',
    citation: '',
  },
  {
    state: 'member',
    on: 'HistoryCommitted',
    guard: null,
    target: null,
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The id is known. The log of a forced cluster begins with the former one.',
    citation: '',
  },
];
