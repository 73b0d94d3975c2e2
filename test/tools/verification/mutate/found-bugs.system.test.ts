/** A named bug is found: by the protocol tests or, if they cannot see it, by the simulator. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { namedBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { textsWith } from '../../../../tools/verification/bugs/known-bug.ts';
import { byTier, sampleOf } from '../../../setup/tier.ts';
import { firstFailure } from '../simulate/first-failure.ts';
import { firstFailedTest } from './protocol-tests.ts';

const root = join(import.meta.dirname, '../../../..');
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const bugs = namedBugs.map((bug) => [`${bug.id}: ${bug.name}`, bug] as const);
const tested = bugs.filter(([, bug]) => !bug.needsSimulator);
const simulated = bugs.filter(([, bug]) => bug.needsSimulator);

test('the protocol tests pass without a bug', async () => {
  expect(await firstFailedTest({})).toBeNull();
});

test('an edit that does not compile does not count as found', async () => {
  const path = 'spec/rules/terms.ts';

  await expect(firstFailedTest({ [path]: `${read(path)}missing();` })).rejects.toThrow('does not compile');
});

test.each(sampleOf(tested, { oneIn: 30 }))('the protocol tests find %s', async (_, bug) => {
  expect(await firstFailedTest(textsWith(bug, read))).not.toBeNull();
});

test.each(sampleOf(simulated, { oneIn: 6 }))('the simulator finds %s', async (_, bug) => {
  const { simulate } = await editSimulator(bug);
  const first = byTier({ system: bug.simulation?.firstSeed ?? 1, long: 1 });
  const seeds = Array.from({ length: 100 }, (_, offset) => first + offset);

  const { outcome } = await firstFailure(seeds, { ticks: 10_000, run: simulate });

  expect(outcome).not.toBeNull();
});
