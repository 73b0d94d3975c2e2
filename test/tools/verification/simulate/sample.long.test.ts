import { expect, it } from 'vitest';
import { failuresOf, runSeeds } from './seeds.ts';

const COUNT = 100;
const batches = Array.from({ length: 2 }, (_, at) => ({
  from: 1 + at * COUNT,
  count: COUNT,
  ticks: 10_000,
}));

it.each(batches)('$count simulated clusters from seed $from stay safe, and recover', async (batch) => {
  expect(failuresOf(await runSeeds(batch), batch)).toEqual([]);
});
