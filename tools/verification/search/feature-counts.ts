/**
 * Counts the phases of a search in which each feature occurs: a transition, or an outcome of a probe. A fault
 * in frequent code is found anyway, so the search returns to the rare features.
 */

import { takeOutcomes } from './probe.ts';
import { searchedBranches } from './searched-branches.ts';

/** A feature is rare while it has occurred in a smaller share of the phases. */
const RARE_SHARE = 1 / 300;

export class FeatureCounts {
  /** By their numbers in searched-branches.ts. */
  readonly branches = new Set<number>();
  /** See probe.ts. */
  readonly outcomes = new Set<number>();
  /** Of the transitions, and then of the outcomes. */
  readonly #counts: number[] = [];

  countOf(feature: number): number {
    return this.#counts[feature] ?? 0;
  }

  /** Counts these transitions and the latest outcomes of the probes. Returns the rare ones as features. */
  add(branches: Iterable<number>, phases: number): readonly number[] {
    const rare: number[] = [];
    const isFirst = (feature: number) => {
      const count = this.countOf(feature) + 1;
      this.#counts[feature] = count;
      if (count < phases * RARE_SHARE) rare.push(feature);
      return count === 1;
    };
    for (const branch of branches) if (isFirst(branch)) this.branches.add(branch);
    for (const outcome of takeOutcomes())
      if (isFirst(searchedBranches.length + outcome)) this.outcomes.add(outcome);
    return rare;
  }
}
