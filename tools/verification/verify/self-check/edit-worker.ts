/** A worker process that plants one edit at a time and searches for a violation. */

import { serveTasks } from '../../../lib/worker-pool.ts';
import { cpuClock } from '../../search/cpu-budget.ts';
import { type Severity, severityOf } from '../../search/finding.ts';
import type { SearchPlan } from '../safety/search-worker.ts';
import { plantedEdits } from './planted-edits.ts';
import { EditPlanter } from './search-edit.ts';

export interface EditTask {
  /** The index in `plantedEdits`. */
  readonly index: number;
  /** They run until a violation is found. */
  readonly plans: readonly SearchPlan[];
}

export interface SearchedEdit {
  /** The violated property, see spec/properties/invariants.ts and finding.ts. Null if none was found. */
  readonly violation: string | null;
  readonly severity: Severity | null;
  /** The description of the violation. */
  readonly seen: string | null;
  /** The seed of the last search. */
  readonly seed: number;
  /** True if the last search knew the edit, as `verify` does only from git. */
  readonly isNearEdit: boolean;
  /** CPU time of the last search. */
  readonly seconds: number;
  /** Random phases in the last search. */
  readonly phases: number;
}

const planter = new EditPlanter();

async function searchEdit({ index, plans }: EditTask): Promise<SearchedEdit> {
  const edit = plantedEdits[index] as (typeof plantedEdits)[number];
  const search = await planter.plant(edit);
  let last: SearchedEdit | null = null;
  for (const { seed, phases: budget, near } of plans) {
    const spentSeconds = cpuClock();
    const { finding, phases } = search(
      {
        seed,
        // The first finding decides, unless it is expected and must not lead to a violation.
        phasesAfterFinding: edit.verdict === 'safe, but outside the proof' ? budget : 0,
        mayContinue: (done) => done < budget,
      },
      near === 'edit',
    );
    const { id = null, seen = null } = finding?.violation ?? {};
    last = {
      violation: id,
      severity: finding && severityOf(finding),
      seen,
      seed,
      isNearEdit: near === 'edit',
      seconds: spentSeconds(),
      phases,
    };
    if (id !== null) break;
  }
  return last as SearchedEdit;
}

serveTasks(searchEdit, () => planter.close());
