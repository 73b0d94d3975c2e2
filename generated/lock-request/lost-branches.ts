// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const lostBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'lost',
    on: 'JobEnded',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: ['leaveQueue', 'settleAsLost'],
    looksAgain: false,
    why: 'The request may still be in the queue.',
    citation: '',
  },
];
