/** Features of XState that the generator refuses, and errors in the use of others. */

import type { PlantedError } from './single-errors.ts';

const chart = 'machines/switchboard.machine.ts';
const line = 'machines/line.machine.ts';
const ended = "ShiftEnded: { target: 'deserted' },";
const deserted = "deserted: { on: { ShiftBegun: { target: 'staffed' } } },";
const always = "always: { guard: 'lineIsDead', actions: 'closeDeadLine' },";
const patience = "after: { patience: { target: 'idle' } },";
const importAll = [
  chart,
  "import { setup } from 'xstate';",
  "import * as xstate from 'xstate';\nconst { setup } = xstate;",
] as const;

/** `planted` replaces a transition of the switchboard. */
function inTransition(title: string, planted: string, says: string): PlantedError {
  return { title, change: [chart, ended, planted], also: importAll, at: [chart, planted], says };
}

/** `planted` replaces a state that has one transition. */
function inState(title: string, planted: string, says: string): PlantedError {
  return { title, change: [chart, deserted, planted], at: [chart, planted], says };
}

const paths: readonly PlantedError[] = [
  inState(
    'a parallel state',
    "deserted: { type: 'parallel', states: { a: {}, b: {} }, on: { ShiftBegun: 'staffed' } },",
    'A parallel state',
  ),
  inState(
    'a history state',
    "deserted: { on: { ShiftBegun: 'staffed' } }, before: { type: 'history' },",
    'A history state',
  ),
  inState(
    'onDone as the only way out',
    "deserted: { initial: 'a', states: { a: { on: { ShiftBegun: 'b' } }, b: { type: 'final' } }, onDone: 'staffed' },",
    "'onDone' is not supported",
  ),
  inState(
    'invoke as the only way out',
    "deserted: { invoke: { src: 'work', onDone: 'staffed' } },",
    "'invoke' is not supported",
  ),
  inState('a wildcard', "deserted: { on: { '*': 'staffed' } },", 'List every event'),
];

const actions: readonly PlantedError[] = [
  inTransition(
    'an inline assign',
    'ShiftEnded: { actions: xstate.assign({ log: [] }) },',
    'Change the state in a rule',
  ),
  inTransition(
    'an inline raise',
    "ShiftEnded: { actions: xstate.raise({ type: 'ShiftBegun' }) },",
    'declare raise(({ event }) => event)',
  ),
  inTransition(
    'an inline emit',
    "ShiftEnded: { actions: xstate.emit({ type: 'note', given: [] }) },",
    'Request an effect',
  ),
  inTransition(
    'enqueueActions',
    'ShiftEnded: { actions: xstate.enqueueActions(() => {}) },',
    'List the names of rules',
  ),
  inTransition('a function as an action', 'ShiftEnded: { actions: closeLines },', "in quotes: 'closeLines'"),
  inTransition(
    'an action with a type only',
    "ShiftEnded: { actions: { type: 'closeLines' } },",
    "Write only its name: 'closeLines'",
  ),
  inTransition('a number as an action', 'ShiftEnded: { actions: 3 },', 'The value 3 is not an action'),
  inTransition('an action without a name', "ShiftEnded: { actions: '' },", "The action '' is not declared"),
  {
    title: 'a raised event in an entry',
    change: [
      line,
      "entry: 'greet',\n  exit: 'forgetWords',",
      "entry: 'reprocessEvent',\n  exit: 'forgetWords',",
    ],
    at: [line, "'reprocessEvent'"],
    says: 'there is no event here',
  },
];

const guarded = (guard: string) => `ShiftEnded: [{ guard: ${guard}, target: 'deserted' }, ignore('x')],`;
const guards: readonly PlantedError[] = [
  inTransition('a guard with an exclamation mark', guarded("'!lineIsDead'"), "Write not('lineIsDead')"),
  inTransition('two guards with an operator', guarded("'lineIsDead' && 'lineIsDead'"), 'Write and([…])'),
  inTransition(
    'and() without a list',
    guarded("xstate.and('lineIsDead', 'lineIsKnown')"),
    "Write and(['…', '…'])",
  ),
  inTransition('a guard that is undefined', guarded('undefined'), 'The value undefined is not a guard'),
  inTransition(
    'a guard of version 4',
    "ShiftEnded: [{ cond: 'lineIsDead', target: 'deserted' }, ignore('x')],",
    "Did you mean 'guard'?",
  ),
  {
    title: 'a guard that setup() does not list',
    change: [chart, 'liftGuards({ lineIsKnown, lineIsDead })', 'liftGuards({ lineIsKnown })'],
    at: [chart, "'lineIsDead'"],
    says: 'Declare it in setup({ guards }). spec/rules/switching.ts',
  },
];

