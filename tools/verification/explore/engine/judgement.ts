/**
 * Checks the invariants after every step of an action, and caches the results. A result depends only on the
 * action, the history, and the parts of the other servers that an invariant reads.
 */

import type { ServerView } from '../../../../spec/properties/cluster-view.ts';
import type { Invariant, Violation } from '../../../../spec/properties/invariants.ts';
import type { Cluster } from '../cluster.ts';
import { historyAfter } from '../history-variables.ts';
import { judgeStep } from '../judge-step.ts';
import { comparedPart } from '../views.ts';
import { InternedValues } from './interned-values.ts';
import type { Action } from './memoized-steps.ts';
import { historyAt, localsAt } from './packed-state.ts';
import { PairMap } from './pair-map.ts';

/** The result of `historyAfter` if an invariant is violated. */
export const violates = -1;

/**
 * In the cache, marks a result that depends on other servers, and so is stored in `#byOthers`. All other
 * cached values are results plus `shift`.
 */
const dependsOnOthers = 0;
const shift = 1;

export class Judgement {
  /** The last violation that was found. */
  violation: Violation | null = null;
  /** The index of the violating step within its action. */
  violatingStep = 0;
  /** The number of evaluations, that is, of cache misses. */
  evaluations = 0;
  readonly #cluster: Cluster;
  readonly #invariants: readonly Invariant[];
  readonly #views = new InternedValues<ServerView>([]);
  /** For each local state, its number in `#views`. */
  readonly #viewNumbers: number[] = [];
  /** True if the last evaluation has read a server other than the one that took the step. */
  #hasReadOthers = false;
  readonly #byHistory = new PairMap();
  readonly #byOthers = new PairMap();
  readonly #chains = new PairMap();
  #chainCount = 0;

  constructor(cluster: Cluster, invariants: readonly Invariant[]) {
    this.#cluster = cluster;
    this.#invariants = invariants;
  }

  /** Returns the id of the history after the action, or `violates`. */
  historyAfter(action: Action, state: Int32Array): number {
    const history = state[historyAt] as number;
    const known = this.#byHistory.get(action.number, history);
    if (known > dependsOnOthers) return known - shift;
    if (known === dependsOnOthers) return this.#withOthers(action, state);
    const result = this.#evaluate(action, state);
    if (result === violates) return result;
    this.#byHistory.set(action.number, history, this.#hasReadOthers ? dependsOnOthers : result + shift);
    if (this.#hasReadOthers) this.#byOthers.set(action.number, this.#chainOf(action, state), result);
    return result;
  }

  #withOthers(action: Action, state: Int32Array): number {
    const chain = this.#chainOf(action, state);
    const known = this.#byOthers.get(action.number, chain);
    if (known >= 0) return known;
    const result = this.#evaluate(action, state);
    if (result !== violates) this.#byOthers.set(action.number, chain, result);
    return result;
  }

  /** Interns the combination of the history and the visible states of the other servers. */
  #chainOf(action: Action, state: Int32Array): number {
    const { servers } = this.#cluster;
    let chain = -1 - (state[historyAt] as number);
    for (let server = 0; server < servers.length; server += 1) {
      if (server === action.server) continue;
      const view = this.#viewOf(state[localsAt + server] as number);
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

  /** Returns the same number for local states that the invariants of another server cannot distinguish. */
  #viewOf(local: number): number {
    const numbers = this.#viewNumbers;
    while (numbers.length <= local)
      numbers.push(this.#views.numberOf(comparedPart(this.#cluster.locals.valueOf(numbers.length))));
    return numbers[local] as number;
  }

  #evaluate(action: Action, state: Int32Array): number {
    const { histories, locals, servers } = this.#cluster;
    this.evaluations += 1;
    this.#hasReadOthers = false;
    const others = () => {
      this.#hasReadOthers = true;
      const all = [...state.subarray(localsAt, localsAt + servers.length)];
      return all.toSpliced(action.server, 1).map((local) => this.#views.valueOf(this.#viewOf(local)));
    };
    let number = state[historyAt] as number;
    for (const [index, step] of action.steps.entries()) {
      const past = histories.valueOf(number);
      const before = locals.valueOf(step.before);
      this.violation = judgeStep(this.#invariants, { before, step, others, past });
      this.violatingStep = index;
      if (this.violation !== null) return violates;
      const history = historyAfter(past, step, before);
      if (history !== past) number = histories.numberOf(history);
    }
    return number;
  }
}
