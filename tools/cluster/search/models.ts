/** The searches for those parts of the specification that are outside the server's chart. */

import type { Violation } from '../../../spec/invariants.ts';
import type { SeededRandom } from '../../explore/seeded-random.ts';
import { findLockViolation } from './locks/find-lock-harm.ts';
import { LockRun } from './locks/lock-run.ts';
import { isLockBranch } from './searched-branches.ts';

export interface ModelFinding {
  readonly kind: 'model';
  readonly violation: Violation;
  /** True if only a lemma is broken, and users would see no violation. */
  readonly isLemma: boolean;
  readonly isLiveness?: boolean;
  /** The shortened run, as it is printed. */
  readonly story: readonly string[];
  /** For each action, the transitions that it took, by their numbers in searched-branches.ts. */
  readonly branches: readonly (readonly number[])[];
}

/** Called once per round of the search. It adds the transitions that it takes to `taken`. */
export type Model = (options: {
  readonly random: SeededRandom;
  readonly affected: ReadonlySet<number>;
  readonly taken: Set<number>;
}) => ModelFinding | null;

const LOCK_RUNS = 30;
/** Replaces LOCK_RUNS if the edit affects the lock request chart. */
const AFFECTED_LOCK_RUNS = 3000;

const locks: Model = ({ random, affected, taken }) => {
  const found = findLockViolation(
    random,
    [...affected].some(isLockBranch) ? AFFECTED_LOCK_RUNS : LOCK_RUNS,
    taken,
  );
  if (found === null) return null;
  const { violation, settings, actions } = found;
  const run = new LockRun(settings);
  const story: string[] = [];
  const branches = actions.map((action, index) => {
    run.take(action);
    for (const text of run.story.splice(0)) story.push(`${String(index + 1).padStart(7)}  ${text}`);
    return run.branches.splice(0);
  });
  return {
    kind: 'model',
    violation,
    isLemma: false,
    isLiveness: violation.id === 'lockStandstill',
    story,
    branches,
  };
};

export const models: readonly Model[] = [locks];
