/** The simulator's operator wipes, restores and revives members by mistake. */

import { expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { runThatFinds, uneditedHostSimulator } from './recorded-seeds.ts';

const TICKS = 30_000;
const SEEDS = 50;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { histories: true });

it.each([...bugsOfMode('histories')])('the product passes a seed that finds %s', async (_, bug) => {
  const broken = await editHostSimulator(bug);
  const { seed } = await runThatFinds(bug, SEEDS, (one) => broken.simulateHosts(planOf(one)));

  const { failure } = await (await uneditedHostSimulator()).simulateHosts(planOf(seed));

  expect(failure, `seed ${seed}`).toBeNull();
});
