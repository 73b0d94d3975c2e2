/** One random run. All randomness comes from its seed. */

import type { AnyStateMachine } from 'xstate';
import type { Action } from '../explore/actions.ts';
import { violates } from '../explore/judgement.ts';
import { historyAt, localsAt } from '../explore/packed-state.ts';
import { initialState } from '../explore/search.ts';
import type { SeededRandom } from '../explore/seeded-random.ts';
import { lengthsIn } from './clock.ts';
import { type RunStep, stepsOf } from './run-step.ts';
import type { System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';
import type { SystemEvent } from './system-event.ts';
import type { SystemViolation } from './system-judge.ts';
import type { SystemModel } from './system-knowledge.ts';

/** A scheduled event. A timer may be cancelled before it is due. */
type Planned =
  | { readonly kind: 'message'; readonly message: number }
  | { readonly kind: 'timer'; readonly id: string }
  | { readonly kind: 'outside' | 'crash' };

interface PlannedEvent {
  readonly atMs: number;
  readonly actor: number;
  readonly planned: Planned;
}

const defaultDelay: readonly [number, number] = [1, 100];

/** A run lasts this many times the longest timer or network delay. */
const runLengthFactor = 20;

/** `leadsTo` is checked only periodically, because each check follows whole fault-free runs. */
const stepsBetweenChecks = 10;

export class SimulatedRun {
  readonly steps: RunStep[] = [];
  readonly random: SeededRandom;
  violation: SystemViolation | null = null;
  readonly #given: System;
  readonly #knowledge: SystemModel;
  readonly #state: Int32Array;
  /** The scheduled events. Of those that are due at the same time, the one added first runs first. */
  readonly #planned = new Set<PlannedEvent>();
  /** For each actor, the real duration of one millisecond on its clock. */
  readonly #rates: readonly number[];
  /** The mean interval between external events at one actor. */
  readonly #paceMs: number;
  readonly #endMs: number;
  #duplicates: number;
  #nowMs = 0;

  constructor(given: System, knowledge: SystemModel, random: SeededRandom) {
    this.#given = given;
    this.#knowledge = knowledge;
    this.random = random;
    const { actors } = knowledge.space;
    const { state, violation } = initialState(knowledge);
    this.#state = state.slice(0, localsAt + actors.length);
    this.violation = violation;
    const drift = given.clocks?.drift ?? 0;
    this.#rates = actors.map(() => 1 + random.pick([-drift, 0, drift]));
    this.#duplicates = random.between(0, given.network?.duplicates ?? 0);
    const times = [this.#delayMs[1], ...Object.values(given.actors).flatMap(timesOf)];
    // Vary the rate, so that external events are rare in some runs and interrupt everything in others.
    this.#paceMs = random.pick(times) * random.pick([0.3, 1, 3]);
    this.#endMs = Math.max(...times) * runLengthFactor;
    for (const start of knowledge.actions.starts()) this.#follow(start);
    for (const actor of actors.keys())
      this.#plan(actor, random.fraction() * this.#paceMs, { kind: 'outside' });
    for (let crash = random.between(0, given.crashes ?? 0); crash > 0; crash -= 1)
      this.#plan(random.below(actors.length), random.fraction() * this.#endMs, { kind: 'crash' });
  }

  /** Runs until a violation, the time limit or the step limit. */
  continue(maxSteps: number): void {
    let checked = 0;
    while (this.violation === null && this.steps.length < maxSteps) {
      const next = this.#next();
      if (next === null || this.steps.length >= checked + stepsBetweenChecks) {
        checked = this.steps.length;
        this.violation = this.#knowledge.liveness?.violationIn(...this.#withMessages()) ?? null;
      }
      if (next === null || this.violation !== null) return;
      this.#planned.delete(next);
      this.#nowMs = next.atMs;
      this.#execute(next);
    }
  }

  get #delayMs(): readonly [number, number] {
    return this.#given.network?.delayMs ?? defaultDelay;
  }

  #next(): PlannedEvent | null {
    let next: PlannedEvent | null = null;
    for (const one of this.#planned) if (next === null || one.atMs < next.atMs) next = one;
    return next === null || next.atMs > this.#endMs ? null : next;
  }

  #plan(actor: number, delayMs: number, planned: Planned): void {
    this.#planned.add({ atMs: this.#nowMs + delayMs, actor, planned });
  }

  #execute({ actor, planned }: PlannedEvent): void {
    const { actions } = this.#knowledge;
    const local = this.#state[localsAt + actor] as number;
    if (planned.kind === 'outside') this.#plan(actor, this.random.fraction() * 2 * this.#paceMs, planned);
    if (planned.kind === 'message') {
      this.#take(actions.ofMessage(local, planned.message, 0));
      return;
    }
    const events = this.#eventsIn(local);
    const possible = events.filter(
      ({ event }) =>
        event.kind === planned.kind && (!('id' in planned) || ('id' in event && event.id === planned.id)),
    );
    if (possible.length > 0) this.#take(actions.ofEvent(local, this.random.pick(possible).number, 0));
  }

  /** The enabled events, with their interned ids. */
  #eventsIn(local: number): readonly { readonly event: SystemEvent; readonly number: number }[] {
    const { space, behaviour, actions } = this.#knowledge;
    const numbers = actions.enabledEventsOf(local);
    return behaviour
      .eventsIn(space.locals.valueOf(local))
      .map(({ event }, index) => ({ event, number: (numbers[index] as { readonly event: number }).event }));
  }

  #take(action: Action<SystemStep>): void {
    const { judgement, space } = this.#knowledge;
    const history = judgement.historyAfter(action, this.#state);
    for (const step of stepsOf(space, action))
      if (action.changes || step.event.kind === 'message')
        this.steps.push({ ...step, timeMs: Math.round(this.#nowMs) });
    if (history === violates) {
      this.violation = judgement.violation;
      return;
    }
    this.#state[historyAt] = history;
    this.#state[localsAt + action.actor] = action.after;
    this.#follow(action);
  }

  /** Schedules the deliveries and timers that result from an action. */
  #follow({ actor, after, sent, steps }: Action<SystemStep>): void {
    const { space, behaviour } = this.#knowledge;
    const { started } = steps[0] as SystemStep;
    const { timers, actor: name } = space.locals.valueOf(after);
    for (const one of this.#planned) {
      if (one.actor !== actor || one.planned.kind !== 'timer') continue;
      const { id } = one.planned;
      if (started.includes(id) || timers.every((timer) => timer.id !== id)) this.#planned.delete(one);
    }
    for (const timer of timers.filter(({ id }) => started.includes(id))) {
      const lengthMs = behaviour.runnerOf(name).lengthOf(timer) * (this.#rates[actor] as number);
      this.#plan(actor, lengthMs, { kind: 'timer', id: timer.id });
    }
    for (const message of sent) this.#send(message);
  }

  #send(message: number): void {
    const { loss = 0 } = this.#given.network ?? {};
    const receiver = this.#knowledge.space.receiverOf(message);
    const [least, most] = this.#delayMs;
    const delay = () => least + this.random.fraction() * (most - least);
    if (!this.random.chance(loss)) this.#plan(receiver, delay(), { kind: 'message', message });
    if (this.#duplicates === 0 || !this.random.chance(0.1)) return;
    this.#duplicates -= 1;
    this.#plan(receiver, delay(), { kind: 'message', message });
  }

  #withMessages(): readonly [Int32Array, number] {
    const messages = [...this.#planned].flatMap(({ planned }) =>
      planned.kind === 'message' ? [planned.message] : [],
    );
    const state = Int32Array.from([...this.#state, ...messages]);
    return [state, state.length];
  }
}

/** The timer durations that are constants. */
const timesOf = (machine: AnyStateMachine) =>
  lengthsIn(machine).flatMap(({ length }) => (typeof length === 'number' && length > 0 ? [length] : []));
