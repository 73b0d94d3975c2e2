/** Finds every state within the bounds, breadth first. */

import { Fingerprint } from '../../../../runtime/base/fingerprint.ts';
import type { Violation } from '../../../../spec/properties/invariants.ts';
import { violates } from './judgement.ts';
import { historyAt, localsAt, maxStateLength } from './packed-state.ts';
import type { Move } from './successors.ts';
import { type SearchModel, Successors, type Visitor } from './successors.ts';
import { Symmetry } from './symmetry.ts';
import { noParent, StateQueue, VisitedStates } from './visited-states.ts';

export interface Progress {
  readonly distinct: number;
  /** All successors that were generated, including known states. */
  readonly transitions: number;
  /** The greatest distance from the initial state. */
  readonly depth: number;
  /** The number of states that are not explored yet. */
  readonly waiting: number;
}

export interface SearchLimits {
  readonly maxStates: number;
  /** False disables symmetry reduction. */
  readonly symmetry: boolean;
  /** Called after every 65,536 explored states. */
  readonly onProgress: (progress: Progress) => void;
}

/** A run that leads to a violation. */
export interface Counterexample {
  readonly violation: Violation;
  readonly moves: readonly Move[];
  /** How many steps of the last move were taken, up to and including the violating one. */
  readonly stepCount: number;
}

export interface SearchResult extends Progress {
  readonly closed: boolean;
  /** A shortest run to a violation, if there is one. */
  readonly counterexample: Counterexample | null;
  /**
   * True if a violation was found, but its run could not be reconstructed. This means that a server depends
   * on the names of others, so symmetry reduction was unsound.
   */
  readonly isSymmetryUnsound: boolean;
  /** The number of messages and events without any effect. */
  readonly absorbed: number;
}

export class Search implements Visitor {
  readonly #model: SearchModel;
  readonly #limits: SearchLimits;
  readonly #successors: Successors;
  readonly #symmetry: Symmetry;
  readonly #visited = new VisitedStates();
  readonly #queue = new StateQueue();
  readonly #fingerprint = new Fingerprint();
  readonly #state = new Int32Array(maxStateLength);
  #transitions = 0;
  #depth = 0;
  #levelEnd = 1;
  #followed = 0;
  #violation: Violation | null = null;

  constructor(model: SearchModel, limits: SearchLimits) {
    this.#model = model;
    this.#limits = limits;
    this.#successors = new Successors(model);
    this.#symmetry = new Symmetry(model.cluster);
  }

  run(): SearchResult {
    const { state: initial, violation } = initialState(this.#model);
    this.#violation = violation;
    if (this.#violation !== null)
      return this.#result({ violation: this.#violation, moves: [], stepCount: 0 });
    this.#reach(initial, initial.length, noParent);
    while (this.#queue.size > 0 && this.#violation === null && this.#visited.size < this.#limits.maxStates) {
      this.#followNext();
    }
    return this.#result(this.#violation === null ? null : this.#retrace(initial));
  }

  onState(state: Int32Array, length: number, isBeyond: boolean): void {
    this.#transitions += 1;
    if (!isBeyond) this.#reach(state, length, this.#queue.lastNumber);
  }

  onViolation(violation: Violation): void {
    this.#violation ??= violation;
  }

  #followNext(): void {
    if (this.#followed === this.#levelEnd) {
      this.#depth += 1;
      this.#levelEnd = this.#visited.size;
    }
    const length = this.#queue.shift(this.#state);
    this.#successors.visit(this.#state, length, this);
    this.#followed += 1;
    if (this.#followed % 65_536 === 0) this.#limits.onProgress(this.#progress());
  }

  #reach(state: Int32Array, length: number, parent: number): void {
    const kept = this.#kept(state, length);
    if (this.#visited.add(this.#fingerprint.take(kept, 0, length), parent)) this.#queue.push(kept, length);
  }

  #kept(state: Int32Array, length: number): Int32Array {
    return this.#limits.symmetry ? this.#symmetry.representative(state, length) : state;
  }

  /**
   * Reconstructs the run to the last explored state, of which only fingerprints were stored, and then takes
   * the first step that violates an invariant. Returns null if there is no such run.
   */
  #retrace(initial: Int32Array): Counterexample | null {
    // A second instance, so that these steps do not count in `absorbed`.
    const steps = new Successors(this.#model);
    const moves: Move[] = [];
    let current = initial;
    for (const number of this.#visited.pathTo(this.#queue.lastNumber).slice(1)) {
      const next = steps.listOf(current).successors.find(({ state }) => {
        this.#fingerprint.take(this.#kept(state, state.length), 0, state.length);
        return this.#visited.isState(this.#fingerprint, number);
      });
      if (next === undefined) return null;
      moves.push(next.move);
      current = next.state;
    }
    const [last] = steps.listOf(current).violations;
    if (last === undefined) return null;
    return { violation: last.violation, moves: [...moves, last.move], stepCount: last.stepCount };
  }

  #progress(): Progress {
    const transitions = this.#transitions;
    const depth = this.#depth;
    const queue = this.#queue;
    const visited = this.#visited;
    return { distinct: visited.size, transitions, depth, waiting: queue.size };
  }

  #result(counterexample: Counterexample | null): SearchResult {
    const closed = this.#violation === null && this.#queue.size === 0;
    const isSymmetryUnsound = this.#violation !== null && counterexample === null;
    const { absorbed } = this.#successors;
    return { ...this.#progress(), closed, counterexample, isSymmetryUnsound, absorbed };
  }
}

/** The state after all servers have started, and the violation if a start causes one. */
export function initialState({ actions, judgement }: SearchModel) {
  const starts = actions.starts();
  const sent = starts.flatMap((start) => [...start.sent]).sort((one, other) => one - other);
  const state = Int32Array.from([0, 0, ...starts.map(({ before }) => before), ...sent]);
  for (const start of starts) {
    const history = judgement.historyAfter(start, state);
    if (history === violates) return { state, violation: judgement.violation };
    state[historyAt] = history;
    state[localsAt + start.server] = start.after;
  }
  return { state, violation: null };
}
