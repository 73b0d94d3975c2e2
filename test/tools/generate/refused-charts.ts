/** Charts with unhandled cases or unknown names. */

/** An error that the generator must refuse. */
export interface RefusedChart {
  readonly title: string;
  /** The line that ends with '// here' is the refused one, unless `line` says otherwise. */
  readonly chart: string;
  readonly guards?: readonly string[];
  readonly actions?: readonly string[];
  readonly delays?: readonly string[];
  /** Of spec/machines/gate.machine.ts. */
  readonly line?: number;
  /** The line of spec/rules/gate.ts, if the rule is refused and not the chart. */
  readonly ruleLine?: number;
  readonly problem: string;
  readonly fix: string;
}

export const ignoresBoth = "on: { Opened: ignore('no'), Closed: ignore('no') },";

/** Line numbers in the machine file that all charts share. */
export const lineOfSetup = 8;
const lineOfMachine = 10;

const fixForUncoveredCase =
  "Add a branch for this case, or end the list with ignore('why'). If it cannot happen, declare that in " +
  'meta.exclusive, meta.atMostOne or meta.implies of the machine.';
const fixForName = 'Choose a name that begins with a lower-case letter and has only letters and digits.';
const fixForShadow = 'Move it before those branches, add a guard to them, or delete it.';
const never = 'can never be taken: other branches take precedence in every case.';

