/**
 * Checks the properties after every step of an action, and caches the results. A result depends only on the
 * action, the history, and the parts of the other actors that a property reads.
 */

import type { Action, ActionStep } from './memoized-steps.ts';
import { historyAt, localsAt } from './packed-state.ts';
import { PairMap } from './pair-map.ts';
import type { Addressed, StateSpace } from './state-space.ts';

/** A step, with the global state in which it is taken. */
export interface JudgedStep<Step, History> {
  readonly step: ActionStep<Step>;
  /** The index of the actor that took the step. */
  readonly actor: number;
  /** The state of the system before the action. */
  readonly state: Int32Array;
  readonly past: History;
}

/** The properties of a system. */
export interface Judge<Step, History, Violation> {
  /** Set by the judge when it reads an actor other than the one that took the step. */
  hasReadOthers: boolean;
  /** Returns the same number for local states that no property can distinguish from outside the actor. */
  classOf(local: number): number;
  /**
   * Returns the violation, or the history after the step, which is `past` itself if the step added nothing.
   */
  judge(judged: JudgedStep<Step, History>): Verdict<History, Violation>;
}

export interface Verdict<History, Violation> {
  readonly violation: Violation | null;
  readonly history: History;
}

/** The result of `historyAfter` if a property is violated. */
export const violates = -1;

/**
 * In the cache, marks a result that depends on other actors, and so is stored in `#byOthers`. All other
 * cached values are results plus `shift`.
 */
const dependsOnOthers = 0;
const shift = 1;

export class Judgement<Step, History, Violation> {
  /** The last violation that was found. */
  violation: Violation | null = null;
  /** The index of the violating step within its action. */
  violatingStep = 0;
  /** The number of evaluations, that is, of cache misses. */
  evaluations = 0;
  readonly #space: StateSpace<unknown, Addressed, History>;
  readonly #judge: Judge<Step, History, Violation>;
  readonly #byHistory = new PairMap();
  readonly #byOthers = new PairMap();
  readonly #chains = new PairMap();
  #chainCount = 0;

  constructor(space: StateSpace<unknown, Addressed, History>, judge: Judge<Step, History, Violation>) {
    this.#space = space;
    this.#judge = judge;
  }

  /** Returns the id of the history after the action, or `violates`. */
  historyAfter(action: Action<Step>, state: Int32Array): number {
    const history = state[historyAt] as number;
    const known = this.#byHistory.get(action.number, history);
    if (known > dependsOnOthers) return known - shift;
    if (known === dependsOnOthers) return this.#withOthers(action, state);
    const result = this.#evaluate(action, state);
    if (result === violates) return result;
    const { hasReadOthers } = this.#judge;
    this.#byHistory.set(action.number, history, hasReadOthers ? dependsOnOthers : result + shift);
    if (hasReadOthers) this.#byOthers.set(action.number, this.#chainOf(action, state), result);
    return result;
  }

  #withOthers(action: Action<Step>, state: Int32Array): number {
    const chain = this.#chainOf(action, state);
    const known = this.#byOthers.get(action.number, chain);
    if (known >= 0) return known;
    const result = this.#evaluate(action, state);
    if (result !== violates) this.#byOthers.set(action.number, chain, result);
    return result;
  }

  /** Interns the combination of the history and the visible states of the other actors. */
  #chainOf(action: Action<Step>, state: Int32Array): number {
    const { actors } = this.#space;
    let chain = -1 - (state[historyAt] as number);
    for (let actor = 0; actor < actors.length; actor += 1) {
      if (actor === action.actor) continue;
      const view = this.#judge.classOf(state[localsAt + actor] as number);
      const known = this.#chains.get(chain, view);
      if (known >= 0) {
        chain = known;
        continue;
      }
      this.#chains.set(chain, view, this.#chainCount);
      chain = this.#chainCount;
      this.#chainCount += 1;
    }
    return chain;
  }

  #evaluate(action: Action<Step>, state: Int32Array): number {
    const { histories } = this.#space;
    this.evaluations += 1;
    this.#judge.hasReadOthers = false;
    let number = state[historyAt] as number;
    for (const [index, step] of action.steps.entries()) {
      const past = histories.valueOf(number);
      const { violation, history } = this.#judge.judge({ step, actor: action.actor, state, past });
      this.violation = violation;
      this.violatingStep = index;
      if (violation !== null) return violates;
      if (history !== past) number = histories.numberOf(history);
    }
    return number;
  }
}
