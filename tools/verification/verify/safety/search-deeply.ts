/**
 * Long searches for a violation that users would see, after an undecided verdict or with `--deep`. They are
 * numbered by their seeds, and independent, so any machine can run any of them.
 */

import { availableParallelism } from 'node:os';
import { type Shard, shareOf } from '../../../lib/shard.ts';
import { isFinal, type Severity } from '../../search/finding.ts';
import { type PreparedSearch, type Result, SearchProcess } from './search-safety.ts';
import type { ReportedFinding, SearchPlan } from './search-worker.ts';

export interface DeepOptions extends Pick<SearchPlan, 'brokenRun' | 'endsAtMs'> {
  /** Of all shards together. It may be infinite. */
  readonly searches: number;
  readonly shard: Shard;
  /** Of each search. */
  readonly phases: number;
}

export interface DeepSearch {
  readonly seed: number;
  readonly phases: number;
  /** The number of transitions that it took. */
  readonly transitions: number;
  /** The id of the property or lemma. Null if the search found nothing. */
  readonly violation: string | null;
  readonly severity: Severity | null;
}

interface DeepEvents {
  /** Gets the phases of all searches so far. */
  readonly onProgress: (phases: number) => void;
  readonly onFinding: (finding: ReportedFinding) => void;
}

/** Many edits only stall the cluster, so a liveness violation leaves this many searches for a worse one. */
const SEARCHES_AFTER_STALL = 6;

const summaryOf = (seed: number, { phases, branches, counterexample }: Result): DeepSearch => ({
  seed,
  phases,
  transitions: branches.length,
  violation: counterexample?.violation.id ?? null,
  severity: counterexample?.severity ?? null,
});

function hasOnlyStalled(searches: readonly DeepSearch[]): boolean {
  const stall = searches.findIndex(({ severity }) => severity === 'liveness');
  return stall >= 0 && searches.length > stall + SEARCHES_AFTER_STALL;
}

/** Returns the searches that have ended. Ctrl-C ends all of them, as a safety violation does. */
export async function searchDeeply(
  prepared: PreparedSearch,
  { searches: wanted, shard, ...plan }: DeepOptions,
  { onProgress, onFinding }: DeepEvents,
): Promise<readonly DeepSearch[]> {
  const searches: DeepSearch[] = [];
  const children = Array.from(
    { length: Math.min(availableParallelism(), wanted) },
    () => new SearchProcess(prepared),
  );
  const done = new Map<number, number>();
  const indexes = shareOf(wanted, shard);
  const count = (index: number, phases: number) =>
    onProgress([...done.set(index, phases).values()].reduce((sum, one) => sum + one));
  const stop = () => {
    indexes.return();
    for (const child of children) child.kill();
  };
  const runSearches = async (child: SearchProcess) => {
    for (const index of indexes) {
      const task = { ...plan, seed: index + 1, isDeep: true, near: 'edit' } as const;
      const result = await child.run(task, (phases) => count(index, phases), { onFinding });
      if (result === null) return;
      const found = result.counterexample;
      count(index, result.phases);
      searches.push(summaryOf(task.seed, result));
      if (found !== null) onFinding(found);
      if ((found !== null && isFinal(found)) || hasOnlyStalled(searches)) stop();
      if (Date.now() >= (plan.endsAtMs ?? Infinity)) return;
    }
  };
  // A search that is evicted from its machine must not look as if it were complete.
  const abort = () => {
    process.exitCode = 143;
    stop();
  };
  process.on('SIGINT', stop).on('SIGTERM', abort);
  try {
    await Promise.all(children.map(runSearches));
  } finally {
    stop();
    process.off('SIGINT', stop).off('SIGTERM', abort);
  }
  return searches.sort((one, other) => one.seed - other.seed);
}
