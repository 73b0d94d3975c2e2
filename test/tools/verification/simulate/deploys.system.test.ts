/** Typed machines in the simulator, with programs that change between restarts. */

import { expect, it } from 'vitest';
import { readCommandLine, replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { uneditedHostSimulator } from './recorded-seeds.ts';

const TICKS = 5000;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { deploys: true });

const { simulateHosts } = await uneditedHostSimulator();

it('a run with deploys is repeated by the command that the report prints', async () => {
  const again = readCommandLine(replayLine(6, TICKS, { deploys: true }, null).split(' ').slice(4));

  const first = await simulateHosts(planOf(6));
  const second = await simulateHosts(drawHostsPlan(again.seed, again.ticks, again.limits));

  expect(first.commands).toBeGreaterThan(100);
  expect(second).toEqual(first);
});
