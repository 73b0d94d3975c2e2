/** The sequential specification of an object: its states, and the outputs that each input may have. */
import type { Unknown } from './operation.ts';

/** Identifies a state. */
export type Canonical = string | number | boolean | null;

export interface Stepped<State> {
  /** True if the operation may return this output in the given state. */
  readonly ok: boolean;
  /** The state afterwards. It has no meaning unless `ok` is true. */
  readonly state: State;
}

export interface Model<State, Input, Output> {
  readonly name: string;
  /** The state of every partition before the first operation. */
  init(): State;
  /**
   * Returns the state after an operation, without changing the given one. With an unknown output, the
   * operation takes effect and may have any output.
   */
  step(state: State, input: Input, output: Output | Unknown): Stepped<State>;
  /**
   * The part of the state that the operation uses, usually its key. A history is linearizable if and only if
   * each of its partitions is (locality, Herlihy and Wing). Small partitions make the search fast.
   */
  partition(input: Input): string;
  /** States with the same canonical form must allow the same outputs for every later sequence of inputs. */
  canonical(state: State): Canonical;
  /**
   * How an operation with this outcome changes the state. The search has a shortcut for every kind except
   * 'builds'.
   */
  nature(input: Input, output: Output | Unknown): Nature;
  /**
   * True if `cause` can be the reason for the output of `effect`, or for its state change. When it returns
   * false, the search relies on two guarantees. First, if `effect` is legal directly after `cause`, it is
   * also legal directly before it, with the same result. Second, a legal history stays legal when `cause` and
   * all its dependents are removed. `cause` is never a read-only operation.
   */
  dependsOn(effect: Outcome<Input, Output>, cause: Outcome<Input, Output>): boolean;
  /**
   * True if the read-only operation `observer` is illegal in this state, and stays illegal until an operation
   * that it depends on overwrites the state. This prunes the search when the state encodes the order of
   * earlier operations, as in a store with `append`.
   */
  precludes?(state: State, observer: Outcome<Input, Output>): boolean;
}

/**
 * - observes: does not change the state;
 * - overwrites: is legal in every state, and always leads to the same one;
 * - exchanges: always leads to the same state, but is legal only in some;
 * - builds: any other operation.
 */
export type Nature = 'observes' | 'overwrites' | 'exchanges' | 'builds';

export interface Outcome<Input, Output> {
  readonly input: Input;
  readonly output: Output | Unknown;
}
