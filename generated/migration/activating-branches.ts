// Generated from spec/machines/migration.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const activatingBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'activating',
    on: 'TargetActivated',
    guard: null,
    target: 'cleaningUp',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The target serves the range.',
    citation: '',
  },
  {
    state: 'activating',
    on: 'StepFailed',
    guard: null,
    target: 'failed',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: "The target's epoch tells the next attempt whether the activation took effect.",
    citation: '',
  },
];
