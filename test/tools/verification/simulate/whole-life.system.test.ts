/** `npm run simulate -- --life`. */

import { expect, it } from 'vitest';
import { readCommandLine, replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { byTier } from '../../../setup/tier.ts';
import { runFlags } from './run-flags.ts';

const seeds = Array.from({ length: byTier({ system: 1, long: 15 }) }, (_, at) => at + 1);

it.each(seeds)('npm run simulate -- --runs 1 --life --seed %i passes', async (seed) => {
  const { failure, commands } = await runFlags(`--life --seed ${seed}`);

  expect(failure).toBeNull();
  expect(commands).toBeGreaterThan(0);
});

it('the replay command of a seed repeats its steps at the same ticks', async () => {
  const flags = '--life --seed 1 --ticks 15000';
  const { seed, ticks, limits } = readCommandLine(flags.split(' '));
  const first = await runFlags(flags);

  const replay = await runFlags(replayLine(seed, ticks, limits, null).replace('npm run simulate -- ', ''));

  expect([replay.digest, replay.ticks]).toEqual([first.digest, first.ticks]);
});
