/** Numbers the states and inputs of actors, and runs each input only once in each state. */

import type { AnyTransitionDefinition } from 'xstate';
import type { InternedValues } from '../../../verification/explore/engine/interned-values.ts';
import { PairMap } from '../../../verification/explore/engine/pair-map.ts';
import { type ActorState, type Message, type SystemEvent, unstarted } from '../actor-state.ts';
import { exactForm } from '../exact-form.ts';
import { isSilent } from '../run-step.ts';
import type { Behaviour, SystemStep } from '../system-behaviour.ts';
import { SystemMistake } from '../system-mistake.ts';
import type { Symmetry } from './interchangeable-actors.ts';

/** An event and the actor to which it happens. A message in flight is the input that delivers it. */
export interface Input {
  readonly actor: string;
  readonly event: SystemEvent;
}

/** A step of one actor, in terms of the numbers of states and inputs. */
export interface Step {
  /** The index of the actor. */
  readonly actor: number;
  readonly input: number;
  readonly before: number;
  readonly after: number;
  /** The states in between. */
  readonly passed: readonly number[];
  /** In the order in which they were sent. */
  readonly sent: readonly number[];
  /** True if the step delivers a message that has no effect. */
  readonly isIgnored: boolean;
  readonly result: SystemStep;
}

export class Steps {
  readonly list: Step[] = [];
  /** The transitions with which actors would ignore messages that the search dropped instead. */
  readonly ignoring = new Set<AnyTransitionDefinition>();
  readonly locals: InternedValues<ActorState>;
  readonly inputs: InternedValues<Input>;
  readonly #behaviour: Behaviour;
  readonly #symmetry: Symmetry;
  readonly #numbers = new PairMap();
  readonly #trials = new PairMap();
  /** The steps that are known to commute with every permutation. */
  readonly #symmetric = new Set<Step>();
  readonly #enabled = new Map<number, readonly number[]>();
  readonly #actors: number[] = [];
  readonly #links: number[] = [];

  constructor(behaviour: Behaviour, symmetry: Symmetry) {
    this.#behaviour = behaviour;
    this.#symmetry = symmetry;
    this.locals = symmetry.table();
    this.inputs = symmetry.table();
  }

  /** The first step of each actor. */
  starts(): readonly Step[] {
    return this.#symmetry.actors.map((actor) =>
      this.of(this.locals.numberOf(unstarted(actor)), this.inputOf(actor, { kind: 'start' })),
    );
  }

  of(local: number, input: number): Step {
    const step = this.#cached(local, input);
    if (this.#symmetric.has(step)) return step;
    this.#symmetry.require((permutation) => this.#commutes(step, permutation));
    this.#symmetric.add(step);
    return step;
  }

  /** The inputs that may occur in this state, other than messages. */
  enabledIn(local: number): readonly number[] {
    const known = this.#enabled.get(local);
    if (known !== undefined) return known;
    const enabled = this.#inputsIn(local);
    // A server may get an external event that names one client, and none that names the other.
    this.#symmetry.require((permutation) => {
      const others = new Set(this.#inputsIn(this.locals.renamed(local, permutation)));
      const expected = new Set(enabled.map((input) => this.inputs.renamed(input, permutation)));
      return others.size === expected.size && [...expected].every((input) => others.has(input));
    });
    this.#enabled.set(local, enabled);
    return enabled;
  }

  /** The message may never arrive in this state, so the step is not added to `list`. */
  wouldIgnore(local: number, message: number): boolean {
    const known = this.#numbers.get(local, message);
    if (known >= 0) return (this.list[known] as Step).isIgnored;
    if (this.#trials.get(local, message) < 0)
      this.#trials.set(local, message, this.#try(local, message) ? 1 : 0);
    return this.#trials.get(local, message) === 1;
  }

  inputOf(actor: string, event: SystemEvent): number {
    return this.inputs.numberOf({ actor, event });
  }

  eventOf(input: number): SystemEvent {
    return this.inputs.valueOf(input).event;
  }

  /** The index of the actor to which the input happens. */
  actorOf(input: number): number {
    this.#actors[input] ??= this.#symmetry.actors.indexOf(this.inputs.valueOf(input).actor);
    return this.#actors[input];
  }

  /** The index of the actor that has sent the message. */
  senderOf(message: number): number {
    return this.#symmetry.actors.indexOf(this.messageOf(message).event.from);
  }

  /** Equal for messages with the same sender and receiver. */
  linkOf(message: number): number {
    this.#links[message] ??= this.senderOf(message) * this.#symmetry.actors.length + this.actorOf(message);
    return this.#links[message];
  }

  messageOf(message: number): Message {
    const { actor, event } = this.inputs.valueOf(message);
    return { to: actor, event: (event as SystemEvent & Pick<Message, 'event'>).event };
  }

  #try(local: number, message: number): boolean {
    const before = this.locals.valueOf(local);
    try {
      const result = this.#behaviour.step(before, this.eventOf(message));
      if (!isSilent(result) || exactForm(result.after) !== exactForm(before)) return false;
      for (const transition of result.taken) this.ignoring.add(transition);
      return true;
    } catch (cause) {
      if (cause instanceof SystemMistake) return false;
      throw cause;
    }
  }

  #inputsIn(local: number): readonly number[] {
    const state = this.locals.valueOf(local);
    return this.#behaviour.eventsIn(state).map((event) => this.inputOf(state.actor, event));
  }

  #cached(local: number, input: number): Step {
    const known = this.#numbers.get(local, input);
    if (known >= 0) return this.list[known] as Step;
    const result = this.#behaviour.step(this.locals.valueOf(local), this.eventOf(input));
    const after = this.locals.numberOf(result.after);
    const step = {
      actor: this.actorOf(input),
      input,
      before: local,
      after,
      passed: (result.passed ?? []).map((state) => this.locals.numberOf(state)),
      sent: result.sent.map(({ to, event }) => this.inputOf(to, { kind: 'message', event })),
      isIgnored: after === local && isSilent(result),
      result,
    };
    this.#numbers.set(local, input, this.list.length);
    this.list.push(step);
    return step;
  }

  /** True if renaming the actors before the step has the same result as renaming them after it. */
  #commutes(step: Step, permutation: number): boolean {
    const { locals, inputs } = this;
    // Only the order on each link matters, so a broadcast in a fixed order is symmetric.
    const formOf = (states: readonly number[], sent: readonly number[], { error, started }: SystemStep) =>
      exactForm([states, [...sent].sort((a, b) => this.linkOf(a) - this.linkOf(b)), error === null, started]);
    try {
      const before = locals.renamed(step.before, permutation);
      const other = this.#cached(before, inputs.renamed(step.input, permutation));
      const sent = step.sent.map((message) => inputs.renamed(message, permutation));
      const states = [...step.passed, step.after].map((state) => locals.renamed(state, permutation));
      const expected = formOf(states, sent, step.result);
      return formOf([...other.passed, other.after], other.sent, other.result) === expected;
    } catch (cause) {
      // The renamed step may be unreachable. If it is not, the restarted search reports the error.
      if (cause instanceof SystemMistake) return false;
      throw cause;
    }
  }
}
