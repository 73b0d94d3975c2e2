/** Mistakes in the specification of a switchboard and its lines. */

/** One error: the replaced texts, and the expected message. */
export interface RefusedChild {
  readonly title: string;
  readonly changes: readonly (readonly [path: string, text: string, mistake: string])[];
  /** In the file of the location, the line that holds this text once the error is made. */
  readonly at: readonly [path: string, text: string];
  readonly problem: string;
  readonly fix: string;
}

const line = 'spec/machines/line.machine.ts';
const lines = 'spec/lines.ts';
const state = 'spec/state.ts';
const effects = 'spec/effects.ts';
const events = 'spec/events.ts';
const switching = 'spec/rules/switching.ts';
const talking = 'spec/rules/talking.ts';
const fixForOpen = 'Call effects.lines.close(id) for every line in an exit action of that state.';
const closing = 'for (const id of [...state.lines.keys()]) effects.lines.close(id);';

export const refusedTypes: readonly RefusedChild[] = [
  {
    title: 'a child that does not say how it is called',
    changes: [[line, ", one: 'line' }", ' }']],
    at: [line, 'childOf'],
    problem: 'meta.childOf must have three names: parent, all and one.',
    fix: "Write the id of the parent machine and names for all children and for one, as in { parent: 'server', all: 'followers', one: 'follower' }.",
  },
  {
    title: 'a child whose parent is no machine',
    changes: [[line, "parent: 'switchboard'", "parent: 'exchange'"]],
    at: [line, 'childOf'],
    problem: "meta.childOf names the parent 'exchange', but there is no machine with this id.",
    fix: 'Use the id of another machine: switchboard.',
  },
  {
    title: 'a child of a child',
    changes: [[line, "parent: 'switchboard'", "parent: 'line'"]],
    at: [line, 'childOf'],
    problem: "The parent 'line' is itself a child of another machine.",
    fix: 'Make both machines children of the same parent: a child cannot have children.',
  },
  {
    title: 'a parent whose children any rule could change',
    changes: [[state, 'lines: Children<Line, LineRole>', 'lines: Map<string, Line & { role: LineRole }>']],
    at: [state, 'export interface SwitchboardState'],
    problem: "SwitchboardState has no field 'lines' of type Children.",
    fix: 'Add `lines: Children<Line, …Role>`, with Children from spec/children.ts.',
  },
  {
    title: 'roles that are not the states of the chart',
    changes: [[lines, "'talking.full' | 'dead'", "'talking.full' | 'gone'"]],
    at: [lines, 'export type LineRole'],
    problem:
      "The roles of 'lines' in SwitchboardState are not the states of line: 'dead' is missing, 'gone' is not a state.",
    fix: "Write the type of the role as 'idle' | 'ringing' | 'talking.free' | 'talking.full' | 'dead'.",
  },
  {
    title: 'a child without an id',
    changes: [[lines, 'readonly id: string;', 'readonly name: string;']],
    at: [lines, 'export interface Line {'],
    problem: 'Line has no field `id`.',
    fix: 'Add `readonly id`: it identifies the line to which a timer belongs.',
  },
  {
    title: 'a parent without a way to its children',
    changes: [[effects, 'readonly lines: ChildCommands<Line, LineEvent, LineTimer>;', '']],
    at: [effects, 'export interface SwitchboardEffects'],
    problem: 'SwitchboardEffects has no commands for lines.',
    fix: "Add `readonly lines: ChildCommands<Line, LineEvent, 'ring' | 'patience'>`, with ChildCommands from spec/children.ts.",
  },
  {
    title: 'a child that could give orders to other children',
    changes: [
      [effects, 'note(text: string): void;', 'readonly lines: ChildCommands<Line, LineEvent, LineTimer>;'],
    ],
    at: [effects, 'export interface Effects'],
    problem: 'With Effects, a line could give commands to other lines.',
    fix: 'Move `lines` to SwitchboardEffects, which only the rules of switchboard get.',
  },
  {
    title: 'timeouts of a child that no event tells',
    changes: [[events, '  | LineTimeout;', ';']],
    at: [events, 'export type SwitchboardEvent'],
    problem: 'switchboard has no event for the timeouts of a line.',
    fix:
      "Add to SwitchboardEvent an interface LineTimeout { readonly type: 'LineTimeout'; " +
      "readonly id: Line['id']; readonly timer: 'ring' | 'patience' }.",
  },
  {
    title: 'a timeout that names other timers than those of the child',
    changes: [[events, 'readonly timer: LineTimer;', 'readonly timer: string;']],
    at: [events, 'export interface LineTimeout'],
    problem: 'LineTimeout does not match the timers of a line.',
    fix:
      "Declare it as { readonly type: 'LineTimeout'; readonly id: Line['id']; " +
      "readonly timer: 'ring' | 'patience' }.",
  },
];

