/** A worker process that plants one edit at a time and searches for a violation. */

import { serveTasks } from '../../../lib/worker-pool.ts';
import { cpuClock } from '../../search/cpu-budget.ts';
import { type Severity, severityOf } from '../../search/finding.ts';
import { plantedEdits } from './planted-edits.ts';
import { EditPlanter } from './search-edit.ts';

export interface EditTask {
  /** The index in `plantedEdits`. */
  readonly index: number;
  /** One search per seed, until a violation is found. */
  readonly seeds: readonly number[];
  /** Of each search. */
  readonly phases: number;
}

export interface SearchedEdit {
  /** The violated property, see spec/properties/invariants.ts and finding.ts. Null if none was found. */
  readonly violation: string | null;
  readonly severity: Severity | null;
  /** The description of the violation. */
  readonly seen: string | null;
  /** The seed of the last search. */
  readonly seed: number;
  /** CPU time of the last search. */
  readonly seconds: number;
  /** Random phases in the last search. */
  readonly phases: number;
}

const planter = new EditPlanter();

async function searchEdit({ index, seeds, phases: budget }: EditTask): Promise<SearchedEdit> {
  const search = await planter.plant(plantedEdits[index] as (typeof plantedEdits)[number]);
  let last: SearchedEdit | null = null;
  for (const seed of seeds) {
    const spentSeconds = cpuClock();
    // The first finding decides the judgement.
    const { finding, phases } = search({
      seed,
      phasesAfterFinding: 0,
      mayContinue: (done) => done < budget,
    });
    const { id = null, seen = null } = finding?.violation ?? {};
    last = {
      violation: id,
      severity: finding && severityOf(finding),
      seen,
      seed,
      seconds: spentSeconds(),
      phases,
    };
    if (id !== null) break;
  }
  return last as SearchedEdit;
}

serveTasks(searchEdit, () => planter.close());
