/** The unedited product on the first seeds of each mode. sample.system.test.ts has the default mode. */

import { expect, it } from 'vitest';
import { byTier } from '../../../setup/tier.ts';
import { runFlags } from './run-flags.ts';

const MODES = [
  '--groups --ticks 10000',
  '--tables --ticks 10000',
  '--tables --restore --ticks 3000',
  '--deploys',
  '--deploys --restore --ticks 3000',
  '--actors',
  '--histories',
  '--slow',
  '--on-disk',
];
const runs = byTier({
  // failing-seeds.system.test.ts and slow.system.test.ts run the other modes.
  system: ['--on-disk --seed 1'],
  long: MODES.flatMap((mode) => [1, 2, 3].map((seed) => `${mode} --seed ${seed}`)),
});

it.each(runs)('npm run simulate -- --runs 1 %s passes', async (flags) => {
  const { failure, ticks } = await runFlags(flags);

  expect(failure).toBeNull();
  expect(ticks).toBeGreaterThan(0);
});
