// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const cancellingBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'cancelling',
    on: 'SourceCancelled',
    guard: null,
    target: 'recording',
    reenter: false,
    actions: ['recordCancellation'],
    looksAgain: false,
    why: 'No leader can seal the range any more, so the directory may forget the migration.',
    citation: '',
  },
  {
    state: 'cancelling',
    on: 'SourceSealed',
    guard: null,
    target: 'preparing',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'Too late. The source cannot take the range back, because the target may be serving it.',
    citation: '',
  },
  {
    state: 'cancelling',
    on: 'StepFailed',
    guard: null,
    target: 'failed',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The next attempt sees the same request, and asks again.',
    citation: '',
  },
];
