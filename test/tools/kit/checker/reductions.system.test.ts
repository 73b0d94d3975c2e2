/** The search, with all its reductions, gives the same verdicts as a naive explorer. */

import { expect, it } from 'vitest';
import { byTier } from '../../../setup/tier.ts';
import { type Comparison, compareWithNaive, isContradiction } from './compare-with-naive.ts';

/** `SYSTEM_SEEDS=50000` tries more systems, and `SYSTEM_SEEDS=17,17` replays one. */
const [last = byTier({ system: 1000, long: 3000 }), first = 1] = (
  process.env.SYSTEM_SEEDS?.split(',').map(Number) ?? []
).reverse();

it('generated systems get the verdicts of the naive explorer, for safety and liveness', () => {
  const all: Comparison[] = [];

  for (let seed = first; seed <= last; seed += 1) {
    const comparisons = compareWithNaive(seed);
    expect(comparisons.filter(isContradiction), `seed ${seed}`).toEqual([]);
    all.push(...comparisons);
  }

  const systems = last - first + 1;
  if (systems < 1000) return;
  // Agreement would mean little if either side rarely had a verdict, or always the same.
  const countOf = (property: string, verdict: string) =>
    all.filter((one) => one.property === property && one.actual === verdict).length;
  expect(all.filter(({ actual }) => actual === 'open').length).toBeLessThan(0.01 * all.length);
  expect(countOf('never', 'safe')).toBeGreaterThan(0.35 * systems);
  expect(countOf('never', 'unsafe')).toBeGreaterThan(0.9 * systems);
  expect(countOf('leadsTo', 'safe')).toBeGreaterThan(0.3 * systems);
  expect(countOf('leadsTo', 'unsafe')).toBeGreaterThan(0.07 * systems);
  expect(countOf('agree', 'unsafe')).toBeGreaterThan(0.005 * systems);
});
