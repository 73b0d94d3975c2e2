import { expect, test } from 'vitest';
import { readCommandLine } from '../../../../tools/verification/mutate/command-line.ts';
import { type Judged, judged, type LayerVerdict } from '../../../../tools/verification/mutate/layer.ts';
import type { Mutant } from '../../../../tools/verification/mutate/mutant.ts';
import { textOf, unifiedDiff } from '../../../../tools/verification/mutate/report.ts';
import { scoreOf } from '../../../../tools/verification/mutate/score.ts';
import { hunksIn, selected } from '../../../../tools/verification/mutate/select-mutants.ts';

const path = 'spec/rules/a.ts';

function mutant(id: string): Mutant {
  return { id, kind: 'rule', path, line: 1, texts: { [path]: `${id}\n` }, rules: ['a'], span: [1, 1] };
}

function judgedAs(id: string, verdict: Partial<LayerVerdict>): Judged {
  return judged(mutant(id), [{ layer: 'sentences', outcome: 'passed', ms: 5, message: '', ...verdict }]);
}

const all = [
  judgedAs('one', { outcome: 'killed' }),
  judgedAs('two', { outcome: 'killed', layer: 'generator' }),
  judgedAs('three', { outcome: 'hung' }),
  judgedAs('four', { outcome: 'refused', layer: 'types' }),
  judgedAs('five', {}),
];

test('the score leaves out mutants that do not compile', () => {
  const score = scoreOf(all);

  expect(score.counts).toEqual({ mutants: 5, refused: 1, killed: 3, survived: 1 });
  expect(score.score).toBe(75);
  expect(score.scoreOfCompiled).toBe(66.67);
  expect(score.survivors.map(({ mutant: { id } }) => id)).toEqual(['five']);
});

test('the report has a diff of each survivor', () => {
  const text = textOf(scoreOf(all), () => 'before\n');

  expect(text).toContain('survived: five');
  expect(text).toContain('-before\n+five');
});

test('a diff has the changed lines, and two lines before and after them', () => {
  expect(unifiedDiff('a.ts', '1\n2\n3\n4\n5\n6\n', '1\n2\n3\nfour\n5\n6\n')).toBe(
    '--- a/a.ts\n+++ b/a.ts\n@@ -2,5 +2,5 @@\n 2\n 3\n-4\n+four\n 5\n 6',
  );
});

test('the changed lines are read from the output of `git diff`', () => {
  const diff = `--- a/${path}\n+++ b/${path}\n@@ -3 +3,2 @@ x\n-a\n+b\n+c\n@@ -9,2 +10,0 @@\n-d\n-e\n`;

  expect(hunksIn(diff)).toEqual([
    { path, from: 3, through: 4 },
    { path, from: 10, through: 10 },
  ]);
});

test('a sample depends only on the seed', () => {
  const mutants = Array.from({ length: 100 }, (_, number) => mutant(`m${number}`));
  const draw = (seed: number) =>
    selected('.', mutants, { ...readCommandLine(['--sample', '5']), seed }).map(({ id }) => id);

  expect(draw(1)).toHaveLength(5);
  expect(draw(1)).toEqual(draw(1));
  expect(draw(1)).not.toEqual(draw(2));
});

test('--changed selects the last commit if it names none', () => {
  expect(readCommandLine(['--changed', '--json', 'x']).changed).toBe('HEAD');
  expect(readCommandLine(['--changed', 'main']).changed).toBe('main');
  expect(readCommandLine([]).changed).toBe(null);
});

test('every setting has a default', () => {
  const { workers, ...settings } = readCommandLine([]);

  expect(workers).toBeGreaterThan(0);
  expect(settings).toEqual({
    only: null,
    changed: null,
    named: false,
    list: false,
    sample: null,
    seed: 1,
    json: null,
    table: null,
    warnings: [],
  });
});

test('flags without an effect are accepted with a warning', () => {
  const { warnings } = readCommandLine(['--unknown', '--seeds', '5', '--ticks', '5', '--states', '5']);

  expect(warnings).toEqual([
    '--unknown has no effect: there is no list of equivalent mutants.',
    '--seeds has no effect: mutants are not simulated.',
    '--ticks has no effect: mutants are not simulated.',
    '--states has no effect: mutants are not model-checked.',
  ]);
});

test('an invalid flag is refused with its valid values', () => {
  expect(() => readCommandLine(['--seeds', 'many'])).toThrow(
    "option '--seeds <n>' argument 'many' is invalid. It takes a whole number of at least 1.",
  );
  expect(() => readCommandLine(['--speed'])).toThrow(/--speed/);
  expect(() => readCommandLine(['--json', '--list'])).toThrow(/a value is needed/);
});
