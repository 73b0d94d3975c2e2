/** Reconstructs a counterexample from the fingerprints of its states. */

import { maxStateLength } from './packed-state.ts';
import { type Move, type SearchModel, Successors, type Visitor } from './successors.ts';

/** A run that leads to a violation. */
export interface Counterexample<Step, Violation> {
  readonly violation: Violation;
  readonly moves: readonly Move<Step>[];
  /** How many steps of the last move were taken, up to and including the violating one. */
  readonly stepCount: number;
}

/** True if the state is the next one of the run. */
export type IsNext = (state: Int32Array, length: number) => boolean;

/**
 * Follows `path`, which has one predicate per state of the run, and then takes the first step that violates a
 * property. Returns null if there is no such run.
 */
export function retrace<Step, Violation>(
  knowledge: SearchModel<Step, Violation>,
  initial: Int32Array,
  path: readonly IsNext[],
): Counterexample<Step, Violation> | null {
  const walk = new Walk(knowledge, initial);
  for (const isNext of path) if (!walk.follow(isNext)) return null;
  return walk.violate();
}

class Walk<Step, Violation> implements Visitor<Violation> {
  readonly #knowledge: SearchModel<Step, Violation>;
  readonly #successors: Successors<Step, Violation>;
  readonly #moves: Move<Step>[] = [];
  readonly #state = new Int32Array(maxStateLength);
  #length: number;
  #isNext: IsNext = () => false;
  #next: Int32Array | null = null;
  #counterexample: Counterexample<Step, Violation> | null = null;

  constructor(knowledge: SearchModel<Step, Violation>, initial: Int32Array) {
    this.#knowledge = knowledge;
    this.#successors = new Successors(knowledge);
    this.#state.set(initial);
    this.#length = initial.length;
  }

  follow(isNext: IsNext): boolean {
    this.#isNext = isNext;
    this.#next = null;
    this.#visit();
    const next = this.#next as Int32Array | null;
    if (next === null) return false;
    this.#state.set(next);
    this.#length = next.length;
    return true;
  }

  violate(): Counterexample<Step, Violation> | null {
    this.#isNext = () => false;
    this.#visit();
    return this.#counterexample;
  }

  onState(state: Int32Array, length: number): void {
    if (this.#next !== null || !this.#isNext(state, length)) return;
    this.#next = state.slice(0, length);
    this.#moves.push(this.#successors.move);
  }

  onViolation(violation: Violation): void {
    if (this.#counterexample !== null) return;
    const stepCount = this.#knowledge.judgement.violatingStep + 1;
    this.#counterexample = { violation, moves: [...this.#moves, this.#successors.move], stepCount };
  }

  #visit(): void {
    this.#counterexample = null;
    this.#successors.visit(this.#state, this.#length, this);
  }
}
