/** Typed machines in the simulator, with programs that change between restarts. */

import { describe, expect, it } from 'vitest';
import { injectableDeployBugs } from '../../tools/check/bugs/all-bugs.ts';
import type { LoadedModules } from '../../tools/check/bugs/edited-modules.ts';
import { editSimulator } from '../../tools/check/bugs/edited-simulator.ts';
import type { KnownBug } from '../../tools/check/bugs/known-bug.ts';
import { readCommandLine, replayLine } from '../../tools/check/simulate/command-line.ts';
import { drawPlan } from '../../tools/check/simulate/plan.ts';

const TICKS = 900;
const SEEDS = 200;

/** Each bug, the check that finds it, and the seed at which the search begins, to save time. */
const stories = [
  ['predecessor-not-checked', 'wrong state', 4],
  ['count-rewinds', 'wrong state', 91],
  ['refusal-skips-log', 'I15', 4],
  ['duplicate-gets-pending-result', 'I15', 26],
  ['no-op-is-cached', 'L4', 9],
  ['dropped-change-advances', 'wrong state', 6],
  ['logged-call-keeps-id', 'wrong state', 6],
  ['version-not-compared', 'wrong predecessor', 14],
  ['retry-not-recorded', 'stalls', 6],
] as const;

const planOf = (seed: number) => drawPlan(seed, TICKS, { deploys: true });

/** The shipped code. It shares most modules with the edited simulators, which saves much time. */
const kept: LoadedModules = new Map();
const { simulate } = await editSimulator({ id: 'none', name: 'no bug', why: '', changes: [] }, kept);

describe('typed machines pass a seed in which the simulator finds the bug', () => {
  it.each(stories)('%s', async (bug, check, firstSeed) => {
    const edited = await editSimulator(injectableDeployBugs.get(bug) as KnownBug, kept);
    let seed: number = firstSeed;
    while ((await edited.simulate(planOf(seed))).failure?.id !== check) {
      seed += 1;
      if (seed === firstSeed + SEEDS) throw new Error(`No seed finds ${bug} by the check ${check}.`);
    }

    expect((await simulate(planOf(seed))).failure, `seed ${seed}`).toBeNull();
  });
});

it('every bug of typed machines has such a test', () => {
  expect(stories.map(([bug]) => bug)).toEqual([...injectableDeployBugs.keys()]);
});

it('a run with deploys is repeated by the command that the report prints', async () => {
  const again = readCommandLine(replayLine(6, TICKS, { deploys: true }, null).split(' ').slice(4));

  const first = await simulate(planOf(6));
  const second = await simulate(drawPlan(again.seed, again.ticks, again.limits));

  expect(first.commands).toBeGreaterThan(100);
  expect(second).toEqual(first);
});
