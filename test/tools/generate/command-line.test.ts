import { expect, test } from 'vitest';
import { readCommandLine } from '../../../tools/generate/command-line.ts';

test.each([
  [[], { isCheck: false, isStately: false, isWatch: false }],
  [['--check'], { isCheck: true, isStately: false, isWatch: false }],
  [['--stately'], { isCheck: false, isStately: true, isWatch: false }],
  [['--watch'], { isCheck: false, isStately: false, isWatch: true }],
])('%j is accepted', (words, settings) => {
  expect(readCommandLine(words)).toEqual(settings);
});

test.each([
  [['--chek'], /unknown option '--chek'/],
  [['spec'], /too many arguments/],
])('%j is refused before anything is generated', (words, reason) => {
  expect(() => readCommandLine(words)).toThrow(reason);
});
