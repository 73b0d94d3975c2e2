// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const withdrawnBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'withdrawn',
    on: 'RequestQueued',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: ['recordQueued', 'leaveQueue'],
    looksAgain: false,
    why: 'The request would keep others from the lock.',
    citation: '',
  },
  {
    state: 'withdrawn',
    on: 'RequestRefused',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'There is nothing to remove.',
    citation: '',
  },
  {
    state: 'withdrawn',
    on: 'QueueUnanswered',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: ['leaveQueue'],
    looksAgain: false,
    why: 'The request would keep others from the lock.',
    citation: '',
  },
];
