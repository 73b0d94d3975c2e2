/** The simulator finds the first known bug of each mode in mode-bugs.ts. The long tier has the others. */

import { describe, expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { describeModeBugs, modes } from './mode-bugs.ts';
import { uneditedHostSimulator } from './recorded-seeds.ts';

describeModeBugs((bugs) => bugs.slice(0, 1));

// These seeds would show it if the product got one of the other bugs.
describe.each(modes)('the unedited product in the mode $mode', ({ mode, planOf }) => {
  const seeds = new Set([...bugsOfMode(mode).values()].map(({ simulation }) => simulation.firstSeed));

  it.each([...seeds].slice(1))('passes the recorded seed %i', async (seed) => {
    const { simulateHosts } = await uneditedHostSimulator();

    expect((await simulateHosts(planOf(seed))).failure).toBeNull();
  });
});
