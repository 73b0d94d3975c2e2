/**
 * Durable actors in the simulator: two versions at once, absent workers, hanging effects and wrong clocks.
 */

import { expect, it } from 'vitest';
import { injectableActorBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';

const TICKS = 10_000;
const SEEDS = 100;

/** Each bug, the check that finds it, and the seed at which the search begins, to save time. */
const stories = [
  ['tasks-have-no-version', 'money', 1],
  ['data-not-migrated', 'money', 1],
  ['promise-starts-late', 'too late', 6],
  ['actions-overtake', 'outbox', 1],
  ['mail-dropped', 'money', 1],
  ['own-clock-trusted', 'timer', 1],
] as const;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { deploys: true, actors: true });
const { simulateHosts } = await editHostSimulator({ id: 'none', name: 'no bug', why: '', changes: [] });

it.each(stories)('actors pass a seed that finds %s', async (bug, check, firstSeed) => {
  const edited = await editHostSimulator(injectableActorBugs.get(bug) as KnownBug);
  let seed: number = firstSeed;
  while ((await edited.simulateHosts(planOf(seed))).failure?.id !== check) {
    seed += 1;
    if (seed === firstSeed + SEEDS) throw new Error(`No seed finds ${bug} by the check ${check}.`);
  }

  expect((await simulateHosts(planOf(seed))).failure, `seed ${seed}`).toBeNull();
});

it('every bug of actors has such a test', () => {
  expect(stories.map(([bug]) => bug)).toEqual([...injectableActorBugs.keys()]);
});
