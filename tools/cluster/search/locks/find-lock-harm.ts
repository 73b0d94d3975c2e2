/** Searches for two processes that hold the same lock at the same time. */

import type { Violation } from '../../../../spec/invariants.ts';
import type { SeededRandom } from '../../../explore/seeded-random.ts';
import { shorten } from '../shorten.ts';
import { type LockAction, LockRun, type LockSettings, lockActions } from './lock-run.ts';

export interface LockFinding {
  readonly kind: 'locks';
  readonly violation: Violation;
  readonly settings: LockSettings;
  readonly actions: readonly LockAction[];
}

const ACTIONS = 60;
const usualActions: ReadonlySet<string> = new Set(['time', 'edge', 'effect', 'answer', 'turn', 'expiry']);
const PROCESSES = 3;
/** The fraction of runs that end with a fault-free period, to check liveness. */
const FAULT_FREE_SHARE = 0.05;

/**
 * Tries `runs` random runs, and returns the first violation or null. Adds the transitions that were taken to
 * `taken`. A thousand runs take about a tenth of a second.
 */
export function findLockViolation(
  random: SeededRandom,
  runs: number,
  taken: Set<number>,
): LockFinding | null {
  for (let count = 0; count < runs; count += 1) {
    const settings = drawSettings(random);
    // Swarm testing: a random subset of the event kinds reaches rarer states than all kinds together.
    const kinds = lockActions.filter((kind) => usualActions.has(kind) || random.chance(0.4));
    const run = new LockRun(settings);
    const actions: LockAction[] = [];
    while (actions.length < ACTIONS && run.violation === null) {
      const index = random.below(PROCESSES);
      const action = { kind: random.pick(kinds), place: index, ms: random.pick([5, 20, 50]) };
      if (run.take(action)) actions.push(action);
    }
    if (run.violation === null && random.chance(FAULT_FREE_SHARE)) {
      actions.push({ kind: 'calm', place: 0, ms: 0 });
      run.take(actions[actions.length - 1] as LockAction);
    }
    for (const branch of run.branches) taken.add(branch);
    const { violation } = run;
    if (violation !== null) return shorten({ kind: 'locks', violation, settings, actions }, repeatLockRun);
  }
  return null;
}

function drawSettings(random: SeededRandom): LockSettings {
  const clockDrift = random.pick([0, 0.1, 0.3]);
  const clockRates = Array.from({ length: PROCESSES }, () => 1 + clockDrift * random.pick([-1, 0, 1]));
  return { clockDrift, clockRates };
}

/** Replays the actions. Returns the run up to its first violation, or null if there is none. */
function repeatLockRun({ settings, actions }: LockFinding): LockFinding | null {
  const run = new LockRun(settings);
  const taken = actions.filter((action) => run.violation === null && run.take(action));
  return run.violation && { kind: 'locks', violation: run.violation, settings, actions: taken };
}
