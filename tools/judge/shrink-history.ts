/**
 * Shrinks an illegal history to a readable counterexample. An operation is removed only together with its
 * dependents. That keeps a legal history legal, so the result is illegal for the same reason as the original.
 * Without this rule, shrinking could remove a write but keep a read of its value, which is short and illegal
 * but explains nothing.
 */
import { Budget } from './budget.ts';
import { Search } from './linearize.ts';
import type { Model } from './model.ts';
import { type Operation, UNKNOWN, type Unknown } from './operation.ts';

/** `keepWindow` first tries to keep only this many operations before the one that cannot be placed. */
const FIRST_WINDOW = 8;

/** The step limit for judging a shrunk history. If it is reached, the longer history is kept. */
const STEPS_PER_ATTEMPT = 10_000_000;

/**
 * Shrinks `operations`, which must be an illegal partition. When `milliseconds` have passed, returns the
 * shortest illegal history found so far.
 */
export function shrink<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  milliseconds: number,
): readonly Operation<Input, Output>[] {
  const shrinker = new Shrinker(operations, model, milliseconds);
  shrinker.cutEnd();
  shrinker.keepWindow();
  while (shrinker.removeOperations());
  return shrinker.operations;
}

class Shrinker<State, Input, Output> {
  /** The shortest illegal history that was found, in call order. */
  operations: readonly Operation<Input, Output>[];
  readonly #model: Model<State, Input, Output>;
  readonly #deadline: number;

  constructor(
    operations: readonly Operation<Input, Output>[],
    model: Model<State, Input, Output>,
    milliseconds: number,
  ) {
    this.operations = [...operations].sort((one, other) => one.call - other.call);
    this.#model = model;
    this.#deadline = performance.now() + milliseconds;
  }

  /**
   * Finds the earliest time at which the history is already illegal, by bisection. It works because every
   * prefix of a legal history is legal.
   */
  cutEnd(): void {
    const whole = this.operations;
    const ends = whole.map((operation) => operation.return ?? Number.POSITIVE_INFINITY).sort((a, b) => a - b);
    let low = 0;
    let high = ends.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#accept(endedAt(whole, ends[middle] as number))) high = middle;
      else low = middle + 1;
    }
  }

  /**
   * Keeps the last operation, which cannot be placed, a few calls before it, and the operations that these
   * depend on. This nearly always works, and is much faster than removing operations from a long history.
   */
  keepWindow(): void {
    const whole = this.operations;
    const end = (operation: Operation<Input, Output>) => operation.return ?? Number.NEGATIVE_INFINITY;
    const latest = whole.reduce((one, other) => (end(other) > end(one) ? other : one));
    const before = whole.filter(({ call }) => call <= latest.call);
    for (let count = FIRST_WINDOW; count < before.length && !this.#isTimeUp; count *= 4) {
      const kept = this.#withCauses([latest, ...before.slice(-count)]);
      if (this.#accept(whole.filter((operation) => kept.has(operation)))) return;
    }
  }

  /**
   * Removes groups of operations, from large to small, together with all that depend on them. Returns true if
   * the history became shorter.
   */
  removeOperations(): boolean {
    const before = this.operations.length;
    let chosen = this.operations;
    for (let size = chosen.length; size >= 1 && !this.#isTimeUp; size = size === 1 ? 0 : (size + 1) >>> 1) {
      for (let end = chosen.length; end > 0; end -= size) {
        const removed = this.#withDependents(chosen.slice(Math.max(0, end - size), end));
        this.#accept(this.operations.filter((operation) => !removed.has(operation)));
      }
      const left = new Set(this.operations);
      chosen = chosen.filter((operation) => left.has(operation));
    }
    return this.operations.length < before;
  }

  get #isTimeUp(): boolean {
    return performance.now() >= this.#deadline;
  }

  /** If `operations` is still illegal, makes it the current result and returns true. */
  #accept(operations: readonly Operation<Input, Output>[]): boolean {
    if (this.#isTimeUp || operations.length === 0) return false;
    const budget = new Budget({ steps: STEPS_PER_ATTEMPT, milliseconds: this.#deadline - performance.now() });
    if (new Search(operations, this.#model, budget).run() !== 'illegal') return false;
    this.operations = operations;
    return true;
  }

  #withCauses(effects: readonly Operation<Input, Output>[]): ReadonlySet<Operation<Input, Output>> {
    const kept = new Set(effects);
    for (const effect of kept) {
      for (const cause of this.operations) {
        if (!kept.has(cause) && this.#isCause(cause) && this.#model.dependsOn(effect, cause)) kept.add(cause);
      }
    }
    return kept;
  }

  #isCause({ input, output }: Operation<Input, Output>): boolean {
    return this.#model.nature(input, output) !== 'observes';
  }

  #withDependents(causes: readonly Operation<Input, Output>[]): ReadonlySet<Operation<Input, Output>> {
    const dependents = new Set(causes);
    for (const cause of dependents) {
      if (!this.#isCause(cause)) continue;
      for (const effect of this.operations) {
        if (!dependents.has(effect) && this.#model.dependsOn(effect, cause)) dependents.add(effect);
      }
    }
    return dependents;
  }
}

/**
 * The prefix of the history up to `time`. An operation that had not returned by then has an unknown output.
 */

function endedAt<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  time: number,
): readonly Operation<Input, Output>[] {
  return operations
    .filter(({ call }) => call <= time)
    .map((operation) =>
      operation.return === null || operation.return <= time
        ? operation
        : { ...operation, output: UNKNOWN as Unknown, return: null },
    );
}
