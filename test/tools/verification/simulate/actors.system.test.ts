/**
 * Durable actors in the simulator: two versions at once, absent workers, hanging effects and wrong clocks.
 */

import { expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';

const TICKS = 10_000;
const SEEDS = 100;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { deploys: true, actors: true });
const { simulateHosts } = await editHostSimulator({ id: 'none', name: 'no bug', why: '', changes: [] });

it.each([...bugsOfMode('actors')])('actors pass a seed that finds %s', async (id, bug) => {
  const { check, firstSeed } = bug.simulation;
  const edited = await editHostSimulator(bug);
  let seed = firstSeed;
  while ((await edited.simulateHosts(planOf(seed))).failure?.id !== check) {
    seed += 1;
    if (seed === firstSeed + SEEDS) throw new Error(`No seed finds ${id} by the check ${check}.`);
  }

  expect((await simulateHosts(planOf(seed))).failure, `seed ${seed}`).toBeNull();
});
