/** Searches variants, and compares the findings with their documented verdicts. */

import { afterAll, describe, expect, it } from 'vitest';
import { severityOf } from '../../../tools/verification/search/finding.ts';
import { isExpected, plantedEdits } from '../../../tools/verification/verify/self-check/planted-edits.ts';
import { EditPlanter } from '../../../tools/verification/verify/self-check/search-edit.ts';

/** A safe variant is searched for this long. */
const SAFE_PHASES = 3_000;
const SEARCH_PHASES = 20_000;

/** One variant for each of the verdicts unsafe, stuck and safe. The long tier has the others. */
export const SAMPLE = ['long-lease', 'exercises/only-voters-vote', 'exercises/late-pre-vote'];

export function describeVerdicts(names: readonly string[]): void {
  describe('the generator accepts the variant, and the verdict of the pages is right for', () => {
    const planter = new EditPlanter();
    afterAll(() => planter.close());
    const planted = plantedEdits.filter(({ id }) => names.includes(id));

    it.for(planted)('$id $name', async (edit, { skip }) => {
      const notice = edit.staleNotice?.() ?? null;
      if (notice !== null) skip(notice);
      const isSafe = edit.verdict.startsWith('safe');
      const phases = isSafe ? SAFE_PHASES : SEARCH_PHASES;
      const search = await planter.plant(edit);

      const { finding } = search({
        seed: 1,
        phasesAfterFinding: isSafe ? phases : 0,
        mayContinue: (taken) => taken < phases,
      });

      expect(
        isExpected(edit.verdict, finding && severityOf(finding), finding?.violation.id ?? null),
        finding?.violation.seen,
      ).toBe(true);
    });
  });
}
