/**
 * Runs that end with a step of interest, from which the search continues. Every kind of step is drawn equally
 * often, because the frequent effects of an edit would otherwise crowd out the rare ones.
 */

import type { SeededRandom } from '../../lib/seeded-random.ts';
import { type Action, listActions } from './actions.ts';
import type { Run } from './cluster-run.ts';
import type { Round } from './rounds.ts';
import { classOfState } from './state-classes.ts';

/** The start of a run, which further phases continue. */
export interface Prefix extends Round {
  readonly actions: readonly Action[];
}

interface Kind {
  readonly stateClasses: Set<number>;
  readonly prefixes: Prefix[];
  readonly hasInventions: boolean;
}

const PREFIXES_PER_KIND = 30;
/** Replaying a longer prefix would take most of the time of a run. */
const MAX_ACTIONS = 400;

export class PrefixPool {
  size = 0;
  readonly #random: SeededRandom;
  readonly #kinds = new Map<string, Kind>();

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /**
   * Keeps the run if its state class is new for steps with this feature. Returns true if the pool has
   * grown; once a kind is full, a new run replaces an old one.
   */
  add(run: Run, feature: number, { eventMix }: Round): boolean {
    const { settings, hasInventions } = run;
    const key = `${feature} ${Boolean(settings.limits.leaseLimits)} ${hasInventions}`;
    const kind: Kind = this.#kinds.get(key) ?? { stateClasses: new Set(), prefixes: [], hasInventions };
    const { stateClasses, prefixes } = kind;
    const { coarse } = classOfState(run);
    if (stateClasses.has(coarse)) return false;
    const prefix = { settings, eventMix, actions: listActions(run.lastAction) };
    const isFull = prefixes.length === PREFIXES_PER_KIND;
    if (isFull && prefix.actions.length > MAX_ACTIONS) return false;
    this.#kinds.set(key, kind);
    stateClasses.add(coarse);
    prefixes[isFull ? this.#random.below(PREFIXES_PER_KIND) : prefixes.length] = prefix;
    if (!isFull) this.size += 1;
    return !isFull;
  }

  /** Returns null with at least the probability `1 - share`, and more often while the pool is small. */
  draw(share: number, mayInvent: boolean): Prefix | null {
    const random = this.#random;
    if (!random.chance(share * Math.min(1, this.size / 5))) return null;
    const kinds = [...this.#kinds.values()].filter(({ hasInventions }) => mayInvent || !hasInventions);
    return kinds.length === 0 ? null : random.pick(random.pick(kinds).prefixes);
  }
}
