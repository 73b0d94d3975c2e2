/** The verdict on a history, and the limits of the search. */
import type { Operation } from './operation.ts';

export interface Limits {
  /**
   * The maximum number of model steps for the whole history. Simulations use this limit, because it is
   * deterministic. Default: none.
   */
  readonly steps?: number;
  /** The time limit of the search. Default: 60,000. */
  readonly milliseconds?: number;
  /**
   * The maximum size of the set of visited configurations, which needs most of the memory. Default: 1 GiB.
   */
  readonly bytes?: number;
  /** The maximum time for shrinking an illegal history. 0 disables shrinking. Default: 10,000. */
  readonly shrinkMilliseconds?: number;
  /** Called regularly during the search, at most every few milliseconds. */
  readonly progress?: (progress: Progress) => void;
}

export interface Progress {
  readonly keysDone: number;
  readonly keys: number;
  readonly steps: number;
}

/** The limit that ended a search. */
export type Limit = 'steps' | 'time' | 'memory';

interface Figures {
  readonly operations: number;
  /** The number of partitions, see `Model.partition`. */
  readonly keys: number;
  /** The number of model steps that the search took, excluding shrinking. */
  readonly steps: number;
}

interface Ok extends Figures {
  readonly verdict: 'ok';
}

/** The history may be linearizable or not. Never treat this verdict as ok. */
interface Undecided extends Figures {
  readonly verdict: 'undecided';
  readonly limit: Limit;
  /** The partitions without a verdict. All others are linearizable. */
  readonly undecidedKeys: readonly string[];
}

export interface Illegal<Input, Output> extends Figures {
  readonly verdict: 'illegal';
  /** A partition that is not linearizable. There may be others. */
  readonly key: string;
  /** The longest legal order of operations of this key that the search has found. */
  readonly longest: readonly Operation<Input, Output>[];
  /** Of the operations after `longest`, the one that returns first. No order makes it legal. */
  readonly unplaceable: Operation<Input, Output>;
  /**
   * A few operations of this key, in call order, that have no legal order by themselves. If an operation
   * returns only after the history has become illegal, its output is replaced by `UNKNOWN`.
   */
  readonly shrunk: readonly Operation<Input, Output>[];
}

export type Verdict<Input = unknown, Output = unknown> = Ok | Undecided | Illegal<Input, Output>;
