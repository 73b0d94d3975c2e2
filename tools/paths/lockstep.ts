/** Takes the same step in the chart and in the generated code, and reports where they differ. */

import type { AnyStateMachine, EventObject } from 'xstate';
import { delays } from '../../generated/delays.ts';
import { triggerOf } from '../lib/chart/branch-table.ts';
import { type EffectCall, recordEffectCalls } from '../lib/chart/effect-call.ts';
import { timerOf } from '../lib/chart/state-nodes.ts';
import { firstDifference, show } from './first-difference.ts';
import { isBooted, type Traced, type WalkEvent } from './traced-chart.ts';

/** The generated code of one machine. */
export interface Subject<State, Event, Effects> {
  start(state: State, effects: Effects): State & { readonly role: string };
  step(live: State & { readonly role: string }, event: Event, effects: Effects): void;
  /** Returns the commands for its children, if it has any. */
  connect?(live: State & { readonly role: string }, effects: Effects): object;
}

/** A command of a parent to a child, such as `followers.tell(id, event)`, as a step of its own. */
export interface ChildCommand {
  readonly type: 'ChildCommand';
  readonly children: string;
  readonly name: string;
  readonly given: readonly unknown[];
}

export function giveCommand(commands: object | undefined, { children, name, given }: ChildCommand): void {
  Reflect.get(commands ?? {}, children)[name](...given);
}

/** Describes a machine for the comparison. */
export interface StateKind<State, Image> {
  /** The state before the machine enters its first state. */
  boot(image: Image): State;
  /** A copy that shares nothing mutable. */
  copy(state: State): State;
}

/** One step of the chart. */
export interface Edge<Image> {
  readonly before: Traced;
  readonly event: WalkEvent<Image>;
  readonly after: Traced;
}

/** The state of the generated code, and its effects so far. `live` is null before the start. */
interface Run<State> {
  readonly live: (State & { readonly role: string }) | null;
  readonly trace: readonly EffectCall[];
}

export const notStarted: Run<object> = { live: null, trace: [] };

export class Lockstep<State extends object, Event, Effects extends object, Image> {
  readonly kind: StateKind<State, Image>;
  readonly #subject: Subject<State, Event, Effects>;
  #trace: EffectCall[] = [];
  /** Shared by all steps, so that a child which keeps the parent of an earlier step shows as a difference. */
  readonly #effects = recordEffectCalls<Effects>((effect) => this.#trace.push(effect));

  constructor(kind: StateKind<State, Image>, subject: Subject<State, Event, Effects>) {
    this.kind = kind;
    this.#subject = subject;
  }

  /** Runs the generated code from the chart's state before the edge. Returns the difference, or null. */
  compareEdge(edge: Edge<Image>): string | null {
    return this.compareStep(this.#liveIn(edge.before), edge).difference;
  }

  #liveIn({ at, role }: Traced): Run<State>['live'] {
    return at === null ? null : Object.assign(this.kind.copy(at.context as State), { role });
  }

  /** `live` is the state of the generated code before the step. */
  compareStep(live: Run<State>['live'], edge: Edge<Image>) {
    try {
      const run = this.take(live, edge.event);
      const found = differenceFrom(edge.after, run);
      return { live: run.live, difference: found === null ? null : describe(edge, found) };
    } catch (error) {
      return { live, difference: describe(edge, `generated code throws ${String(error)}`) };
    }
  }

  /** Gives the event to the generated code, which changes `live`. */
  take(live: Run<State>['live'], event: WalkEvent<Image>): Run<State> {
    const trace: EffectCall[] = [];
    const effects = this.#effects;
    this.#trace = trace;
    if (isBooted(event)) return { live: this.#subject.start(this.kind.boot(event.image), effects), trace };
    if (live === null) return { live, trace };
    if (event.type === 'ChildCommand')
      giveCommand(this.#subject.connect?.(live, effects), event as ChildCommand);
    else this.#subject.step(live, eventForCode<Event>(event), effects);
    return { live, trace };
  }
}

/** XState has a separate event type for each timer. Generated code has a single `Timeout` event. */
export function eventForCode<Event>(event: EventObject): Event {
  const timer = timerOf(event.type);
  return (timer === undefined ? event : { type: 'Timeout', timer }) as Event;
}

/** Compares the lengths of a chart's timers with the generated ones. Returns a difference, or null. */
export function delayDifference({ id, implementations }: AnyStateMachine, generated: object = delays) {
  return firstDifference({ ...implementations.delays }, Reflect.get(generated, id), `delays.${id}`);
}

/** Compares role, state and effects after a step. Returns the first difference, or null. */
export function differenceFrom<State>(after: Traced, { live, trace }: Run<State>): string | null {
  if (live === null || after.at === null)
    return live === after.at ? null : 'only one of the two has been booted';
  if (live.role !== after.role) return `role: ${after.role} in the chart, ${live.role} in generated code`;
  return stateDifference(after.at.context, live) ?? traceDifference(after.trace, trace);
}

/**
 * Compares the chart's context with the state of the generated code, which has `role` as an extra field.
 * Removing that field needs a copy, so it is done only to describe a mismatch.
 */
function stateDifference(chart: Readonly<Record<string, unknown>>, live: object): string | null {
  // Reading all values at once is faster than looking up each. Both sides keep the order of their fields.
  const [names, liveNames] = [Object.keys(chart), Object.keys(live)];
  const liveValues = Object.values(live);
  const isSame = (value: unknown, at: number) =>
    names[at] === liveNames[at] && firstDifference(value, liveValues[at]) === null;
  if (liveNames.length === names.length + 1 && Object.values(chart).every(isSame)) return null;
  const { role: _, ...state } = live as Readonly<Record<string, unknown>>;
  return firstDifference(chart, state, 'state');
}

/** Compares transitions, effects and timer calls as one sequence, because their relative order matters. */
function traceDifference(chart: readonly EffectCall[], generated: readonly EffectCall[]): string | null {
  const length = Math.max(chart.length, generated.length);
  for (let position = 0; position < length; position += 1) {
    const one = chart[position];
    const other = generated[position];
    if (one !== undefined && other !== undefined && firstDifference(one, other) === null) continue;
    const location = `effect ${position + 1}`;
    return `${location}: ${showCall(one)} in the chart, ${showCall(other)} in generated code`;
  }
  return null;
}

function showCall(effect: EffectCall | undefined): string {
  return effect === undefined ? 'nothing' : `${effect.type}(${effect.given.map(show).join(', ')})`;
}

function describe<Image>({ before, event, after }: Edge<Image>, found: string): string {
  return [
    `${before.role === '' ? 'before boot' : before.role} × ${triggerOf(event.type)}: ${found}`,
    `  event     ${show(event)}`,
    `  state     ${show(before.at?.context ?? null)}`,
    `  chart     to ${after.role} by ${after.trace.map(showCall).join(', ')}`,
  ].join('\n');
}
