import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ruleProblems } from '../../../tools/generate/type-check.ts';
import { SpecCopy } from '../../../tools/verification/bugs/spec-copy.ts';
import { readVariants, staleNotice } from '../../../tools/verification/bugs/variants.ts';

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

// A stale patch is no fault of the edit that has made it so. CI counts the skipped test as failed.
it('the rules of every variant compile', async ({ skip }) => {
  const notices = readVariants().flatMap((variant) => staleNotice(variant) ?? []);
  const copy = new SpecCopy();
  try {
    for (const { name, patch } of readVariants().filter((variant) => staleNotice(variant) === null)) {
      copy.apply(patch);
      expect(await ruleProblems(copy.folder), name).toEqual([]);
      copy.restore();
    }
  } finally {
    copy.remove();
  }
  skip(notices.length > 0, notices.join('\n'));
});

it('a patch that does not apply gets a notice', () => {
  const variant = { name: 'stale', patch: 'spec/variants/README.md', verdict: 'unsafe' } as const;

  expect(staleNotice(variant)).toContain('stale no longer applies');
});
