/** Charts with endless loops of eventless transitions. */

import { ignoresBoth, type RefusedChart } from './refused-charts.ts';

const fix = 'Add a guard that becomes false to one of them, or move one of them under `on`.';

export const circles: readonly RefusedChart[] = [
  {
    title: 'a circle of eventless transitions without a guard',
    chart: `initial: 'start',
      ${ignoresBoth}
      states: {
        start: { always: 'b' },
        a: { always: 'b' }, // here
        b: { always: 'a' },
      },`,
    problem: 'The eventless transitions a → b → a loop forever: no guard can stop them.',
    fix,
  },
  {
    title: 'a circle of eventless transitions whose guards leave no case out',
    chart: `initial: 'a',
      ${ignoresBoth}
      states: {
        a: {
          always: [
            { guard: 'isOpen', target: 'b' },
            { guard: not('isOpen'), target: 'c' }, // here
          ],
        },
        b: { always: 'a' },
        c: { always: 'a' },
      },`,
    guards: ['isOpen'],
    problem: 'The eventless transitions a → c → a loop forever: no guard can stop them.',
    fix,
  },
  {
    title: 'an eventless transition of a state to itself',
    chart: `initial: 'a',
      ${ignoresBoth}
      states: {
        a: { always: { target: 'a', reenter: true } }, // here
      },`,
    problem: 'The eventless transitions a → a loop forever: no guard can stop them.',
    fix,
  },
];

/** The same states with a guard that ends the loop. */
export const circleWithEnd = `initial: 'a',
      ${ignoresBoth}
      states: {
        a: { always: 'b' },
        b: { always: { guard: 'isOpen', target: 'a' } },
      },`;