export const incompleteCharts: readonly RefusedChart[] = [
  {
    title: 'an event that a state neither handles nor ignores',
    chart: `initial: 'ajar',
      states: {
        ajar: { on: { Opened: ignore('It is.') } }, // here
      },`,
    problem: "State 'ajar' neither handles nor ignores Closed.",
    fix: "Add a branch for it under `on`, or `Closed: ignore('why')`, here or in a parent state.",
  },
  {
    title: 'a case that a list of branches leaves open',
    chart: `on: {
        Closed: ignore('no'),
        Opened: [
          { guard: and(['isOpen', 'isKnown']), description: 'a' }, // here
          { guard: not('isOpen'), description: 'b' },
        ],
      },`,
    guards: ['isOpen', 'isKnown'],
    problem: "Opened in state 'gate' has no branch for the case: isOpen, not isKnown.",
    fix: fixForUncoveredCase,
  },
  {
    title: 'a timer that runs out with a case left open',
    chart: `${ignoresBoth}
      after: { swing: { guard: 'isOpen', actions: 'open' } }, // here`,
    guards: ['isOpen'],
    actions: ['open'],
    delays: ['swing'],
    problem: "after swing in state 'gate' has no branch for the case: not isOpen.",
    fix: fixForUncoveredCase,
  },
  {
    title: 'a branch that stands behind wider ones',
    chart: `on: {
        Closed: ignore('no'),
        Opened: [
          { guard: 'isOpen', description: 'a' },
          { guard: and(['isOpen', 'isKnown']), description: 'b' }, // here
          ignore('c'),
        ],
      },`,
    guards: ['isOpen', 'isKnown'],
    problem: `A branch of Opened in state 'gate', with guard isOpen && isKnown, ${never}`,
    fix: fixForShadow,
  },
  {
    title: 'a branch that is left nothing by guards of which exactly one holds',
    chart: `meta: { exclusive: [['isOpen', 'isShut']] },
      on: {
        Closed: ignore('no'),
        Opened: [
          { guard: 'isOpen', description: 'a' },
          { guard: 'isShut', description: 'b' },
          ignore('c'), // here
        ],
      },`,
    guards: ['isOpen', 'isShut'],
    problem: `A branch of Opened in state 'gate', without a guard, ${never}`,
    fix: fixForShadow,
  },
  {
    title: 'a branch of a parent that its only child leaves nothing',
    chart: `initial: 'ajar',
      states: { ajar: { on: { Opened: ignore('It is.') } } },
      on: {
        Opened: ignore('no'), // here
        Closed: ignore('no'),
      },`,
    problem: `A branch of Opened in state 'gate', without a guard, ${never}`,
    fix: fixForShadow,
  },
  {
    title: 'a state that nothing leads to',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      states: {
        ajar: {},
        lost: {}, // here
      },`,
    problem: "State 'lost' is never entered: no branch from a reachable state leads to it.",
    fix: 'Add a branch that leads to it, or delete it.',
  },
  {
    title: 'a branch that does nothing and does not say why',
    chart: `on: {
        Opened: {}, // here
        Closed: ignore('no'),
      },`,
    problem: 'This branch does nothing and gives no reason.',
    fix: "Write ignore('why'), or give it an action or a target.",
  },
];

export const misnamedCharts: readonly RefusedChart[] = [
  {
    title: 'a guard that setup() does not declare',
    chart: `on: {
        Opened: [{ guard: 'isOpne', description: 'a' }, ignore('b')], // here
        Closed: ignore('no'),
      },`,
    problem: "The guard 'isOpne' is not declared.",
    fix: 'Declare it in setup({ guards }).',
  },
  {
    title: 'an action that setup() does not declare',
    chart: `on: {
        Opened: { actions: 'oepn' }, // here
        Closed: ignore('no'),
      },`,
    actions: ['open'],
    problem: "The action 'oepn' is not declared.",
    fix: "Did you mean 'open'? If not, declare it in setup({ actions }).",
  },
  {
    title: 'a delay that setup() does not declare',
    chart: `${ignoresBoth}
      after: { swing: { actions: 'open' } }, // here`,
    actions: ['open'],
    problem: "The delay 'swing' is not declared.",
    fix: 'Declare it in setup({ delays }).',
  },
  {
    title: 'a guard that setup() declares as an action',
    chart: `on: {
        Opened: [{ guard: 'isOpen', description: 'a' }, ignore('b')],
        Closed: ignore('no'),
      },`,
    actions: ['isOpen'],
    line: lineOfSetup,
    problem: "'isOpen' is a guard, but setup() declares it under actions.",
    fix: 'Move it to `guards`.',
  },
  {
    title: 'a guard that is used as an action',
    chart: `on: {
        Opened: { actions: 'isOpen' }, // here
        Closed: ignore('no'),
      },`,
    guards: ['isOpen'],
    problem: "'isOpen' is a guard, but is used as an action.",
    fix: 'Write it under `guard`, or use an action here.',
  },
  {
    title: 'an action that is used as a guard',
    chart: `on: {
        Opened: [{ guard: 'open', description: 'a' }, ignore('b')], // here
        Closed: ignore('no'),
      },`,
    actions: ['open'],
    problem: "'open' is an action, but is used as a guard.",
    fix: 'Use a rule that returns a boolean.',
  },
  {
    title: 'a list of guards that does not say how they are combined',
    chart: `on: {
        Opened: [{ guard: ['isOpen', 'isKnown'], description: 'a' }, ignore('b')], // here
        Closed: ignore('no'),
      },`,
    guards: ['isOpen', 'isKnown'],
    problem: 'A list of guards does not say how they are combined.',
    fix: 'Write and([…]) if all must hold, or or([…]) if one is enough.',
  },
  {
    title: 'a misspelt key of a branch',
    chart: `on: {
        Opened: { action: 'open' }, // here
        Closed: ignore('no'),
      },`,
    actions: ['open'],
    problem: "'action' has no meaning here.",
    fix: "Did you mean 'actions'?",
  },
  {
    title: 'a misspelt guard in a relation',
    chart: `on: { Opened: [{ guard: 'isOpen', description: 'a' }, ignore('b')], Closed: ignore('no') },
      meta: {
        atMostOne: [['isOpne', 'isOpen']], // here
      },`,
    guards: ['isOpen'],
    problem: "meta.atMostOne names 'isOpne', which is not a guard of this chart.",
    fix: "Did you mean 'isOpen'?",
  },
  {
    title: 'an action that is no rule',
    chart: `on: {
        Opened: { actions: 'invented' }, // here
        Closed: ignore('no'),
      },`,
    actions: ['invented: liftAction(open)'],
    problem: "The action 'invented' is not a rule: no file in spec/rules exports it.",
    fix: 'Export a function invented from a file in spec/rules, and list it in setup() under the same name.',
  },
  {
    title: 'a guard that is declared and not used',
    chart: ignoresBoth,
    guards: ['isOpen'],
    line: lineOfSetup,
    problem: "The guard 'isOpen' is declared in setup(), but the chart does not use it.",
    fix: 'Use it in the chart, or delete its declaration.',
  },
  {
    title: 'an action that is declared and not used',
    chart: ignoresBoth,
    actions: ['open'],
    line: lineOfSetup,
    problem: "The action 'open' is declared in setup(), but the chart does not use it.",
    fix: 'Use it in the chart, or delete its declaration.',
  },
  {
    title: 'a delay that is declared and not used',
    chart: ignoresBoth,
    delays: ['swing'],
    line: lineOfSetup,
    problem: "The delay 'swing' is declared in setup(), but the chart does not use it.",
    fix: 'Use it in the chart, or delete its declaration.',
  },
  {
    title: 'an exclusion about something that is no guard of the chart',
    chart: `${ignoresBoth}
      meta: {
        atMostOne: [['isOpne']], // here
      },`,
    problem: "meta.atMostOne names 'isOpne', which is not a guard of this chart.",
    fix: 'Correct the name, or delete it.',
  },
  {
    title: 'an event that is not in the alphabet',
    chart: `on: {
        Opened: ignore('no'),
        Closed: ignore('no'),
        Painted: ignore('no'), // here
      },`,
    problem: "The event 'Painted' is not in GateEvent.",
    fix: 'Add it to the union in spec/events.ts, or use one of: Opened, Closed.',
  },
  {
    title: 'a target that does not exist',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      states: {
        ajar: { always: 'nowhere' }, // here
      },`,
    problem: "There is no state 'nowhere' in 'gate'.",
    fix: "Use one of: ajar, or add the state to 'gate'.",
  },
  {
    title: 'a state with a dot in its name',
    chart: `initial: 'a.b',
      ${ignoresBoth}
      states: {
        'a.b': {}, // here
      },`,
    problem:
      "The state 'a.b' has a dot in its name: XState reads the dot as the separator between a state and its child.",
    fix: fixForName,
  },
  {
    title: 'a state whose name with a dot is computed',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      states: {
        ajar: { always: 'shut' },
        shut: Object.assign({ initial: 'inner', states: {
          ['a.b']: {}, inner: {}, // here
        } }),
      },`,
    line: 16,
    problem: "The state 'shut.a.b' cannot be part of the name of a function.",
    fix: fixForName,
  },
  {
    title: 'a state whose name is no identifier',
    chart: `initial: 'half-open',
      ${ignoresBoth}
      states: {
        'half-open': {}, // here
      },`,
    problem: "The state 'half-open' cannot be part of the name of a function.",
    fix: fixForName,
  },
  {
    title: 'a state that would be a prototype',
    chart: `initial: 'ajar',
      ${ignoresBoth}
      states: {
        ajar: {},
        __proto__: {}, // here
      },`,
    problem: "A state cannot be called '__proto__': in JavaScript this key sets the prototype of `states`.",
    fix: fixForName,
  },
  {
    title: 'a machine whose id cannot name a folder',
    chart: `${ignoresBoth} id: 'the gate',`,
    line: lineOfMachine,
    problem: "The id 'the gate' cannot be the name of a folder and of a variable.",
    fix: fixForName,
  },
];
