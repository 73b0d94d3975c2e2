/** Typed machines in the simulator, with programs that change between restarts. */

import { describe, expect, it } from 'vitest';
import { injectableDeployBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editHostSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import type { KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { readCommandLine, replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { drawHostsPlan } from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';

const TICKS = 5000;
const SEEDS = 200;

/** Each bug, the check that finds it, and the seed at which the search begins, to save time. */
const stories = [
  ['predecessor-not-checked', 'wrong state', 7],
  ['count-rewinds', 'wrong state', 128],
  ['refusal-skips-log', 'I15', 1],
  ['duplicate-gets-pending-result', 'I15', 10],
  ['no-op-is-cached', 'L2', 199],
  ['dropped-change-advances', 'wrong state', 3],
  ['logged-call-keeps-id', 'wrong state', 7],
  ['version-not-compared', 'wrong predecessor', 1],
  ['retry-not-recorded', 'stalls', 12],
  ['new-cluster-logs-calls', 'replay', 30],
] as const;

const planOf = (seed: number) => drawHostsPlan(seed, TICKS, { deploys: true });
/** A call that never ends is repeated for all of `workTicks`, which takes long. */
const impatient = (seed: number) => ({ ...planOf(seed), workTicks: 30_000 });

/** The shipped code. It shares most modules with the edited simulators, which saves much time. */
const { simulateHosts } = await editHostSimulator({ id: 'none', name: 'no bug', why: '', changes: [] });

describe('typed machines pass a seed in which the simulator finds the bug', () => {
  it.each(stories)('%s', async (bug, check, firstSeed) => {
    const edited = await editHostSimulator(injectableDeployBugs.get(bug) as KnownBug);
    let seed: number = firstSeed;
    while ((await edited.simulateHosts(impatient(seed))).failure?.id !== check) {
      seed += 1;
      if (seed === firstSeed + SEEDS) throw new Error(`No seed finds ${bug} by the check ${check}.`);
    }

    expect((await simulateHosts(impatient(seed))).failure, `seed ${seed}`).toBeNull();
  });
});

it('every bug of typed machines has such a test', () => {
  expect(stories.map(([bug]) => bug)).toEqual([...injectableDeployBugs.keys()]);
});

it('a run with deploys is repeated by the command that the report prints', async () => {
  const again = readCommandLine(replayLine(6, TICKS, { deploys: true }, null).split(' ').slice(4));

  const first = await simulateHosts(planOf(6));
  const second = await simulateHosts(drawHostsPlan(again.seed, again.ticks, again.limits));

  expect(first.commands).toBeGreaterThan(100);
  expect(second).toEqual(first);
});
