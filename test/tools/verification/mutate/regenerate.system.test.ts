/** The generator reads the rules and types only once for many changed charts. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Overlay } from '../../../../tools/verification/bugs/bundle.ts';
import { textsWith } from '../../../../tools/verification/bugs/known-bug.ts';
import { regenerate } from '../../../../tools/verification/bugs/regenerate.ts';
import { SpecCopy } from '../../../../tools/verification/bugs/spec-copy.ts';

const root = join(import.meta.dirname, '../../../..');
mkdirSync(join(root, '.cache'), { recursive: true });
const folder = mkdtempSync(join(root, '.cache', 'regenerate-'));

afterAll(() => rmSync(folder, { recursive: true }));

/** The generator has read no specification in a new copy. */
async function regenerateInCopy(texts: Overlay) {
  const copy = new SpecCopy();
  return await regenerate(copy.folder, texts, folder).finally(() => copy.remove());
}

test.each([
  ['an action dropped', 'follower-progress.machine.ts', "'.asking', actions: 'backOff'", "'.asking'"],
  ['a guard dropped', 'follower.ts', "and(['mayCampaign', 'mayBecomeCandidate', ", "and(['mayCampaign', "],
  [
    'a branch that is never taken',
    'follower-progress.machine.ts',
    "guard: and(['entriesWereAccepted', 'responseShowsProgress']),",
    '',
  ],
])(
  'the code of a changed chart is the same with cached rules and with rules that are read again: %s',
  async (id, file, from, to) => {
    const edit = { id, name: id, why: '', path: `spec/machines/${file}`, from, to };
    const texts = textsWith(edit, (path) => readFileSync(join(root, path), 'utf8'));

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
