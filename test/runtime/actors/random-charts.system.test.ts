/** To replay a failure, run the file that failed with `-t 'seed 17$'`. CHART_SEEDS sets the number of seeds. */

import { it } from 'vitest';
import { byTier } from '../../setup/tier.ts';
import { compareWithXState } from './compare-with-xstate.ts';

const seeds = Array.from(
  { length: Number(process.env.CHART_SEEDS ?? byTier({ system: 12, long: 90 })) },
  (_, index) => index + 1,
);

it.each(seeds)("a durable actor has the states and effects of XState's own: seed %i", compareWithXState);
