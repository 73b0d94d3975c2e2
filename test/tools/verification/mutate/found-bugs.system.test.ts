/** Every named bug is found: by the protocol tests or, if they cannot see it, by the simulator. */

import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { namedBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { allMutants, bugsForSimulator } from '../../../../tools/verification/mutate/all-mutants.ts';
import { LayerRunner } from '../../../../tools/verification/mutate/layer-runner.ts';
import { firstFailure } from '../simulate/first-failure.ts';

const root = join(import.meta.dirname, '../../../..');
const runner = new LayerRunner(root, join(root, '.cache', 'mutate', `found-${process.pid}`));
const mutants = allMutants(root).filter(({ kind }) => kind === 'named');
const simulated = namedBugs.filter(({ id }) => bugsForSimulator.has(id));
const seeds = Array.from({ length: 100 }, (_, index) => index + 1);

afterAll(() => runner.close());

test('every named bug is either a mutant or left to the simulator', () => {
  expect(simulated).toHaveLength(bugsForSimulator.size);
  expect(mutants.length + simulated.length).toBe(namedBugs.length);
});

test.each(mutants)('the protocol tests find $id', async ({ texts }) => {
  const verdicts = await runner.judge(texts);

  expect(verdicts.at(-1)).toMatchObject({ layer: 'sentences', outcome: 'killed' });
});

test.each(simulated)('the simulator finds $id: $name', async (bug) => {
  const { simulate } = await editSimulator(bug);

  const { outcome } = await firstFailure(seeds, { ticks: 10_000, run: simulate });

  expect(outcome).not.toBeNull();
});