export const refusedOrders: readonly RefusedChild[] = [
  {
    title: 'an entry that opens what its exit does not close',
    changes: [[switching, closing, '']],
    at: ['spec/machines/switchboard.machine.ts', "entry: 'openLines'"],
    problem: "The entry of 'staffed' opens lines, but its exit closes none.",
    fix: fixForOpen,
  },
  {
    title: 'a branch that opens what no exit closes',
    changes: [[switching, closing, '']],
    at: ['spec/machines/switchboard.machine.ts', "{ actions: 'addLine' }"],
    problem: "A branch of 'staffed' opens a line, but no state that is active afterwards closes it on exit.",
    fix: fixForOpen,
  },
  {
    title: 'children that are never opened',
    changes: [
      [switching, 'effects.lines.open(id, { rings: 0, words: [] })', 'effects.note(id)'],
      [switching, 'effects.lines.open(event.id, { rings: 3, words: [] })', 'effects.note(event.id)'],
    ],
    at: [line, 'childOf'],
    problem: 'No rule of switchboard opens a line.',
    fix: 'Call effects.lines.open(id, …) in a rule that the chart of switchboard uses.',
  },
  {
    title: 'an event that is never sent to a child',
    changes: [[switching, "effects.lines.tell(event.id, { type: 'Repeated' })", "effects.note('once more')"]],
    at: [lines, 'export interface Repeated'],
    problem: 'No rule of switchboard sends Repeated to a line.',
    fix:
      'Call effects.lines.tell(id, …) with it in a rule that the chart of switchboard uses, ' +
      'or delete the event.',
  },
  {
    title: 'timeouts that the parent keeps to itself',
    changes: [[switching, 'effects.lines.expire(event.id, event.timer)', 'effects.note(event.id)']],
    at: [line, 'childOf'],
    problem: 'No rule of switchboard passes timeouts on to a line.',
    fix: 'Call effects.lines.expire(event.id, event.timer) in a rule that the chart of switchboard uses.',
  },
];

const fixForParent = 'Declare it as DeepReadonly<SwitchboardState>, with DeepReadonly from spec/children.ts.';
const greet = 'export function greet(own: Line, _event: unknown, effects: Effects, parent: Parent)';

export const refusedChildRules: readonly RefusedChild[] = [
  {
    title: 'a rule that is given its parent to change',
    changes: [[talking, 'type Parent = DeepReadonly<SwitchboardState>', 'type Parent = SwitchboardState']],
    at: [talking, 'export function greet'],
    problem: "'greet' could change its parent: its fourth parameter, Parent, is not deeply read-only.",
    fix: fixForParent,
  },
  {
    title: 'a rule whose parent is readonly only on the surface',
    changes: [
      [talking, 'event: Spoken, parent: Parent', 'event: Spoken, parent: Readonly<SwitchboardState>'],
    ],
    at: [talking, 'export function wordIsLast'],
    problem:
      "'wordIsLast' could change its parent: its third parameter, Readonly<SwitchboardState>, is not deeply read-only.",
    fix: fixForParent,
  },
  {
    title: 'a rule of the parent where one of the child should be',
    changes: [
      [talking, 'export function isFull(own: Line)', 'export function isFull(own: SwitchboardState & Line)'],
    ],
    at: [talking, 'export function isFull'],
    problem: "'isFull' is a rule of a line, but its first parameter is SwitchboardState & Line.",
    fix: 'An action of a child takes (own, event, effects, parent), a guard takes (own, event, parent).',
  },
  {
    title: 'a rule of a child that orders what only its parent may',
    changes: [
      [
        talking,
        greet,
        greet.replace('effects: Effects', "effects: import('../effects.ts').SwitchboardEffects"),
      ],
    ],
    at: [talking, 'export function greet'],
    problem:
      "'greet' needs import('../effects.ts').SwitchboardEffects, but the rules of a line get only Effects.",
    fix: 'Move these effects to an action of the parent.',
  },
  {
    title: 'a guard of a child that could give orders',
    changes: [[talking, 'event: Spoken, parent: Parent', 'event: Spoken, parent: Parent, _effects: Effects']],
    at: [talking, 'export function wordIsLast'],
    problem: "'wordIsLast' is used as a guard, but declares 4 parameters.",
    fix: 'A guard takes only (own, event, parent). Move its effects into an action.',
  },
];

/** Mistakes that are refused in all charts, made in a child machine. */
export const refusedInEveryChart: readonly RefusedChild[] = [
  {
    title: 'an event that a state of a child neither handles nor ignores',
    changes: [[line, "HungUp: ignore('The line is not in use.'),", '']],
    at: [line, 'idle: {'],
    problem: "State 'idle' neither handles nor ignores HungUp. Also at spec/machines/line.machine.ts:44.",
    fix: "Add a branch for it under `on`, or `HungUp: ignore('why')`, here or in a parent state.",
  },
  {
    title: 'a state of a child that is never entered',
    changes: [[line, "target: 'full'", "target: 'free'"]],
    at: [line, 'full: {'],
    problem: "State 'talking.full' is never entered: no branch from a reachable state leads to it.",
    fix: 'Add a branch that leads to it, or delete it.',
  },
  {
    title: 'a wildcard in the chart of a child',
    changes: [
      [line, "HungUp: ignore('The line is not in use.'),", "HungUp: ignore('no'), '*': ignore('no'),"],
    ],
    at: [line, "'*'"],
    problem: "The wildcard '*' is not supported.",
    fix: 'List every event, so that a new one is never handled by accident.',
  },
  {
    title: 'eventless transitions of a child that never come to rest',
    changes: [
      [line, "always: { guard: 'rangTooOften', target: 'dead' }", "always: { target: 'idle' }"],
      [line, "always: { guard: 'rangEnough', target: 'ringing' }", "always: { target: 'ringing' }"],
    ],
    at: [line, "always: { target: 'ringing' }"],
    problem: 'The eventless transitions idle → ringing → idle loop forever: no guard can stop them.',
    fix: 'Add a guard that becomes false to one of them, or move one of them under `on`.',
  },
  {
    title: 'an action of a child that is used nowhere',
    changes: [[line, "actions: 'repeatFirst' }", '}']],
    at: [line, '...liftLine.actions({'],
    problem: "The action 'repeatFirst' is declared in setup(), but the chart does not use it.",
    fix: 'Use it in the chart, or delete its declaration.',
  },
];
