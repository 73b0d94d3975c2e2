// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const cleaningUpBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'cleaningUp',
    on: 'RowsDeleted',
    guard: null,
    target: 'recording',
    reenter: false,
    actions: ['recordCompletion'],
    looksAgain: false,
    why: 'Nothing is left for a later leader to do.',
    citation: '',
  },
  {
    state: 'cleaningUp',
    on: 'StepFailed',
    guard: null,
    target: 'failed',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The next attempt finds the target active, and deletes the remaining rows.',
    citation: '',
  },
];
