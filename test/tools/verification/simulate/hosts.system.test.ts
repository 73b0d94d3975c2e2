/** Hosts with groups and tables in the simulator. */

import { describe, expect, it } from 'vitest';
import { bugsOfMode, simulatedBug } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { readCommandLine, replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import { sampleOf } from '../../../setup/tier.ts';
import { stories } from './host-stories.ts';
import { runThatFinds, uneditedHostSimulator } from './recorded-seeds.ts';

const SEED = 1;
const SEEDS = 200;

const { simulateHosts } = await uneditedHostSimulator();

describe('hosts keep each promise, on the seed that finds a bug which breaks it:', () => {
  it.each(stories.map((story) => [story.promise, story] as const))('%s', async (_, { bug, planOf }) => {
    const { firstSeed } = simulatedBug(bug).simulation;

    expect((await simulateHosts(planOf(firstSeed))).failure, `seed ${firstSeed}`).toBeNull();
  });
});

describe('the simulator finds the bug of a story:', () => {
  it.each(sampleOf(stories, { oneIn: 12 }).map((story) => [story.bug, story] as const))(
    '%s',
    async (id, { planOf }) => {
      const bug = simulatedBug(id);
      const edited = await editHostSimulator(bug);

      const { seed, failure } = await runThatFinds(bug, SEEDS, (one) => edited.simulateHosts(planOf(one)));

      expect(failure).not.toBeNull();
      // The product has passed the recorded seed above.
      if (seed !== bug.simulation.firstSeed) expect((await simulateHosts(planOf(seed))).failure).toBeNull();
    },
  );

  it('every bug of hosts has such a test', () => {
    expect(stories.map(({ bug }) => bug).toSorted()).toEqual([...bugsOfMode('tables').keys()].toSorted());
  });
});

describe('a run with a table', () => {
  it('is repeated by the command that the report prints, with the same trace', async () => {
    const limits = { hosts: 'tables', servers: 3, clients: 2 } as const;
    const command = replayLine(SEED, 1000, limits, null);
    const again = readCommandLine(command.split(' ').slice(4));
    const plans = [drawHostsPlan(SEED, 1000, limits), drawHostsPlan(again.seed, again.ticks, again.limits)];
    const runs = [];

    for (const plan of plans) {
      const lines: string[] = [];
      const { failure, digest, history } = await simulateHosts(plan, { trace: (line) => lines.push(line) });
      runs.push({ failure, digest, calls: history.length, trace: lines.join('\n') });
    }

    expect(runs[0]?.failure, command).toBeNull();
    expect(runs[0]?.calls).toBeGreaterThan(20);
    expect(runs[1]).toEqual(runs[0]);
  });
});
