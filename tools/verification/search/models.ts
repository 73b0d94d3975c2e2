/** The searches for those parts of the specification that are outside the server's chart. */

import type { SeededRandom } from '../../lib/seeded-random.ts';
import { admissionModel } from './models/admission-model.ts';
import { diskModel } from './models/disk-model.ts';
import { forcedClusterModel } from './models/forced-cluster-model.ts';
import { lockModel } from './models/lock-model.ts';
import { migrationModel } from './models/migration-model.ts';
import { quorumModel } from './models/quorum-model.ts';
import {
  type ModelFinding,
  type ModelOptions,
  type RandomModel,
  searchModel,
  tell,
} from './models/random-runs.ts';
import type { ChartName } from './searched-branches.ts';

export type { ModelFinding };

const models: readonly (readonly [ChartName, RandomModel<unknown, unknown>])[] = [
  ['lock request', lockModel],
  ['migration', migrationModel],
  ['server', diskModel],
  ['server', forcedClusterModel],
];

/** One round of the models that belong to these charts. */
export const searchModels = (charts: readonly ChartName[], options: ModelOptions): readonly ModelFinding[] =>
  models.flatMap(([chart, model]) => (charts.includes(chart) && searchModel(model, options)) || []);

/** Its runs are much longer than those of the other models, so it has a budget of its own. */
export const searchAdmission = (options: ModelOptions): ModelFinding | null =>
  searchModel(admissionModel, options);

/** Replays the run of a finding, and returns its lines and what it breaks now. */
export function replayModel({ model, run, isLemma }: ModelFinding) {
  const all = [...models.map(([, one]) => one), admissionModel, quorumModel];
  const replayed = all.find(({ name }) => name === model) as RandomModel<unknown, unknown>;
  const { journal, lines } = tell(replayed, run, isLemma);
  return { lines, violation: isLemma ? journal.brokenLemma : journal.violation };
}

const QUORUM_RUNS = 500;

/** Called last: where a wrong quorum also affects a small cluster, a run of that shows its consequence. */
export const searchQuorums = (random: SeededRandom): ModelFinding | null =>
  searchModel(quorumModel, { random, runs: QUORUM_RUNS, taken: new Set() });
