/** Runs seeds in this process, and says which failed and how to repeat them. */

import { replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { drawPlan, type PlanLimits } from '../../../../tools/verification/simulate/plan.ts';
import type { Outcome } from '../../../../tools/verification/simulate/run-outcome.ts';
import { simulate } from '../../../../tools/verification/simulate/simulation.ts';

export interface SeedRange {
  readonly from: number;
  readonly count: number;
  readonly ticks: number;
  readonly limits?: PlanLimits;
}

export function runOne(seed: number, { ticks, limits = {} }: Omit<SeedRange, 'from' | 'count'>) {
  return simulate(drawPlan(seed, ticks, limits));
}

export async function runSeeds(range: SeedRange): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  for (let offset = 0; offset < range.count; offset += 1)
    outcomes.push(await runOne(range.from + offset, range));
  return outcomes;
}

/** One line for each seed that failed. */
export function failuresOf(outcomes: readonly Outcome[], { ticks, limits = {} }: SeedRange) {
  return outcomes.flatMap(({ seed, failure }) =>
    failure === null ? [] : [`${failure.id}: ${failure.seen} ${replayLine(seed, ticks, limits, null)}`],
  );
}

/** By which two runs can be compared. */
export function foundIn({ seed, failure, steps }: Outcome) {
  return { seed, failure, steps };
}
