/** After an edit, only the changed files of a specification are read again. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { BundledSource } from '../../tools/generate/bundled-source.ts';
import { translate } from '../../tools/generate/generate.ts';
import { SpecSource } from '../../tools/generate/source.ts';
import { changesBetween, isOfMachines, textsIn } from '../../tools/inspect/watch/spec-texts.ts';
import { CopiedSpec } from './copied-spec.ts';

const [before, after] = [new CopiedSpec(), new CopiedSpec()];

afterAll(() => {
  before.remove();
  after.remove();
});

const rulesOf = ({ folder }: CopiedSpec) =>
  new Map([...textsIn(folder, 'spec')].filter(([path]) => !isOfMachines(path)));

it('a renamed file with rules gives the same code as a specification that is read for the first time', async () => {
  const previous = new BundledSource(before.folder);
  await translate(previous);
  for (const [path, text] of textsIn(after.folder, 'spec'))
    writeFileSync(join(after.folder, path), text.replaceAll('/replication.ts', '/appending.ts'));
  writeFileSync(join(after.folder, 'spec/rules/appending.ts'), after.read('spec/rules/replication.ts'));
  rmSync(join(after.folder, 'spec/rules/replication.ts'));

  const edits = changesBetween(rulesOf(before), rulesOf(after)).map(
    (file) => [file.path, file.after] as const,
  );
  const edited = await translate(new BundledSource(after.folder, previous, new Map(edits)));

  expect(edits.length).toBeGreaterThan(2);
  expect(edited.some(({ text }) => text.includes('rules/appending.ts'))).toBe(true);
  expect(edited).toEqual(await translate(new SpecSource(after.folder)));
});
