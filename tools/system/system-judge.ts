/** Checks each step against the conditions of a system. */

import { canonicalForm, renamed } from '../explore/canonical-form.ts';
import type { Judge, JudgedStep, Verdict } from '../explore/judgement.ts';
import type { ActorState } from './actor-state.ts';
import { type Agreed, type Agreement, agreementIn, forbiddenIn } from './conditions.ts';
import type { RunStep } from './run-step.ts';
import { StateView } from './state-view.ts';
import type { System } from './system.ts';
import type { SystemStep } from './system-behaviour.ts';
import type { Message } from './system-event.ts';
import type { SystemSpace } from './system-space.ts';

export interface SystemViolation {
  /** The kind of the violated property, or 'failure' if an actor threw. */
  readonly kind: 'never' | 'agree' | 'leadsTo' | 'failure';
  /** The title of the condition, or the message of the error. */
  readonly title: string;
  /** For `agree`, the values that differ. */
  readonly values: readonly unknown[];
  /** The index of the permutation of actor names under which the run violates the property. */
  readonly permutation: number;
  /** For `leadsTo`, the fault-free continuation of the run. Otherwise null. */
  readonly ending: Ending | null;
}

/**
 * Describes a violation in one sentence, such as 'It happens that a write replaces that of a newer holder.'
 */
export function sentenceOf({ kind, title, values }: SystemViolation): string {
  if (kind === 'never') return `It happens that ${title}.`;
  if (kind === 'leadsTo') return `A liveness property is violated: ${title}.`;
  const [one, other] = values.map((value) => JSON.stringify(value));
  return kind === 'agree' ? `Two values that must agree differ: ${title}: ${one} and ${other}.` : `${title}`;
}

export interface Ending {
  /** 'rest': no event is enabled. 'circle': a state recurs. 'endless': the step limit was reached. */
  readonly kind: 'rest' | 'circle' | 'endless';
  /** The error that an actor threw in this run, or null. */
  readonly failure: string | null;
  /** The messages in flight that were dropped at the start of the continuation. */
  readonly lost: readonly Message[];
  readonly steps: readonly RunStep[];
  readonly states: readonly ActorState[];
}

/**
 * Thrown if a chart, `agree` or `until` distinguishes actors that were assumed to be symmetric. The search
 * must then restart.
 */
export class AsymmetryError extends Error {
  readonly names: readonly string[];

  constructor(names: readonly string[]) {
    super(`The conditions distinguish ${names.join(', ')}.`);
    this.names = names;
  }
}

export class SystemJudge implements Judge<SystemStep, Agreed, SystemViolation> {
  hasReadOthers = false;
  /** True if `until` held in some state, whose successors were therefore not explored. */
  hasEnded = false;
  readonly #given: System;
  readonly #space: SystemSpace;
  readonly #now: StateView;
  readonly #before: StateView;
  readonly #classes: number[] = [];
  readonly #classNumbers = new Map<string, number>();

  constructor(given: System, space: SystemSpace) {
    this.#given = given;
    this.#space = space;
    this.#now = new StateView(given, space);
    this.#before = new StateView(given, space);
  }

  /** Conditions see only XState snapshots, so timers and pending promises are ignored. */
  classOf(local: number): number {
    for (let number = this.#classes.length; number <= local; number += 1) {
      const state = this.#space.locals.valueOf(number);
      const form = canonicalForm({ ...state, timers: [], pending: [] });
      const known = this.#classNumbers.get(form) ?? this.#classNumbers.size;
      this.#classNumbers.set(form, known);
      this.#classes.push(known);
    }
    return this.#classes[local] as number;
  }

  judge({ step, actor, state, past }: JudgedStep<SystemStep, Agreed>): Verdict<Agreed, SystemViolation> {
    const violated = (violation: Pick<SystemViolation, 'kind' | 'title' | 'values'>, permutation = 0) => ({
      violation: { ...violation, permutation, ending: null },
      history: past,
    });
    if (step.error !== null)
      return violated({ kind: 'failure', title: `${step.after.actor} fails: ${step.error}`, values: [] });
    this.#now.show(state).locals[actor] = step.afterNumber;
    this.#before.show(state).locals[actor] = step.event.kind === 'start' ? step.afterNumber : step.before;
    // Until all actors have started, there is no state that a condition could read.
    if (!this.#now.isComplete) {
      this.hasReadOthers = true;
      return { violation: null, history: past };
    }
    this.#now.read = 0;
    this.#before.read = 0;
    const forbidden = this.#forbidden();
    const { agreed, conflict, isOver } = this.#agreement(past);
    if (((this.#now.read | this.#before.read) & ~(1 << actor)) !== 0) this.hasReadOthers = true;
    if (forbidden !== null)
      return violated({ kind: 'never', title: forbidden.title, values: [] }, forbidden.permutation);
    if (conflict !== null) return violated({ kind: 'agree', ...conflict });
    if (isOver) this.hasEnded = true;
    return { violation: null, history: isOver ? null : agreed };
  }

  /**
   * The search visits only one of several symmetric states, so `never` is evaluated for every permutation.
   */
  #forbidden(): { readonly title: string; readonly permutation: number } | null {
    const { permutations } = this.#space;
    const [now, before] = [this.#now, this.#before];
    for (let permutation = 0; permutation < permutations.length; permutation += 1) {
      const title = forbiddenIn(this.#given, now.exchanged(permutation), before.exchanged(permutation));
      if (title !== null) return { title, permutation };
      if (!now.hasReadSymmetric && !before.hasReadSymmetric) return null;
    }
    return null;
  }

  /**
   * `agree` and `until` affect the search itself, so their results must be the same for every permutation.
   */
  #agreement(past: Agreed): Agreement {
    const { permutations, actors } = this.#space;
    const now = this.#now;
    const { read } = now;
    now.read = 0;
    const found = agreementIn(this.#given, now.exchanged(0), past);
    for (let permutation = 1; now.hasReadSymmetric && permutation < permutations.length; permutation += 1) {
      const { names } = permutations[permutation] as (typeof permutations)[number];
      const other = agreementIn(this.#given, now.exchanged(permutation), renamed(past, names));
      if (canonicalForm(other) !== canonicalForm(found, names))
        throw new AsymmetryError(actors.filter((_, actor) => (now.read & (1 << actor)) !== 0));
    }
    now.read |= read;
    return found;
  }
}
