/** Which of the parallel searches decide the first report. */

import { expect, it } from 'vitest';
import type { Severity } from '../../../../tools/verification/search/finding.ts';
import {
  merged,
  type Result,
  type SearchProcess,
  searchesOfTree,
  searchSafety,
} from '../../../../tools/verification/verify/safety/search-safety.ts';
import type { ReportedFinding } from '../../../../tools/verification/verify/safety/search-worker.ts';

/** A process that the test moves on by hand. */
class Searcher {
  isKilled = false;
  reach: (phases: number) => void = () => undefined;
  stall: () => void = () => undefined;
  #end: (result: Result | null) => void = () => undefined;

  run(...[, onProgress, options]: Parameters<SearchProcess['run']>): Promise<Result | null> {
    this.reach = onProgress;
    this.stall = () => options?.onFinding?.({ severity: 'liveness' } as ReportedFinding);
    return new Promise((resolve) => {
      this.#end = resolve;
    });
  }

  kill(): void {
    this.isKilled = true;
    this.#end(null);
  }

  async find(severity: Severity, phases: number): Promise<void> {
    this.#end({
      phases,
      counterexample: { severity },
      brokenInvariants: [],
      comparison: null,
    } as unknown as Result);
  }
}

function start() {
  const [one, other] = [new Searcher(), new Searcher()];
  return { one, other, results: searchSafety([one, other], searchesOfTree, () => undefined) };
}

it('a broken lemma stops the other search only once that has gone further', async () => {
  const { one, other, results } = start();

  await one.find('lemma', 2200);
  other.reach(2000);
  expect(other.isKilled).toBe(false);
  other.reach(2500);

  expect(other.isKilled).toBe(true);
  expect(await results).toMatchObject([{ phases: 2200 }]);
});

it('a search that has found a stall is not stopped by the lemma of the other', async () => {
  const { one, other } = start();

  other.stall();
  await one.find('lemma', 2200);
  other.reach(2500);

  expect(other.isKilled).toBe(false);
});

it('the lemma after the fewest phases is reported, even if its process is the slower one', async () => {
  const { one, other, results } = start();

  await one.find('lemma', 9000);
  await other.find('lemma', 2200);

  expect(await results).toMatchObject([{ phases: 2200 }]);
});

it.each(['safety', 'liveness'] as const)(
  'a %s violation is kept, however late it was found',
  async (severity) => {
    const { one, other, results } = start();

    await one.find('lemma', 2200);
    await other.find(severity, 2400);

    expect(merged(await results).counterexample).toMatchObject({ severity });
  },
);
