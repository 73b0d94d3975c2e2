// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const joiningBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'joining',
    on: 'RequestQueued',
    guard: null,
    target: 'waiting',
    reenter: false,
    actions: ['recordQueued'],
    looksAgain: false,
    why: 'The cluster has added the request.',
    citation: '',
  },
  {
    state: 'joining',
    on: 'RequestRefused',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: ['settleAsRefused'],
    looksAgain: false,
    why: 'The request has failed, or the lock is taken and the application does not wait.',
    citation: '',
  },
  {
    state: 'joining',
    on: 'QueueUnanswered',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: ['leaveQueue', 'settleAsRefused'],
    looksAgain: false,
    why: 'The request has failed, and must not keep others from the lock.',
    citation: '',
  },
  {
    state: 'joining',
    on: 'RequestWithdrawn',
    guard: null,
    target: 'withdrawn',
    reenter: false,
    actions: ['settleAsWithdrawn'],
    looksAgain: false,
    why: 'The request may still be added, and must then be removed.',
    citation: '',
  },
];
