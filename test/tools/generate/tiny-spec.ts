/** A minimal specification, in which each test makes one error. */

const events = `export interface Opened { readonly type: 'Opened'; readonly by: string }
export interface Closed { readonly type: 'Closed' }
export type GateEvent = Opened | Closed;
`;

const rules = `import type { Effects } from '../effects.ts';
import type { Closed, Opened } from '../events.ts';
import type { GateState } from '../state.ts';
export function isOpen(state: GateState): boolean { return state.open; }
export function isShut(state: GateState): boolean { return !state.open; }
export function isKnown(_state: GateState, event: Opened): boolean { return event.by !== ''; }
export function open(state: GateState): void { state.open = true; }
export function greet(_state: GateState, event: Opened, effects: Effects): void { effects.note(event.by); }
export function shut(state: GateState, _event: Closed): void { state.open = false; }
export function mayGreet(state: GateState, _event: Opened, _effects: Effects): boolean { return state.open; }
export function toggle(state: GateState): boolean { state.open = !state.open; return state.open; }
export function swap(state: GateState, effects: Effects): void { state.open = true; effects.note(''); }
export function jam(state: number): void { void state; }
export function spin(state: GateState): void { void state; }
`;

/** The contents of setup(): names of rules, or complete properties. */
export interface TinySetup {
  readonly guards?: readonly string[];
  readonly actions?: readonly string[];
  readonly delays?: readonly string[];
}

/**
 * setup() ends on line 8 of spec/machines/gate.machine.ts; the machine begins on line 10, the chart on line
 * 12.
 */
export function tinySpec(chart: string, setup: TinySetup = {}): Readonly<Record<string, string>> {
  const lift = (names: readonly string[] = [], lifted: string) =>
    names.map((name) => (name.includes(':') ? name : `${name}: ${lifted.replace('_', name)}`)).join(', ');
  const guards = lift(setup.guards, 'liftGuard(_)');
  const actions = lift(setup.actions, 'liftAction(_)');
  const delays = lift(setup.delays, '1');
  return {
    'spec/effects.ts': 'export interface Effects { note(text: string): void }\n',
    'spec/events.ts': events,
    'spec/state.ts': 'export interface GateState { open: boolean }\n',
    'spec/rules/gate.ts': rules,
    'spec/machines/gate.machine.ts': `// @ts-nocheck: no types, so that a test says only what it is about.
import * as xstate from 'xstate'; import * as rules from '../rules/gate.ts';
const { and, assign, not, or, raise, sendTo, setup, spawnChild, stateIn } = xstate;
const liftGuard = (rule) => ({ context, event }) => rule(context, event);
const liftAction = (rule) => assign(({ context, event }) => (rule(context, event, { note() {} }), context));
const ignore = (description: string) => ({ description });
const { isOpen, isShut, isKnown, open, greet, shut, mayGreet, toggle, swap, jam, spin } = rules;
const gate = setup({ guards: { ${guards} }, actions: { ${actions} }, delays: { ${delays} },
  types: {} as { context: GateState; events: GateEvent } });
export const gateMachine = gate.createMachine({
  id: 'gate', context: { open: false },
${chart}
});
`,
  };
}
