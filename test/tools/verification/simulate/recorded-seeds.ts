/** Finds a known bug, starting at the seed in its record. */

import type { SimulatedBug } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { Outcome } from '../../../../tools/verification/simulate/run-outcome.ts';

/**
 * Returns the first of `count` runs that fails the bug's check. Most changes of the runtime give a seed
 * another run, so an outdated seed is no failure. It wastes time, though, and is reported.
 */
export async function runThatFinds<Result extends Pick<Outcome, 'failure'>>(
  { id, simulation: { check, firstSeed } }: SimulatedBug,
  count: number,
  run: (seed: number) => Promise<Result>,
): Promise<Result> {
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1) {
    const outcome = await run(seed);
    if (outcome.failure === null || (check !== undefined && outcome.failure.id !== check)) continue;
    // The reporter hides the console of a test that passes.
    if (seed > firstSeed) process.stderr.write(`To save time, set firstSeed of ${id} to ${seed}.\n`);
    return outcome;
  }
  throw new Error(`None of ${count} seeds from ${firstSeed} finds ${id}${check ? ` by "${check}"` : ''}.`);
}

/** The shipped code. It shares most modules with the edited simulators, which saves much time. */
export const uneditedHostSimulator = () =>
  editHostSimulator({ id: 'none', name: 'no bug', why: '', changes: [] });
