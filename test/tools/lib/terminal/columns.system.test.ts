import { expect, it } from 'vitest';
import { jsonLine, visibleText } from '../../../../runtime/base/visible-text.ts';
import { beginningOf, cut, padded, widthOf } from '../../../../tools/lib/terminal/text-width.ts';

it.each([
  ['n1', 2],
  ['é', 1],
  ['e\u0301', 1],
  ['日本', 4],
  ['👩‍👩‍👧', 2],
  ['●──▶', 4],
])('%s takes %i columns', (text, width) => {
  expect(widthOf(text)).toBe(width);
  expect(widthOf(padded(text, 9))).toBe(9);
  expect(padded(text, 9, true)).toMatch(/^ +\S+$/u);
});

it.each([
  ['abcdef', 6, 'abcdef'],
  ['abcdefg', 6, 'abcde…'],
  ['  ●──▶  │ abc', 9, '  ●──▶  …'],
  ['日本語', 6, '日本語'],
  ['日本語です', 6, '日本…'],
  ['n ● 日本 abc', 8, 'n ● 日…'],
  ['ab👩‍👩‍👧cd', 4, 'ab…'],
  ['abce\u0301f', 4, 'abc…'],
  ['abcde\u0301fg', 6, 'abcde\u0301…'],
  ['ab', 1, '…'],
])('%s, cut to %i columns, is %s', (text, width, shown) => {
  expect(cut(text, width)).toBe(shown);
});

it('the beginning of a text has no ellipsis', () => {
  expect([beginningOf('abc', 2), beginningOf('日本', 3), beginningOf('a', 5)]).toEqual(['ab', '日', 'a']);
});

it.each([
  ['a\x1b[2Jb', 'a\\u001b[2Jb'],
  ['a\nb\r\tc', 'a\\nb\\r\\tc'],
  ['\x9b31m\x7f\x85', '\\u009b31m\\u007f\\u0085'],
  ['abc\u202edef\u2066', 'abc\\u202edef\\u2066'],
  ['a\u2028b\u200b\ufeff', 'a\\u2028b\\u200b\\ufeff'],
  ['\ud83d', '\\ud83d'],
  ['é 日本 👩‍👩‍👧 ❤️ می‌خواهم \\n', 'é 日本 👩‍👩‍👧 ❤️ می‌خواهم \\n'],
])('%j is shown as %s', (text, shown) => {
  expect(visibleText(text)).toBe(shown);
});

it('a line of JSON has its control characters escaped, and can still be parsed', () => {
  const value = { name: 'a\x1b\x9b\u202e\n"\\é日', list: ['\u2028'] };

  const line = jsonLine(value);

  expect(line).toBe('{"name":"a\\u001b\\u009b\\u202e\\n\\"\\\\é日","list":["\\u2028"]}');
  expect(JSON.parse(line)).toEqual(value);
});