const targets: readonly PlantedError[] = [
  inTransition(
    'a target with a slash',
    "ShiftEnded: { target: '../deserted' },",
    'is not the path of a state',
  ),
  inTransition(
    'a target that begins with the id of the machine',
    "ShiftEnded: { target: 'switchboard.deserted' },",
    "Write '#switchboard'",
  ),
  {
    title: 'a target of the root without a dot',
    change: [chart, "ShiftBegun: ignore('A shift is in progress.')", "ShiftBegun: { target: 'staffed' }"],
    at: [chart, "ShiftBegun: { target: 'staffed' },\n    ShiftEnded"],
    says: "Write '.staffed'",
  },
  inTransition(
    'a target inside a state that has none',
    "ShiftEnded: { target: 'deserted.back' },",
    'has no substates',
  ),
  inTransition('an unknown id', "ShiftEnded: { target: '#nowhere' },", "No state has the id '#nowhere'"),
  inTransition(
    'a target inside a state without states',
    "ShiftEnded: { target: '.nowhere' },",
    'has no substates',
  ),
  inTransition(
    'an empty list of branches',
    'ShiftEnded: [],',
    'The list of branches for ShiftEnded is empty',
  ),
  inTransition('null as a transition', 'ShiftEnded: null,', "Write `ShiftEnded: ignore('why')`"),
];

const states: readonly PlantedError[] = [
  inState('null as a state', `${deserted} lunch: null,`, 'Write `lunch: {}`'),
  inState(
    'an unknown type of state',
    "deserted: { type: 'start', on: { ShiftBegun: 'staffed' } },",
    "'start' is not a state type",
  ),
  {
    title: 'a missing initial state',
    change: [line, "      initial: 'free',\n", ''],
    at: [line, 'states: {\n        free: {'],
    says: "Add `initial: 'free'`",
  },
  {
    title: 'a misspelt key for the initial state',
    change: [line, "initial: 'free'", "intial: 'free'"],
    at: [line, "intial: 'free'"],
    says: "Did you mean 'initial'?",
  },
  {
    title: 'two states with one id',
    change: [chart, "entry: 'openLines',", "id: 'switchboard', entry: 'openLines',"],
    at: [chart, "id: 'switchboard', entry"],
    says: "Two states have the id 'switchboard'",
  },
  {
    title: 'a transition of a final state',
    change: [line, "dead: { type: 'final' }", "dead: { type: 'final', on: { Called: 'idle' } }"],
    at: [line, "dead: { type: 'final', on: { Called: 'idle' } }"],
    says: "delete `type: 'final'`",
  },
  {
    title: 'a state inside a final state',
    change: [line, "dead: { type: 'final' }", "dead: { type: 'final', initial: 'a', states: { a: {} } }"],
    at: [line, "dead: { type: 'final', initial: 'a', states: { a: {} } }"],
    says: "the state 'dead.a'",
  },
  {
    title: 'an eventless action that never stops',
    change: [
      chart,
      always,
      `always: [{ guard: 'lineIsDead', actions: 'closeDeadLine' }, { actions: 'callAll' }],`,
    ],
    at: [chart, 'always: ['],
    says: 'loop forever',
  },
];

const setups: readonly PlantedError[] = [
  {
    title: 'a delay that is a function',
    change: [chart, 'delays: { shift: 8 }', 'delays: { shift: () => 8 }'],
    at: [chart, 'shift: () => 8'],
    says: 'a function instead of a positive number',
  },
  {
    title: 'a timer of a child that its type lacks',
    change: [line, patience, "after: { rest: { target: 'idle' }, patience: { target: 'idle' } },"],
    also: [line, 'delays: { ring: 1,', 'delays: { rest: 5, ring: 1,'],
    at: ['lines.ts', "export type LineTimer = 'ring' | 'patience';"],
    says: "'rest' is missing",
  },
  {
    title: 'a setup without the type of the events',
    change: [chart, '    events: {} as SwitchboardEvent,\n', ''],
    at: [chart, 'const switchboard = setup({'],
    says: 'events: {} as SwitchboardEvent',
  },
  {
    title: 'an actor',
    change: [chart, 'delays: { shift: 8 }', 'delays: { shift: 8 }, actors: { work: lineMachine }'],
    at: [chart, 'work: lineMachine'],
    says: "The actor 'work' is not supported",
  },
  {
    title: 'a relation that is no list of groups',
    change: [
      chart,
      "  initial: 'deserted',",
      "  meta: { exclusive: ['lineIsKnown', 'lineIsDead'] },\n  initial: 'deserted',",
    ],
    at: [chart, 'meta: { exclusive: ['],
    says: 'not a list of groups',
  },
  {
    title: 'an event that is not exported',
    change: ['events.ts', 'export interface RoundCall', 'interface RoundCall'],
    at: ['events.ts', 'interface RoundCall'],
    says: 'Write `export`',
  },
  {
    title: 'an event that the union lacks',
    change: ['lines.ts', ' | HungUp;', ';'],
    at: [line, 'HungUp: ignore('],
    says: "The event 'HungUp' is not in LineEvent",
  },
  {
    title: 'a machine with the id of another one',
    change: [chart, "id: 'switchboard'", "id: 'line'"],
    at: [chart, "id: 'line'"],
    says: "also has the id 'line'",
  },
];

export const ofXState = [...paths, ...actions, ...guards, ...targets, ...states, ...setups];
