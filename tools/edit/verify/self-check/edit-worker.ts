/** A worker process that plants one edit at a time and searches for a violation. */

import { ATTACK_RUNS } from '../../../cluster/search/attack-search.ts';
import { plantedEdits } from './planted-edits.ts';
import { EditPlanter } from './search-edit.ts';

export interface EditTask {
  /** The index in `plantedEdits`. */
  readonly index: number;
  /** One search per seed, until a violation is found. */
  readonly seeds: readonly number[];
  /** CPU time per search. */
  readonly seconds: number;
}

export interface SearchedEdit {
  /** The violated property, see spec/invariants.ts and finding.ts. Null if none was found. */
  readonly violation: string | null;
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

async function searchEdit({ index, seeds, seconds }: EditTask): Promise<SearchedEdit> {
  const search = await planter.plant(plantedEdits[index] as (typeof plantedEdits)[number]);
  let last: SearchedEdit | null = null;
  for (const seed of seeds) {
    const spentSeconds = cpuClock();
    const { harm, phases } = search({
      seed,
      attackRuns: ATTACK_RUNS,
      mayContinue: within(seconds, spentSeconds),
    });
    const { id = null, seen = null } = harm?.violation ?? {};
    last = { violation: id, seen, seed, seconds: spentSeconds(), phases };
    if (id !== null) break;
  }
  return last as SearchedEdit;
}

function cpuClock(): () => number {
  const before = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  };
}

/** The number of phases between two checks of the CPU time. */
const PHASES_BETWEEN = 256;

function within(seconds: number, spentSeconds: () => number): (phases: number) => boolean {
  let isOver = false;
  return (phases) => {
    if (phases % PHASES_BETWEEN === 0) isOver = spentSeconds() >= seconds;
    return !isOver;
  };
}

process.on('message', async (task: EditTask) => {
  process.send?.(await searchEdit(task));
});
process.on('disconnect', () => {
  planter.close();
  process.exit();
});
