/** The simulator's operator wipes, restores and revives members by mistake. */

import { expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';

const TICKS = 30_000;
const SEEDS = 50;
const noBug: KnownBug = { id: 'none', name: 'no bug', why: '', changes: [] };

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { histories: true });

it.each([...bugsOfMode('histories')])('the product passes a seed that finds %s', async (id, bug) => {
  const { check, firstSeed } = bug.simulation;
  const broken = await editHostSimulator(bug);
  let seed = firstSeed;
  while ((await broken.simulateHosts(planOf(seed))).failure?.id !== check) {
    seed += 1;
    if (seed === firstSeed + SEEDS) throw new Error(`No seed finds ${id} by the check ${check}.`);
  }

  const { failure } = await (await editHostSimulator(noBug)).simulateHosts(planOf(seed));

  expect(failure, `seed ${seed}`).toBeNull();
});
