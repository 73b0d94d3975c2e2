/** `npm run torture -- --actors`: runs seeds of the simulator, and returns a result like the other runs. */

import { runTask } from '../simulate/batch.ts';
import { readCommandLine, replayLine } from '../simulate/command-line.ts';
import type { RunOptions } from './driver.ts';

/** Runs one seed after another, until `forMs` has passed or one fails. */
export async function simulateActors({ seed: firstSeed, forMs }: RunOptions) {
  const { ticks, limits } = readCommandLine(['--actors']);
  const endMs = performance.now() + forMs;
  for (let seed = firstSeed; ; seed += 1) {
    const { failure } = await runTask({ seed, injectedBug: null }, { ticks, limits });
    const seeds = seed - firstSeed + 1;
    // The simulator does not count its faults by kind.
    const figures = { seeds, faults: { 'simulated schedules': seeds } };
    if (failure !== null) {
      const repeat = replayLine(seed, ticks, limits, null);
      return { ...figures, violations: [`${failure.id}. ${failure.seen}`], repeat };
    }
    if (performance.now() >= endMs) return { ...figures, violations: [] };
  }
}

export const describeActors = ({ seeds }: { readonly seeds: number }) => [`${seeds} seeds of the simulator`];
