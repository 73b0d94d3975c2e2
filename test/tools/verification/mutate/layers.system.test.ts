/** Runs mutants of the specification through the layers. */

import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { allMutants } from '../../../../tools/verification/mutate/all-mutants.ts';
import type { LayerVerdict } from '../../../../tools/verification/mutate/layer.ts';
import { LayerRunner } from '../../../../tools/verification/mutate/layer-runner.ts';

const root = join(import.meta.dirname, '../../../..');
const mutants = allMutants(root);
const runner = new LayerRunner(root, join(root, '.cache', 'mutate', `test-${process.pid}`));

afterAll(() => runner.close());

function judge(id: string): Promise<readonly LayerVerdict[]> {
  const mutant = mutants.find((candidate) => candidate.id.startsWith(id));
  if (mutant === undefined) throw new Error(`There is no mutant ${id}`);
  return runner.judge(mutant.texts);
}

test('the generator kills a mutant with a branch that can never be taken', async () => {
  const verdicts = await judge(
    'chart: probe on AppendEntriesResponse if entriesWereAccepted and responseShowsProgress: whole guard dropped',
  );

  expect(verdicts).toMatchObject([{ layer: 'generator', outcome: 'killed' }]);
  expect(verdicts[0]?.message).toMatch(/can never be taken/);
});

test('the type check refuses a mutant that does not compile', async () => {
  const id = 'spec/rules/install-snapshot.ts pieceIsNext: !== in «incomingSnapshot === null»';
  const verdicts = await judge(id);

  expect(verdicts).toMatchObject([{ layer: 'types', outcome: 'refused' }]);
});

test('a test of the paper kills a mutant of a chart, after its code was generated', async () => {
  const verdicts = await judge(
    "chart: probe on AppendEntriesResponse if rejectionIsFresh: actions 'backOff' dropped",
  );

  expect(verdicts).toMatchObject([
    { layer: 'generator', outcome: 'passed' },
    { layer: 'sentences', outcome: 'killed' },
  ]);
});

test('the limit for loops stops a mutant with an endless loop', async () => {
  const verdicts = await judge('spec/rules/progress/sending.ts nextBatch: «through += 1;» dropped');

  expect(verdicts).toMatchObject([
    { layer: 'types', outcome: 'passed' },
    { layer: 'sentences', outcome: 'killed' },
  ]);
  expect(verdicts[1]?.message).toMatch(/100000 rounds/);
});

test('a mutant that behaves like the original survives', async () => {
  const verdicts = await judge(
    "chart: leader on AppendEntriesRequest if termIsCurrent: actions 'haltOnSecondLeader' doubled",
  );

  expect(verdicts.map(({ outcome }) => outcome)).toEqual(['passed', 'passed']);
});
