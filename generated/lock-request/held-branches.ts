// Generated from spec/machines/lock-request.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const heldBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'held',
    on: 'JobEnded',
    guard: null,
    target: 'ended',
    reenter: false,
    actions: ['leaveQueue', 'settleAsDone'],
    looksAgain: false,
    why: 'Other processes have waited for this.',
    citation: '',
  },
  {
    state: 'held',
    on: 'RequestRenewed',
    guard: null,
    target: null,
    reenter: false,
    actions: ['recordRenewal'],
    looksAgain: false,
    why: 'The cluster keeps the request for longer.',
    citation: '',
  },
  {
    state: 'held',
    on: 'RequestExpired',
    guard: null,
    target: 'lost',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'Another process may have the lock.',
    citation: '',
  },
  {
    state: 'held',
    on: 'LockTimeEnded',
    guard: null,
    target: 'lost',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'Renewals are late, so another process may get the lock soon.',
    citation: '',
  },
];
