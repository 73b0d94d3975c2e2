/** The generator reads the rules and types only once for many changed charts. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Overlay } from '../../../../tools/verification/bugs/bundle.ts';
import { regenerate } from '../../../../tools/verification/bugs/regenerate.ts';
import { SpecCopy } from '../../../../tools/verification/bugs/spec-copy.ts';
import { allMutants } from '../../../../tools/verification/mutate/all-mutants.ts';

const root = join(import.meta.dirname, '../../../..');
mkdirSync(join(root, '.cache'), { recursive: true });
const folder = mkdtempSync(join(root, '.cache', 'regenerate-'));
const mutants = allMutants(root);

afterAll(() => rmSync(folder, { recursive: true }));

function textsOf(id: string): Overlay {
  const mutant = mutants.find((candidate) => candidate.id === id);
  if (mutant === undefined) throw new Error(`There is no mutant ${id}`);
  return mutant.texts;
}

/** The generator has read no specification in a new copy. */
async function regenerateInCopy(texts: Overlay) {
  const copy = new SpecCopy();
  return await regenerate(copy.folder, texts, folder).finally(() => copy.remove());
}

test.each([
  "chart: probe on AppendEntriesResponse if rejectionIsFresh: actions 'backOff' dropped",
  "chart: follower after electionTimeout if mayBecomeCandidate and diskHasRoom: guard 'diskHasRoom' dropped",
  'chart: probe on AppendEntriesResponse if entriesWereAccepted and responseShowsProgress: whole guard dropped',
])(
  'the code of a changed chart is the same with cached rules and with rules that are read again: %s',
  async (id) => {
    const texts = textsOf(id);

    const cached = await regenerate(root, texts, folder);

    expect(cached).toEqual(await regenerateInCopy(texts));
  },
);

test('an edited rule does not stay for the next edit', async () => {
  const path = 'spec/rules/elections.ts';
  const renamed = readFileSync(join(root, path), 'utf8').replaceAll(
    'export function ',
    'export function re_',
  );

  const broken = await regenerate(root, { [path]: renamed }, folder);
  const next = await regenerate(root, {}, folder);

  expect(broken).toHaveProperty('refusal');
  expect(next).toHaveProperty('overlay');
  expect(next).toEqual(await regenerateInCopy({}));
});
