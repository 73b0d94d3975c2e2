// Generated from spec/machines/admission.machine.ts by tools/generate.
// Do not edit: change the source and run `npm run generate`.

import type { Branch } from '../branch.ts';

export const startingBranches: readonly Omit<Branch, 'number'>[] = [
  {
    state: 'starting',
    on: 'Started',
    guard: 'isMember',
    target: 'member',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'The id is on disk, so it is known before the log is replayed.',
    citation: '',
  },
  {
    state: 'starting',
    on: 'Started',
    guard: 'hasMetData',
    target: 'applicant.waiting',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'A restart must not let it found a cluster while the members are down.',
    citation: '',
  },
  {
    state: 'starting',
    on: 'Started',
    guard: 'isJoiner',
    target: 'applicant.free.joining',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'It has no plan to found.',
    citation: '',
  },
  {
    state: 'starting',
    on: 'Started',
    guard: 'isBlank',
    target: 'applicant',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'Two new servers could elect a leader before they reach the one with the data.',
    citation: '',
  },
  {
    state: 'starting',
    on: 'Started',
    guard: null,
    target: 'applicant.free.founding',
    reenter: false,
    actions: [],
    looksAgain: false,
    why: 'It has helped to found already.',
    citation: '',
  },
];
