/** The simulator's checks of slow links and disks, and of hints that a peer is gone. */

import { expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator, editSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { drawPlan } from '../../../../tools/verification/simulate/plan.ts';
import { simulate } from '../../../../tools/verification/simulate/simulation.ts';
import { firstFailure } from './first-failure.ts';
import { runThatFinds, uneditedHostSimulator } from './recorded-seeds.ts';

const TICKS = 30_000;
const SEEDS = 50;
const noBug: KnownBug = { id: 'none', name: 'no bug', why: '', changes: [] };

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { slow: true });

it.each([...bugsOfMode('slow')])('the product passes a seed that finds %s', async (_, bug) => {
  const broken = await editHostSimulator(bug);
  const { seed } = await runThatFinds(bug, SEEDS, (one) => broken.simulateHosts(planOf(one)));

  const { failure } = await (await uneditedHostSimulator()).simulateHosts(planOf(seed));

  expect(failure, `seed ${seed}`).toBeNull();
});

it('a wrong hint that the leader is gone must not end its lease (thesis §6.4.1)', async () => {
  const ticks = 2500;
  const seeds = Array.from({ length: 300 }, (_, at) => at + 1).filter((seed) => {
    const { transport, leaseReads } = drawPlan(seed, ticks);
    return transport.hints && leaseReads !== null;
  });
  const from = 'return leaseLimits !== null &&';
  const changes = [{ path: 'spec/rules/takeover.ts', from, to: 'return false &&' }];
  const { simulate: run } = await editSimulator({ ...noBug, id: 'hint-ends-a-lease', changes });

  const { outcome } = await firstFailure(seeds, { ticks, run });

  expect(outcome?.failure?.id).toBe('lease');
  expect((await simulate(drawPlan(outcome?.seed as number, ticks))).failure).toBeNull();
});
