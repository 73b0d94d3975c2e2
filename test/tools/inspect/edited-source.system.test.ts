/** After an edit, only the changed files of a specification are read again. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { BundledSource } from '../../../tools/generate/bundled-source.ts';
import { translate } from '../../../tools/generate/generate.ts';
import { SpecSource } from '../../../tools/generate/spec-source.ts';
import { filesIn } from '../../../tools/inspect/watch/spec-watch.ts';
import { CopiedSpec } from './copied-spec.ts';

const [before, after] = [new CopiedSpec(), new CopiedSpec()];

afterAll(() => {
  before.remove();
  after.remove();
});

const sourcesIn = (folder: string) => Object.entries(filesIn(folder, 'spec', '.ts'));
const rulesOf = ({ folder }: CopiedSpec) =>
  new Map(sourcesIn(folder).filter(([path]) => !path.startsWith('spec/machines/')));

it('a renamed file with rules gives the same code as a specification that is read for the first time', async () => {
  const previous = new BundledSource(before.folder);
  await translate(previous);
  for (const [path, text] of sourcesIn(after.folder))
    writeFileSync(join(after.folder, path), text.replaceAll('/replication.ts', '/appending.ts'));
  writeFileSync(join(after.folder, 'spec/rules/appending.ts'), after.read('spec/rules/replication.ts'));
  rmSync(join(after.folder, 'spec/rules/replication.ts'));

  const [oldRules, newRules] = [rulesOf(before), rulesOf(after)];
  const edits = [...new Set([...oldRules.keys(), ...newRules.keys()])]
    .filter((path) => oldRules.get(path) !== newRules.get(path))
    .map((path) => [path, newRules.get(path) ?? null] as const);
  const edited = await translate(new BundledSource(after.folder, previous, new Map(edits)));

  expect(edits.length).toBeGreaterThan(2);
  expect(edited.some(({ text }) => text.includes('rules/appending.ts'))).toBe(true);
  expect(edited).toEqual(await translate(new SpecSource(after.folder)));
});
