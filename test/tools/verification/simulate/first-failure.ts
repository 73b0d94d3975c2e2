/** Runs seeds one after the other until one fails, to test a changed core. */

import { drawPlan, type PlanLimits } from '../../../../tools/verification/simulate/plan.ts';
import type { Outcome } from '../../../../tools/verification/simulate/run-outcome.ts';
import { type SimulationOptions, simulate } from '../../../../tools/verification/simulate/simulation.ts';

export interface SeedSearch extends SimulationOptions {
  readonly ticks: number;
  readonly limits?: PlanLimits;
  /** Default: the simulator without edits. */
  readonly run?: typeof simulate;
  /** Called before each seed. True ends the search. */
  readonly isOver?: () => boolean;
}

export interface SeedSearchResult {
  /** The failed run; null if no run failed. */
  readonly outcome: Outcome | null;
  /** The number of runs, including the failed one. */
  readonly seedsRun: number;
  /** The number of steps of the core, in all runs. */
  readonly steps: number;
}

/**
 * Stops at the first failure. An exception, a tick without an end, and messages that cause more and more
 * messages are failures, too. A rule that never returns blocks this function, so run it in a process that can
 * be ended.
 */
export async function firstFailure(seeds: Iterable<number>, search: SeedSearch): Promise<SeedSearchResult> {
  const { ticks, limits, run = simulate } = search;
  let seedsRun = 0;
  let steps = 0;
  for (const seed of seeds) {
    if (search.isOver?.() === true) break;
    const outcome = await run(drawPlan(seed, ticks, limits), search);
    seedsRun += 1;
    steps += outcome.steps;
    if (outcome.failure !== null) return { outcome, seedsRun, steps };
  }
  return { outcome: null, seedsRun, steps };
}
