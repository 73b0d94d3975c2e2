/** Charts with a rule, a delay or a final state in a location where it is not allowed. */

import { ignoresBoth, lineOfSetup, type RefusedChart } from './refused-charts.ts';

export const misplacedRules: readonly RefusedChart[] = [
  {
    title: 'a rule under an event that it does not understand',
    chart: `on: {
        Opened: ignore('no'),
        Closed: { actions: 'greet' }, // here
      },`,
    actions: ['greet'],
    problem: "'greet' runs on Closed, but accepts only Opened.",
    fix: 'Add Closed to the type of its second parameter at spec/rules/gate.ts:8, or use another rule here.',
  },
  {
    title: 'an entry that looks at the event',
    chart: `${ignoresBoth}
      entry: 'shut', // here`,
    actions: ['shut'],
    problem: "'shut' reads the event, but on entry of 'gate' the type of the event is not known.",
    fix:
      'Declare its second parameter at spec/rules/gate.ts:9 as `_event: unknown`, ' +
      'or use the rule in a branch under `on`.',
  },
  {
    title: 'a timer whose rule looks at the event',
    chart: `${ignoresBoth}
      after: { swing: { actions: 'greet' } }, // here`,
    actions: ['greet'],
    delays: ['swing'],
    problem: "'greet' reads the event, but on after swing of 'gate' the type of the event is not known.",
    fix:
      'Declare its second parameter at spec/rules/gate.ts:8 as `_event: unknown`, ' +
      'or use the rule in a branch under `on`.',
  },
  {
    title: 'a guard that does not answer',
    chart: `on: {
        Opened: [{ guard: 'open', description: 'a' }, ignore('b')],
        Closed: ignore('no'),
      },`,
    guards: ['open'],
    ruleLine: 7,
    problem: "'open' is used as a guard, but does not return a boolean.",
    fix: 'Return a boolean, or use another guard in the chart.',
  },
  {
    title: 'a guard that could give orders',
    chart: `on: {
        Opened: [{ guard: 'mayGreet', description: 'a' }, ignore('b')],
        Closed: ignore('no'),
      },`,
    guards: ['mayGreet'],
    ruleLine: 10,
    problem: "'mayGreet' is used as a guard, but declares 3 parameters.",
    fix: 'A guard takes only (state, event). Move its effects into an action.',
  },
  {
    title: 'a guard that changes the state',
    chart: `on: {
        Opened: [{ guard: 'toggle', description: 'a' }, ignore('b')],
        Closed: ignore('no'),
      },`,
    guards: ['toggle'],
    ruleLine: 11,
    problem: "The guard 'toggle' changes the state, but a guard may only read it.",
    fix: 'Do this in an action.',
  },
  {
    title: 'an action whose result would be lost',
    chart: "on: { Opened: { actions: 'toggle' }, Closed: ignore('no') },",
    actions: ['toggle'],
    ruleLine: 11,
    problem: "'toggle' is used as an action, but returns a value, which would be lost.",
    fix: 'Return nothing. Write a result to the state, or request an effect.',
  },
  {
    title: 'an action without a parameter for the event',
    chart: "on: { Opened: { actions: 'swap' }, Closed: ignore('no') },",
    actions: ['swap'],
    ruleLine: 12,
    problem: "'swap' takes the effects as its second parameter, where it gets the event.",
    fix: 'Write `_event: unknown` before `effects: Effects`.',
  },
  {
    title: 'a raised event that is not the last action',
    chart: `on: {
        Opened: { actions: ['again', 'open'] }, // here
        Closed: ignore('no'),
      },`,
    actions: ['open', 'again: raise(({ event }) => event)'],
    problem: "'again' raises the current event again, but is not the last action.",
    fix: 'Put it last, and only once: the event is handled again after all other actions.',
  },
  {
    title: 'a timer after which an event is raised that was never there',
    chart: `${ignoresBoth}
      after: { swing: { actions: 'again' } }, // here`,
    actions: ['again: raise(({ event }) => event)'],
    delays: ['swing'],
    problem: "'again' raises the current event again, but there is no event here.",
    fix: 'Use it only under `on`. Here, run the other rule with `always`.',
  },
  {
    title: 'an action that raises another event',
    chart: "on: { Closed: ignore('no'), Opened: { actions: 'other' } },",
    actions: ["other: raise({ type: 'Closed' })"],
    line: lineOfSetup,
    problem: "The action 'other' raises an event other than the current one.",
    fix: 'Raise the current event with raise(({ event }) => event), or run the other rule with `always`.',
  },
  {
    title: 'one delay for a state and its parent',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      after: { swing: { actions: 'open' } },
      states: {
        ajar: {
          after: { swing: { actions: 'open' } }, // here
        },
      },`,
    actions: ['open'],
    delays: ['swing'],
    problem:
      "State 'ajar' starts the timer 'swing', which already runs: 'gate', which contains it, starts it, too.",
    fix:
      "Delete it here: the timer of 'gate' also expires while 'ajar' is active. If the reaction must differ here, " +
      "move the timer from 'gate' to each state inside. It then starts again with each of them.",
  },
  {
    title: 'a timer that enters the state of a longer one again',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      states: {
        ajar: {
          initial: 'still',
          after: { swing: { target: 'shut' } },
          states: {
            still: { after: { creak: { target: '#gate.ajar', reenter: true } } }, // here
          },
        },
        shut: {},
      },`,
    delays: ['swing: 5', 'creak: 2'],
    problem:
      "The timer 'swing' of 'ajar' can never expire: 'creak' is shorter, and restarts it by entering 'ajar' again.",
    fix: "Choose a target inside 'ajar', so that 'ajar' is not left.",
  },
  {
    title: 'two timers of one state, of which the shorter one restarts both',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      states: {
        ajar: {
          after: {
            swing: { target: 'shut' },
            creak: { target: 'ajar', reenter: true }, // here
          },
        },
        shut: {},
      },`,
    delays: ['swing: 5', 'creak: 2'],
    problem:
      "The timer 'swing' of 'ajar' can never expire: 'creak' is shorter, and restarts it by entering 'ajar' again.",
    fix: "Move 'creak' to a state inside 'ajar' that enters only itself again.",
  },
  {
    title: 'a final state inside another state, beside eventless transitions',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      always: { guard: 'isOpen', target: '.ajar.end' },
      states: {
        ajar: {
          initial: 'end',
          states: {
            end: { type: 'final' }, // here
          },
        },
      },`,
    guards: ['isOpen'],
    problem:
      "State 'ajar.end' is a final state inside another state. A chart with eventless transitions does not support that.",
    fix: "Delete `type: 'final'`: inside another state it has no effect of its own.",
  },
];
