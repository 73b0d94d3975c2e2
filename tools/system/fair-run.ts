/**
 * Checks `leadsTo` by following two fault-free runs from each explored state. In one, the messages in flight
 * are delivered in order; in the other, they are lost. Timers fire in deadline order. There are no external
 * events, but pending promises resolve.
 */

import { Fingerprint } from '../../runtime/raft/fingerprint.ts';
import { type Action, Actions } from '../explore/actions.ts';
import { localsAt, maxStateLength } from '../explore/packed-state.ts';
import type { Liveness } from '../explore/successors.ts';
import { noParent, VisitedStates } from '../explore/visited-states.ts';
import type { ActorState } from './actor-state.ts';
import type { Clock } from './clock.ts';
import { evaluate } from './conditions.ts';
import type { OutsideEvents } from './outside-events.ts';
import { stepsOf } from './run-step.ts';
import { StateView } from './state-view.ts';
import type { System } from './system.ts';
import { SystemBehaviour, type SystemStep } from './system-behaviour.ts';
import type { Message, SystemEvent } from './system-event.ts';
import type { Ending, SystemViolation } from './system-judge.ts';
import { type SystemSpace, systemSpace } from './system-space.ts';
import { type TimesLeft, timesAfter } from './timer-times.ts';

/** A longer run is assumed to cycle or to grow without bound. */
const maxRunSteps = 3000;

export interface SearchedSystem {
  /** The state space of the main search. */
  readonly space: SystemSpace;
  readonly outside: OutsideEvents;
  readonly named: ReadonlySet<string>;
  readonly clock: Clock | null;
}

interface Running {
  readonly locals: number[];
  /** The messages in flight, in the order in which they will arrive. */
  readonly messages: number[];
  /** For each actor, the remaining time of each of its timers. */
  readonly left: TimesLeft[];
  readonly taken: Action<SystemStep>[];
  /** The messages that were in flight at the start, and were dropped. */
  readonly lost: readonly number[];
}

/** Uses a separate state space, because fair runs exceed the search's bounds and track time differently. */
export class FairRuns implements Liveness<SystemViolation> {
  readonly #given: System;
  readonly #searched: SystemSpace;
  readonly #view: StateView;
  readonly #space: SystemSpace;
  readonly #behaviour: SystemBehaviour;
  /** The unit in which the search counts time. */
  readonly #unitMs: number;
  readonly #actions: Actions<ActorState, Message, SystemEvent, SystemStep>;
  readonly #runView: StateView;
  /** Map the search's ids of local states and messages to ids in `#space`. */
  readonly #localNumbers: number[] = [];
  readonly #messageNumbers: number[] = [];
  /** For each property, the states whose fair run is known to reach its second condition. */
  readonly #good: VisitedStates[];
  readonly #fingerprint = new Fingerprint();
  readonly #packed = new Int32Array(maxStateLength);

  constructor(given: System, { space: searched, outside, named, clock }: SearchedSystem) {
    const space = systemSpace(given, outside, named);
    this.#given = given;
    this.#searched = searched;
    this.#unitMs = clock?.unitMs ?? 0;
    this.#view = new StateView(given, searched);
    this.#space = space;
    this.#behaviour = new SystemBehaviour(given, { space, outside, clock: null });
    this.#actions = new Actions(space, this.#behaviour);
    this.#runView = new StateView(given, space);
    this.#good = Object.values(given.leadsTo ?? {}).map(() => new VisitedStates());
  }

  /** The titles of the properties whose first condition held in some explored state. */
  readonly due = new Set<string>();

  violationIn(state: Int32Array, length: number): SystemViolation | null {
    const view = this.#view.show(state);
    const { permutations } = this.#searched;
    for (const [condition, [title, [from, to]]] of Object.entries(this.#given.leadsTo ?? {}).entries()) {
      for (let permutation = 0; permutation < permutations.length; permutation += 1) {
        view.read = 0;
        const now = view.exchanged(permutation);
        const holds = evaluate(title, () => from(now));
        if (holds) this.due.add(title);
        const isDue = holds && !evaluate(title, () => to(now));
        const ending = isDue ? this.#endingAfter(this.#runFrom(state, length, permutation), condition) : null;
        if (ending !== null) return { ...causeOf(ending, title), values: [], permutation, ending };
        if (!view.hasReadSymmetric) break;
      }
    }
    return null;
  }

  /** Tries both runs: first with the messages in flight delivered, then with all of them lost. */
  #endingAfter(run: Running, condition: number): Ending | null {
    const lost = run.messages.slice();
    const lossy = { locals: run.locals.slice(), left: run.left.slice(), messages: [], taken: [], lost };
    return this.#follow(run, condition) ?? (lost.length > 0 ? this.#follow(lossy, condition) : null);
  }

