import { describe, expect, it } from 'vitest';
import { EdnError, EdnReader, ednText } from '../../../tools/judge/formats/edn.ts';

function textsOf(text: string): readonly string[] {
  const reader = new EdnReader(text);
  const texts: string[] = [];
  for (let value = reader.next(); value !== undefined; value = reader.next()) texts.push(ednText(value));
  return texts;
}

describe('the reader of EDN', () => {
  /** The texts in each list are equal in Clojure. */
  const equal: readonly (readonly string[])[] = [
    ['1', '+1', '1N', '0x1', '01', '2r1', '4/4'],
    ['-26', '-0x1A', '-032', '-26N', '-52/2'],
    ['1.5', '15e-1', '+1.50', '0.15E1'],
    ['1.5M', '1.50M', '15E-1M', '0.15E1M'],
    ['200M', '2E2M', '200.0M'],
    ['0.0', '-0.0', '0e7'],
    ['1/2', '2/4', '+3/6'],
    ['"a\\nb"', '"a\nb"', '"\\u0061\\nb"', '"\\141\\12b"'],
    ['\\a', '\\u0061', '\\o141'],
    ['\\space', '\\u0020'],
    ['[1 2]', '(1, 2)', '[1 #_ 3 2]', '[1 2 ; 3\n]', '[1 ^:meta 2]'],
    ['#{1 2}', '#{2 1}'],
    ['{:a 1, :b 2}', '{:b 2 :a 1}'],
    ['{:a/b 1}', '#:a{:b 1}'],
  ];

  it.each(equal)('reads %s as equal to the others', (...texts) => {
    expect(new Set(texts.flatMap(textsOf)).size).toBe(1);
  });

  it('gives different texts to values that are not equal in Clojure', () => {
    const different = [
      '1',
      '1.0',
      '1M',
      '"1"',
      '\\1',
      ':1',
      'a',
      '"a"',
      ':a',
      '\\a',
      'nil',
      '"nil"',
      ':nil',
      'false',
    ];
    const nested = [
      '[]',
      '#{}',
      '{}',
      '[nil]',
      '[[1] 2]',
      '[1 [2]]',
      '#inst "2020"',
      '#uuid "2020"',
      '"2020"',
    ];
    const large = ['9007199254740992', '9007199254740993', '0.1M', '0.10000000000000000001M'];
    const all = [...different, ...nested, ...large];

    expect(new Set(all.flatMap(textsOf)).size).toBe(all.length);
  });

  it('skips comments, commas and one or more values after #_', () => {
    expect(textsOf('#_ #_ 1 2 3 ; 4\n#! 5\n,, 6 #_[7 {8 9}] #_ #tag 10')).toEqual(['3', '6']);
  });

  it('reads printed Java objects and exceptions', () => {
    const text =
      '#object[java.net.Socket 0x1f "a}b"] #error {:cause "]", :trace [[a.b$fn__1 invoke "c.clj" 7]]}';

    expect(textsOf(text)).toHaveLength(2);
  });

  const bad: readonly (readonly [string, number, string])[] = [
    ['[1 2', 0, 'the [ is not closed'],
    ['1 {:a', 2, 'the { is not closed'],
    ['1 ]', 2, '"]" has no opening bracket'],
    ['(1 ]', 3, '"]" has no opening bracket'],
    ['{:a}', 0, 'a key without a value'],
    [' "ab', 1, 'not closed'],
    ['"\\q"', 0, 'escape'],
    ['\\constructor', 0, 'character'],
    ['1a', 0, '"1a" is not a number'],
    ['1/0', 0, 'not a number'],
    ['#_', 0, '#_ is not followed by a value'],
    ['#inst', 0, '#inst is not followed by a value'],
    ['#<Socket a>', 0, 'the printed form of a Java object'],
    ["#'a/b 1", 0, "#'a/b is not a valid tag"],
    ['#_'.repeat(60_000), 200, 'nested'],
  ];

  it.each(bad)('refuses %j, with the position of the error', (text, at, fact) => {
    const read = () => textsOf(text);

    expect(read).toThrow(EdnError);
    expect(read).toThrow(expect.objectContaining({ at, message: expect.stringContaining(fact) }));
  });
});
