/** The flags that have no run of their own. */

import { expect, it } from 'vitest';
import { readCommandLine } from '../../../../tools/verification/torture/command-line.ts';
import { simulateActors } from '../../../../tools/verification/torture/simulated-actors.ts';
import { shortRun } from './run-options.ts';

it.each([
  ['--tables --seed 7', { run: 'life', seed: 7, minutes: 1 }, /^--tables runs --life/],
  ['--tables --from abc --minutes 3', { run: 'life', from: 'abc', minutes: 3 }, /^--tables runs --life/],
  ['--leader-jobs 5', { run: 'connect', minutes: 5 }, /^--leader-jobs runs --connect --minutes 5,/],
  ['--leader-jobs 5 --minutes 1', { run: 'connect', minutes: 1 }, /--connect --minutes 1,/],
  ['--leader-jobs 1 --tables --from abc', { run: 'connect', from: null }, /It ignores --from/],
  ['--actors --connect --minutes 2', { run: 'actors', minutes: 2 }, /npm run simulate -- --actors/],
])('%s says what it runs', (words, expected, notice) => {
  const settings = readCommandLine(words.split(' '), 1);

  expect(settings).toMatchObject({ ...expected, notice: expect.stringMatching(notice) });
});

it('--actors runs at least one seed of the simulator', async () => {
  expect(await simulateActors(shortRun())).toMatchObject({ seeds: 1, violations: [] });
});
