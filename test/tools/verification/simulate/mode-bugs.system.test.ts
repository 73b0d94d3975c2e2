/** The known bugs of those modes of the simulator whose runs take seconds. */

import { expect, it } from 'vitest';
import { bugsOfMode } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { sampleOf } from '../../../setup/tier.ts';
import { runThatFinds, uneditedHostSimulator } from './recorded-seeds.ts';

/** `seeds` are tried if the recorded seed no longer finds a bug. */
const modes = [
  {
    mode: 'actors',
    seeds: 100,
    planOf: (seed: number) => drawHostsPlan(seed, 10_000, { deploys: true, actors: true }),
  },
  {
    mode: 'deploys',
    seeds: 200,
    // A call that never ends is repeated for all of `workTicks`, which takes long.
    planOf: (seed: number) => ({ ...drawHostsPlan(seed, 5000, { deploys: true }), workTicks: 30_000 }),
  },
  {
    mode: 'histories',
    seeds: 50,
    planOf: (seed: number) => drawHostsPlan(seed, 30_000, { histories: true }),
  },
  { mode: 'life', seeds: 100, planOf: (seed: number) => drawHostsPlan(seed, 30_000, { life: true }) },
  { mode: 'slow', seeds: 50, planOf: (seed: number) => drawHostsPlan(seed, 30_000, { slow: true }) },
  { mode: 'on-disk', seeds: 100, planOf: (seed: number) => drawHostsPlan(seed, 10_000, { onDisk: true }) },
] as const;

// The runs of `on-disk` test crashes, which CI does not sample.
for (const { mode, seeds, planOf } of modes)
  it.each(sampleOf([...bugsOfMode(mode)], { oneIn: mode === 'on-disk' ? 1 : 10 }))(
    `--${mode} passes a seed that finds %s`,
    async (_, bug) => {
      const edited = await editHostSimulator(bug);
      const { seed } = await runThatFinds(bug, seeds, (one) => edited.simulateHosts(planOf(one)));

      const { failure } = await (await uneditedHostSimulator()).simulateHosts(planOf(seed));

      expect(failure, `seed ${seed}`).toBeNull();
    },
  );
