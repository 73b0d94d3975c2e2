import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ruleProblems } from '../../../tools/generate/type-check.ts';
import { SpecCopy } from '../../../tools/verification/bugs/spec-copy.ts';
import { readVariants } from '../../../tools/verification/bugs/variants.ts';
import { severityOf } from '../../../tools/verification/search/finding.ts';
import { isExpected, plantedEdits } from '../../../tools/verification/verify/self-check/planted-edits.ts';
import { EditPlanter } from '../../../tools/verification/verify/self-check/search-edit.ts';

const folder = join(import.meta.dirname, '../../../spec/variants');

const patchesIn = (path: string) =>
  readdirSync(join(folder, path))
    .filter((name) => name.endsWith('.patch'))
    .map((name) => name.slice(0, -'.patch'.length));

/** The first cell of each row of the tables in a page. */
function patchesOf(page: string): readonly string[] {
  const text = readFileSync(join(folder, page), 'utf8');
  return [...text.matchAll(/^\| (?:\[)?`([\w-]+)`/gm)].map(([, name]) => name as string).sort();
}

const variants = patchesIn('');
const exercises = patchesIn('exercises');

describe('the pages list every patch:', () => {
  it('README.md', () => {
    expect(patchesOf('README.md')).toEqual([...variants, ...exercises].sort());
  });

  it('the answers', () => {
    expect(patchesOf('exercises/answers.md')).toEqual(exercises);
  });

  it('with a verdict', () => {
    const names = [...variants, ...exercises.map((name) => `exercises/${name}`)];
    expect(
      readVariants()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(names.sort());
  });
});

it('the rules of every variant compile', async () => {
  const copy = new SpecCopy();
  try {
    for (const { name, patch } of readVariants()) {
      copy.apply(patch);
      expect(await ruleProblems(copy.folder), name).toEqual([]);
      copy.restore();
    }
  } finally {
    copy.remove();
  }
});

/** A safe variant is searched for this long. */
const SAFE_PHASES = 3_000;
const SEARCH_PHASES = 20_000;

describe('the generator accepts the variant, and the verdict of the pages is right for', () => {
  const planter = new EditPlanter();
  afterAll(() => planter.close());
  const names = new Set(readVariants().map(({ name }) => name));
  const planted = plantedEdits.filter(({ id }) => names.has(id));

  it.each(planted)('$id $name', async (edit) => {
    const isSafe = edit.verdict.startsWith('safe');
    const phases = isSafe ? SAFE_PHASES : SEARCH_PHASES;
    const search = await planter.plant(edit);

    const { finding } = search({
      seed: 1,
      phasesAfterFinding: isSafe ? phases : 0,
      mayContinue: (taken) => taken < phases,
    });

    expect(
      isExpected(edit.verdict, finding && severityOf(finding), finding?.violation.id ?? null),
      finding?.violation.seen,
    ).toBe(true);
  });
});
