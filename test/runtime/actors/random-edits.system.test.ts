/** No edit of a chart gives a stored child or timer another role. */

import { expect, it } from 'vitest';
import { byTier } from '../../setup/tier.ts';
import { checkEdits } from './random-edits.ts';

const COUNT = 100;
const firstSeeds = Array.from({ length: byTier({ system: 1, long: 30 }) }, (_, at) => 1 + at * COUNT);

it.each(firstSeeds)('the edits from seed %i go on rightly, or are refused', async (seed) => {
  expect(await checkEdits(seed, COUNT)).toBeGreaterThan(COUNT / 2);
});

it('a finished child does not go on as the invoke that has taken its position: seed 257', async () => {
  expect(await checkEdits(257, 1)).toBe(1);
});
