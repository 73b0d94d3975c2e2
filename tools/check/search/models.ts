/** The searches for those parts of the specification that are outside the server's chart. */

import type { SeededRandom } from '../../lib/seeded-random.ts';
import { diskModel } from './models/disk-model.ts';
import { forcedClusterModel } from './models/forced-cluster-model.ts';
import { lockModel } from './models/lock-model.ts';
import { quorumModel } from './models/quorum-model.ts';
import { type ModelFinding, searchModel } from './models/random-runs.ts';
import { isLockBranch } from './searched-branches.ts';

export type { ModelFinding };

/** Called once per round of the search. It adds the transitions that it takes to `taken`. */
export type Model = (options: {
  readonly random: SeededRandom;
  readonly affected: ReadonlySet<number>;
  readonly taken: Set<number>;
}) => ModelFinding | null;

/** The runs of each model per round. They take a few milliseconds. */
const RUNS = 20;
/** Replaces RUNS for locks, if the edit affects the lock request chart. */
const AFFECTED_LOCK_RUNS = 400;

export const models: readonly Model[] = [
  ({ random, affected, taken }) => {
    const runs = [...affected].some(isLockBranch) ? AFFECTED_LOCK_RUNS : RUNS;
    return searchModel(lockModel, { random, runs, taken });
  },
  ({ random, taken }) => searchModel(diskModel, { random, runs: RUNS, taken }),
  ({ random, taken }) => searchModel(forcedClusterModel, { random, runs: RUNS, taken }),
];

const QUORUM_RUNS = 500;

/** Called last: where a wrong quorum also affects a small cluster, a run of that shows its consequence. */
export const searchQuorums = (random: SeededRandom): ModelFinding | null =>
  searchModel(quorumModel, { random, runs: QUORUM_RUNS, taken: new Set() });
