/** The form of the safety argument: guarantees, and the lemmas on which they rest. */

import type { Check } from '../properties/cluster-view.ts';
import type { History, RecordedStep } from './history.ts';

/** Returns a description of how the step breaks the lemma, or null. The history includes the step. */
export type HistoryCheck = (step: RecordedStep, history: History) => string | null;

export interface Lemma {
  readonly id: string;
  readonly name: string;
  /** The lemma in a sentence. */
  readonly meaning: string;
  readonly paper: string;
  /** Reads the states of the servers. README.md says which tools run it. */
  readonly check?: Check;
  /**
   * Also reads queued writes, clocks and all earlier messages, which only the search records. It runs after
   * every `check`, and may rely on them.
   */
  readonly checkHistory?: HistoryCheck;
}

/** A property that users rely on. */
export interface Guarantee {
  readonly name: string;
  readonly meaning: string;
  readonly lemmas: readonly Lemma[];
}

/** The first description that `check` returns for an item, or null. */
export function firstOf<Item>(items: Iterable<Item>, check: (item: Item) => string | null): string | null {
  for (const item of items) {
    const seen = check(item);
    if (seen !== null) return seen;
  }
  return null;
}
