import { expect, it } from 'vitest';
import { byTier, sampleOf } from './tier.ts';

const sample = sampleOf([1, 2, 3, 4], { oneIn: 3 });

it('sizes follow the tier, both when a file loads and when a test runs', ({ task }) => {
  const expected = task.file.projectName?.startsWith('long:') ? [[1, 2, 3, 4], 9] : [[1, 4], 2];

  expect([sample, byTier({ system: 2, long: 9 })]).toEqual(expected);
});
