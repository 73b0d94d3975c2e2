import { afterEach, describe, expect, it, vi } from 'vitest';
import { ALL_ASPECTS } from '../../../../spec/properties/server-changes.ts';
import { bugsOfMode, simulatedBug } from '../../../../tools/verification/bugs/all-bugs.ts';
import { type EditedSimulator, editSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { changesOf } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawPlan } from '../../../../tools/verification/simulate/plan.ts';
import { simulate } from '../../../../tools/verification/simulate/simulation.ts';
import { byTier, sampleOf } from '../../../setup/tier.ts';
import { firstFailure } from './first-failure.ts';
import { runThatFinds } from './recorded-seeds.ts';
import { foundIn } from './seeds.ts';

const ticks = 2500;

const seedsFrom = (first: number, count: number) =>
  Array.from({ length: count }, (_, offset) => first + offset);

/** Makes every step report that every aspect has changed. */
function askEveryInvariant({ ServerChanges }: EditedSimulator): void {
  const { update } = ServerChanges.prototype;
  vi.spyOn(ServerChanges.prototype, 'update').mockImplementation(function (
    this: InstanceType<typeof ServerChanges>,
    ...parameters
  ) {
    update.apply(this, parameters);
    return ALL_ASPECTS;
  });
}

afterEach(() => vi.restoreAllMocks());

describe('an injected bug is found, in the very step in which asking every invariant finds it:', () => {
  it.each(sampleOf([...bugsOfMode('cluster')], { oneIn: 20 }))('%s', async (_, bug) => {
    const simulator = await editSimulator(bug);
    const { simulate: run } = simulator;
    const outcome = await runThatFinds(bug, 60, (seed) => run(drawPlan(seed, ticks)));

    askEveryInvariant(simulator);

    expect(foundIn(await run(drawPlan(outcome.seed, ticks)))).toEqual(foundIn(outcome));
  });
});

it('the unedited product passes the seeds that find known bugs', async () => {
  const seeds = new Set([...bugsOfMode('cluster').values()].map(({ simulation }) => simulation.firstSeed));

  for (const seed of sampleOf([...seeds], { oneIn: 4 }))
    expect((await simulate(drawPlan(seed, ticks))).failure, `seed ${seed}`).toBeNull();
});

describe('changes of one voter without a joint configuration', () => {
  it('are no fault as long as the leader has committed something in its term (thesis §4.1)', async () => {
    const tooEarly = simulatedBug('single-server-changes-too-early');
    const changes = changesOf(tooEarly).filter(({ path }) => path !== 'spec/machines/leader.ts');
    const { simulate: run } = await editSimulator({ ...tooEarly, changes });

    const { outcome } = await firstFailure(seedsFrom(40, byTier({ system: 3, long: 20 })), { ticks, run });

    expect(outcome).toBeNull();
  });
});
