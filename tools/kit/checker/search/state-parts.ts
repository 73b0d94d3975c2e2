/** The parts of a system's state, and the limits of a search through its states. */

import { getHeapStatistics } from 'node:v8';
import type { Control, ControlGraph } from './control-graph.ts';
import type { InFlight, Links } from './links.ts';
import type { Timing, Zone, Zones } from './zones.ts';

export interface Model {
  readonly graph: ControlGraph;
  readonly links: Links;
  readonly timing: Timing;
  readonly zones: Zones;
}

export interface State {
  readonly control: Control;
  readonly inFlight: InFlight;
  readonly zone: Zone;
}

export interface Progress {
  readonly distinct: number;
  /** The number of states that were found, but not explored. */
  readonly waiting: number;
}

export interface Limits {
  /** A search stops after this number of states. */
  readonly maxStates: number;
  /** It also stops once this is true. */
  readonly isSpent?: () => boolean;
  readonly onProgress?: (progress: Progress) => void;
}

/** The messages that the actors send when they start. Null if they exceed the capacity of a link. */
export const initiallyInFlight = ({ graph, links }: Model): InFlight | null =>
  links.with(
    [],
    graph.starts.flatMap(({ sent }) => sent),
  );

/** Counts the explored states of one search, and reports its progress. */
export class Budget {
  readonly #limits: Limits;
  #explored = 0;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** False if the search must stop, which it also does before the process would run out of memory. */
  allows(distinct: number, waiting: number): boolean {
    this.#explored += 1;
    // While XState still runs for most steps, a few states can take a second.
    if (this.#explored % 32 === 0) this.#limits.onProgress?.({ distinct, waiting });
    // With hundreds of external events, a few hundred states can also fill much of the heap.
    if (this.#explored % 128 === 0) {
      const heap = getHeapStatistics();
      if (heap.used_heap_size > 0.8 * heap.heap_size_limit) return false;
    }
    return distinct < this.#limits.maxStates && this.#limits.isSpent?.() !== true;
  }
}
