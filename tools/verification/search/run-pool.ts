/**
 * The corpus of a search: one run per state class. New runs continue from these, so that rare states are
 * reached incrementally.
 */

import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { Run } from './cluster-run.ts';
import { classOfState } from './state-classes.ts';

export class RunPool {
  readonly #random: SeededRandom;
  /** Transitions that an edit affects. */
  readonly #affected: ReadonlySet<number>;
  readonly #known = new Set<number>();
  readonly #all: Run[] = [];
  /** The runs, grouped by coarse state class. */
  readonly #groups = new Map<number, Run[]>();
  readonly #groupList: Run[][] = [];
  /** Runs whose last phase took a transition that no earlier run of their coarse state class had taken. */
  readonly #withNewBranch: Run[] = [];
  readonly #withAffectedBranch: Run[] = [];
  readonly #branchesInGroups = new Set<number>();

  constructor(first: Run, random: SeededRandom, affected: ReadonlySet<number>) {
    this.#random = random;
    this.#affected = affected;
    this.add(first, []);
  }

  /**
   * `branches` are the transitions of the run's last phase. Returns true if its coarse state class is new.
   * The caller must not modify the run afterwards.
   */
  add(run: Run, branches: readonly number[]): boolean {
    const { fine, coarse } = classOfState(run);
    if (this.#isFirstIn(coarse, branches)) this.#withNewBranch.push(run);
    if (this.#known.has(fine)) return false;
    this.#known.add(fine);
    this.#all.push(run);
    if (branches.some((branch) => this.#affected.has(branch))) this.#withAffectedBranch.push(run);
    const group = this.#groups.get(coarse);
    if (group !== undefined) {
      group.push(run);
      return false;
    }
    const first = [run];
    this.#groups.set(coarse, first);
    this.#groupList.push(first);
    return true;
  }

  /** Picks a run to continue. The caller must copy it. */
  draw(): Run {
    const random = this.#random;
    if (this.#withAffectedBranch.length > 0 && random.chance(0.2))
      return this.#late(this.#withAffectedBranch);
    if (this.#withNewBranch.length > 0 && random.chance(0.25)) return this.#late(this.#withNewBranch);
    return this.#late(random.chance(0.3) ? this.#all : random.pick(this.#groupList));
  }

  #isFirstIn(group: number, branches: readonly number[]): boolean {
    let isFirst = false;
    for (const branch of branches) {
      const index = branch * 4096 + (group & 4095);
      if (this.#branchesInGroups.has(index)) continue;
      this.#branchesInGroups.add(index);
      isFirst = true;
    }
    return isFirst;
  }

  /** Prefers runs that were found late, because fewer runs have continued from them. */
  #late(runs: readonly Run[]): Run {
    const random = this.#random;
    const fromEnd = random.chance(0.5) ? random.fraction() : random.fraction() ** 2;
    return runs[runs.length - 1 - Math.floor(fromEnd * runs.length)] as Run;
  }
}
