/**
 * Runs that later rounds continue. The runs of one round share a prefix, and form a family. Some prefixes can
 * never lead to a violation, so each family gets an equal share of the time, however many runs it has.
 */

import type { SeededRandom } from '../../explore/seeded-random.ts';
import type { Run } from './run.ts';
import { kindOfState } from './state-kinds.ts';

interface Family {
  /** The number of the round in which the family began. */
  readonly round: number;
  /** One run for each coarse state class. */
  readonly runs: Map<number, Run>;
}

const MAX_FAMILIES = 60;
const MAX_RUNS = 40;

export class KeptRuns {
  readonly #random: SeededRandom;
  readonly #families: Family[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  get isEmpty(): boolean {
    return this.#families.length === 0;
  }

  /** The caller must not modify the run afterwards. */
  add(run: Run, round: number): void {
    const { runs } = this.#families.find((family) => family.round === round) ?? this.#begin(round);
    const { coarse } = kindOfState(run);
    if (runs.size < MAX_RUNS && !runs.has(coarse)) runs.set(coarse, run);
  }

  draw(): { readonly run: Run; readonly round: number } {
    const { round, runs } = this.#random.pick(this.#families);
    return { run: this.#random.pick([...runs.values()]), round };
  }

  #begin(round: number): Family {
    const family = { round, runs: new Map<number, Run>() };
    if (this.#families.length < MAX_FAMILIES) this.#families.push(family);
    else this.#families[this.#random.below(MAX_FAMILIES)] = family;
    return family;
  }
}
