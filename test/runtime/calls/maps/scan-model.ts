/** What a scan must return, computed on a sorted array, and random options for it. */

import fc from 'fast-check';
import type { EntryRange } from '../../../../runtime/calls/store-keys.ts';

const compare = (one: string, other: string) => Buffer.compare(Buffer.from(one), Buffer.from(other));

/** In UTF-16 the emoji sorts before U+FFFF, and in UTF-8 after it. */
const LETTERS = ['a', 'b', '/', '\0', '\uffff', '😀'];

/** All strings of one to three letters. */
export const KEYS = LETTERS.flatMap((first) => [
  first,
  ...LETTERS.flatMap((second) => [first + second, ...LETTERS.map((third) => first + second + third)]),
]);

const optional = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined, freq: 2 });
const bound = optional(fc.constantFrom('', ...KEYS));

export const anyScan: fc.Arbitrary<EntryRange> = fc.record({
  prefix: optional(fc.constantFrom('', ...LETTERS, 'a/', 'a\uffff')),
  from: bound,
  to: bound,
  after: bound,
  reverse: optional(fc.boolean()),
  limit: optional(fc.integer({ min: 1, max: 9 })),
});

export function expectedKeys(keys: Iterable<string>, scan: EntryRange): string[] {
  const { prefix = '', from = '', to, after, reverse, limit } = scan;
  const inOrder = (one: string, other: string) => (reverse ? compare(other, one) : compare(one, other));
  return [...keys]
    .filter((key) => key.startsWith(prefix) && compare(key, from) >= 0)
    .filter((key) => to === undefined || compare(key, to) < 0)
    .filter((key) => after === undefined || inOrder(after, key) < 0)
    .sort(inOrder)
    .slice(0, limit);
}
