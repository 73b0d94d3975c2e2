// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const sealingBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'sealing',
    on: 'SourceSealed',
    guard: null,
    target: 'activating',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The rows can no longer change.',
    citation: '',
  },
  {
    state: 'sealing',
    on: 'SourceCancelled',
    guard: null,
    target: 'recording',
    reenter: false,
    actions: ['recordCancellation'],
    looksAgain: false,
    why: 'Another leader has cancelled the migration first.',
    citation: '',
  },
  {
    state: 'sealing',
    on: 'StepFailed',
    guard: null,
    target: 'failed',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The range may be sealed. The next attempt then copies it again, while clients wait.',
    citation: '',
  },
];
