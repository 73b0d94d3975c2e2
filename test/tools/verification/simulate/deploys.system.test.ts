/** Typed machines in the simulator, with programs that change between restarts. */

import { describe, expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { readCommandLine, replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { runThatFinds, uneditedHostSimulator } from './recorded-seeds.ts';

const TICKS = 5000;
const SEEDS = 200;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { deploys: true });
/** A call that never ends is repeated for all of `workTicks`, which takes long. */
const impatient = (seed: number) => ({ ...planOf(seed), workTicks: 30_000 });

const { simulateHosts } = await uneditedHostSimulator();

describe('typed machines pass a seed in which the simulator finds the bug', () => {
  it.each([...bugsOfMode('deploys')])('%s', async (_, bug) => {
    const edited = await editHostSimulator(bug);
    const { seed } = await runThatFinds(bug, SEEDS, (one) => edited.simulateHosts(impatient(one)));

    expect((await simulateHosts(impatient(seed))).failure, `seed ${seed}`).toBeNull();
  });
});

it('a run with deploys is repeated by the command that the report prints', async () => {
  const again = readCommandLine(replayLine(6, TICKS, { deploys: true }, null).split(' ').slice(4));

  const first = await simulateHosts(planOf(6));
  const second = await simulateHosts(drawHostsPlan(again.seed, again.ticks, again.limits));

  expect(first.commands).toBeGreaterThan(100);
  expect(second).toEqual(first);
});
