/** What a simulated run reports. */

import type { Operation } from './history.ts';
import type { Failure } from './world.ts';

export interface Outcome {
  readonly seed: number;
  readonly failure: Failure | null;
  /** The length of the run, including the fault-free phases. */
  readonly ticks: number;
  /** The number of steps of the core, over all servers. */
  readonly steps: number;
  readonly commands: number;
  /** A hash of the run. It is the same in every process and in every version of Node. */
  readonly digest: number;
  /** How often each transition of `allBranches` was taken. */
  readonly branchCounts: Int32Array;
  readonly history: readonly Operation[];
}

/** The outcome of a seed whose old cluster has not failed. */
export function joinOutcomes<Joined extends Omit<Outcome, 'history'>>(old: Joined, restored: Joined): Joined {
  const { failure, ticks, steps, digest, branchCounts } = restored;
  return {
    ...old,
    failure: failure && { ...failure, seen: `In the restored cluster: ${failure.seen}` },
    ticks: old.ticks + ticks,
    steps: old.steps + steps,
    digest: old.digest ^ digest,
    branchCounts: branchCounts.map((count, at) => count + (old.branchCounts[at] ?? 0)),
  };
}
