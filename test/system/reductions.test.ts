/** The search, with all its reductions, gives the same verdicts as a naive explorer. */

import { expect, it } from 'vitest';
import { type Comparison, compareWithNaive, isContradiction } from './compare-with-naive.ts';

/** `SYSTEM_SEEDS=50000` tries more systems, and `SYSTEM_SEEDS=17,17` replays one. */
const [last = 600, first = 1] = (process.env.SYSTEM_SEEDS?.split(',').map(Number) ?? []).reverse();

it('generated systems get the verdicts of the naive explorer, for safety and liveness', () => {
  const all: (Comparison & { readonly seed: number })[] = [];

  for (let seed = first; seed <= last; seed += 1)
    for (const comparison of compareWithNaive(seed)) all.push({ ...comparison, seed });

  expect(all.filter(isContradiction)).toEqual([]);
  if (last - first < 500) return;
  // Agreement would mean little if either side rarely had a verdict, or always the same.
  const decided = all.filter(({ expected }) => expected !== 'open');
  expect(decided.length).toBeGreaterThan(0.6 * all.length);
  expect(decided.filter(({ actual }) => actual === 'open').length).toBeLessThan(0.01 * decided.length);
  for (const property of ['never', 'leadsTo'])
    for (const verdict of ['safe', 'unsafe'])
      expect(
        decided.filter((one) => one.property === property && one.actual === verdict).length,
      ).toBeGreaterThan(30);
});
