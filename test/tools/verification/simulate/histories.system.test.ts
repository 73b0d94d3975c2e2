/** The simulator's operator wipes, restores and revives members by mistake. */

import { expect, it } from 'vitest';
import { injectableHistoryBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';

const TICKS = 30_000;
const SEEDS = 50;
const noBug: KnownBug = { id: 'none', name: 'no bug', why: '', changes: [] };

/** Each bug, the check that finds it, and the seed at which the search begins, to save time. */
const stories = [
  ['stranger-is-admitted', 'stopped', 1],
  ['founds-beside-restored', 'token', 1],
  ['founds-beside-member', 'second cluster', 1],
  ['forced-beside-sibling', 'second cluster', 1],
  ['backup-compares-only-indexes', 'backup', 1],
  ['client-goes-back', 'token', 1],
] as const;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { histories: true });

it.each(stories)('the product passes a seed that finds %s', async (id, check, firstSeed) => {
  const broken = await editHostSimulator(injectableHistoryBugs.get(id) as KnownBug);
  let seed: number = firstSeed;
  while ((await broken.simulateHosts(planOf(seed))).failure?.id !== check) {
    seed += 1;
    if (seed === firstSeed + SEEDS) throw new Error(`No seed finds ${id} by the check ${check}.`);
  }

  const { failure } = await (await editHostSimulator(noBug)).simulateHosts(planOf(seed));

  expect(failure, `seed ${seed}`).toBeNull();
});