  /** Returns null if the run reaches the second condition. */
  #follow(run: Running, condition: number): Ending | null {
    const [title, [, to]] = Object.entries(this.#given.leadsTo ?? {})[condition] as [string, LeadsTo];
    const good = this.#good[condition] as VisitedStates;
    const first = good.size;
    for (let step = 0; step < maxRunSteps; step += 1) {
      // If an earlier run visited this state, it is known to reach the second condition. If this run visited
      // it, the run is a cycle.
      if (!good.add(this.#fingerprintOf(run), noParent))
        return this.#isIn(good, first) ? this.#ending('circle', run, condition) : null;
      for (const [actor, local] of run.locals.entries()) this.#runView.locals[actor] = local;
      if (evaluate(title, () => to(this.#runView.exchanged(0)))) return null;
      if (!this.#advance(run)) return this.#ending('rest', run, condition);
    }
    return this.#ending('endless', run, condition);
  }

  /** True if the current fingerprint belongs to a state numbered `first` or higher. */
  #isIn(visited: VisitedStates, first: number): boolean {
    for (let state = first; state < visited.size; state += 1)
      if (visited.isState(this.#fingerprint, state)) return true;
    return false;
  }

  /** Describes a failed run. Its states were added to `#good` optimistically, so that cache is cleared. */
  #ending(kind: Ending['kind'], { locals, taken, lost }: Running, condition: number): Ending {
    this.#good[condition] = new VisitedStates();
    const steps = taken.flatMap((action) => stepsOf(this.#space, action));
    const failed = taken.flatMap((action) => action.steps).find(({ error }) => error !== null);
    const failure = failed === undefined ? null : `${failed.after.actor} fails: ${failed.error}`;
    return {
      kind,
      failure,
      steps,
      lost: lost.map((message) => this.#space.messages.valueOf(message)),
      states: locals.map((local) => this.#space.locals.valueOf(local)),
    };
  }

  #runFrom(state: Int32Array, length: number, permutation: number): Running {
    const searched = this.#searched;
    const { indexes } = searched.permutations[permutation] as { indexes: Int32Array };
    const count = searched.actors.length;
    const locals: number[] = [];
    for (let actor = 0; actor < count; actor += 1) {
      const local = searched.locals.renamed(state[localsAt + actor] as number, permutation);
      locals[indexes[actor] as number] = local;
    }
    const messages = Array.from(state.subarray(localsAt + count, length), (message) =>
      this.#messageNumberOf(searched.messages.renamed(message, permutation)),
    );
    const left = locals.map((local) => {
      const { actor, timers } = searched.locals.valueOf(local);
      const runner = this.#behaviour.runnerOf(actor);
      return timers.map((timer) =>
        timer.left === null ? runner.lengthOf(timer) : timer.left * this.#unitMs,
      );
    });
    return { locals: locals.map((local) => this.#localNumberOf(local)), messages, left, taken: [], lost: [] };
  }

  #localNumberOf(searched: number): number {
    const known = this.#localNumbers[searched];
    if (known !== undefined) return known;
    const state = this.#searched.locals.valueOf(searched);
    const timers = state.timers.map((timer) => ({ ...timer, left: null }));
    const number = this.#space.locals.numberOf({ ...state, timers });
    this.#localNumbers[searched] = number;
    return number;
  }

  #messageNumberOf(searched: number): number {
    const known = this.#messageNumbers[searched];
    if (known !== undefined) return known;
    const number = this.#space.messages.numberOf(this.#searched.messages.valueOf(searched));
    this.#messageNumbers[searched] = number;
    return number;
  }

  #fingerprintOf({ locals, messages, left }: Running): Fingerprint {
    const packed = this.#packed;
    let at = 0;
    for (const local of locals) packed[at++] = local;
    for (const times of left) for (const time of times) packed[at++] = time;
    for (const message of messages) packed[at++] = message;
    return this.#fingerprint.take(packed, 0, at);
  }

  /** Takes the next step. Returns false if no event is enabled. */
  #advance(run: Running): boolean {
    const message = run.messages.shift();
    if (message !== undefined) {
      const receiver = this.#space.receiverOf(message);
      this.#take(run, receiver, this.#actions.ofMessage(run.locals[receiver] as number, message, 0));
      return true;
    }
    return this.#settlePromise(run) || this.#endTimer(run);
  }

  #settlePromise(run: Running): boolean {
    for (const [actor, local] of run.locals.entries()) {
      if (this.#space.locals.valueOf(local).pending.length === 0) continue;
      const events = this.#behaviour.eventsIn(this.#space.locals.valueOf(local));
      const index = events.findIndex(({ event }) => isSuccess(event));
      if (index < 0) continue;
      this.#takeEvent(run, actor, index);
      return true;
    }
    return false;
  }

  #endTimer(run: Running): boolean {
    const soonest = Math.min(...run.left.flat());
    if (soonest === Number.POSITIVE_INFINITY) return false;
    const actor = run.left.findIndex((times) => times.includes(soonest));
    const timer = (run.left[actor] as TimesLeft).indexOf(soonest);
    for (const [other, times] of run.left.entries()) run.left[other] = times.map((time) => time - soonest);
    this.#takeEvent(run, actor, timer);
    return true;
  }

  /** `index` refers to the actor's list of enabled events, in which timers come first. */
  #takeEvent(run: Running, actor: number, index: number): void {
    const local = run.locals[actor] as number;
    const { event } = this.#actions.enabledEventsOf(local)[index] as { readonly event: number };
    this.#take(run, actor, this.#actions.ofEvent(local, event, 0));
  }

  #take(run: Running, actor: number, action: Action<SystemStep>): void {
    const { before, after, sent, steps } = action;
    const { locals, actors } = this.#space;
    const { started } = steps[0] as SystemStep;
    const step = { before: locals.valueOf(before), after: locals.valueOf(after), started };
    const runner = this.#behaviour.runnerOf(actors[actor] as string);
    run.locals[actor] = after;
    run.left[actor] = timesAfter(step, run.left[actor] as TimesLeft, runner);
    run.messages.push(...sent);
    run.taken.push(action);
  }
}

/** If an actor throws during the run, that error is reported instead of the property. */
function causeOf({ failure }: Ending, title: string): Pick<SystemViolation, 'kind' | 'title'> {
  return failure === null ? { kind: 'leadsTo', title } : { kind: 'failure', title: failure };
}

type LeadsTo = NonNullable<System['leadsTo']>[string];

const isSuccess = (event: SystemEvent) =>
  event.kind === 'outside' && event.event.type.startsWith('xstate.done.actor.');
