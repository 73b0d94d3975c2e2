/**
 * Durable actors in the simulator: two versions at once, absent workers, hanging effects and wrong clocks.
 */

import { expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { runThatFinds, uneditedHostSimulator } from './recorded-seeds.ts';

const TICKS = 10_000;
const SEEDS = 100;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { deploys: true, actors: true });
const { simulateHosts } = await uneditedHostSimulator();

it.each([...bugsOfMode('actors')])('actors pass a seed that finds %s', async (_, bug) => {
  const edited = await editHostSimulator(bug);
  const { seed } = await runThatFinds(bug, SEEDS, (one) => edited.simulateHosts(planOf(one)));

  expect((await simulateHosts(planOf(seed))).failure, `seed ${seed}`).toBeNull();
});
