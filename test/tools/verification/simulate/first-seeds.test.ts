/** A few short runs of real nodes and hosts, for the default tier. The other files here search for bugs. */

import { expect, it } from 'vitest';
import { simulateHosts } from '../../../../tools/verification/simulate/hosts/host-simulation.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';

const TICKS = 2000;

it.each([
  ['hosts with a table', 1, { hosts: 'tables', servers: 3, clients: 2 }],
  ['deploys of typed machines, a backup under load, and its restore', 3, { deploys: true, restore: true }],
] as const)('%s pass seed %i', async (_, seed, limits) => {
  const { failure, commands } = await simulateHosts(drawHostsPlan(seed, TICKS, limits));

  expect(failure).toBeNull();
  expect(commands).toBeGreaterThan(0);
});
