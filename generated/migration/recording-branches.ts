// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const recordingBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'recording',
    on: 'OutcomeRecorded',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The migration is over.',
    citation: '',
  },
  {
    state: 'recording',
    on: 'StepFailed',
    guard: null,
    target: 'failed',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'If the directory still lists the migration, the next attempt comes to the same outcome.',
    citation: '',
  },
];
