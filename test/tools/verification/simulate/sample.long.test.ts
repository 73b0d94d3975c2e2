import { expect, it } from 'vitest';
import { failuresOf, runSeeds } from './seeds.ts';

const COUNT = 100;
const batches = Array.from({ length: 10 }, (_, at) => ({
  from: 1 + at * COUNT,
  count: COUNT,
  ticks: 10_000,
}));

/**
 * It fails until its cause is repaired, also without its older cluster version. A leader that may have only
 * one entry in flight commits, but some calls of its 18 clients get no response in time.
 */
const EXPECTED_FAILURE = { seed: 938, text: /^L4: \d+ calls are not answered.* --seed 938 / };

it.each(batches)('$count simulated clusters from seed $from stay safe, and recover', async (batch) => {
  const { seed, text } = EXPECTED_FAILURE;
  const hasSeed = batch.from <= seed && seed < batch.from + batch.count;

  expect(failuresOf(await runSeeds(batch), batch)).toEqual(hasSeed ? [expect.stringMatching(text)] : []);
});
