/** A value of a map or a table reads back as it was written, or is refused. */

import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { lenientJson } from '../../../runtime/base/json-values.ts';

class Account {
  readonly owner = 'ann';
  readonly #balance = 5;
  get balance(): number {
    return this.#balance;
  }
}
class Stack extends Array {}
class Birthday extends Date {
  timeZone = 'Asia/Tokyo';
}

const lossy: readonly unknown[] = [
  ...[new Account(), Stack.of(1), Object.create({ inherited: 1 }), new Error('no'), new URL('http://a')],
  ...[Buffer.of(1), Uint8Array.of(1), new ArrayBuffer(1), new Map([[1, 2]]), new Set([1]), /a/],
  ...[new Date(Number.NaN), Number.NaN, 1n, () => 1, Symbol('a'), [undefined], new Array(1)],
  ...[{ [Symbol('a')]: 1 }, Object.assign([1], { name: 'a' }), { toJSON: () => 1 }],
  ...[new Birthday(0), Object.assign(new Date(0), { timeZone: 'Asia/Tokyo' })],
];

/** Each step wraps the value in an array, or in an object under that key. */
const nested = (value: unknown, steps: readonly (string | null)[]) =>
  steps.reduce((inner, key) => (key === null ? [0, inner] : { [key]: inner }), value);
const steps = fc.array(fc.option(fc.string()), { maxLength: 150, size: 'max' });

it('refuses what JSON would not keep, at any depth', () => {
  fc.assert(
    fc.property(steps, (path) => {
      for (const value of lossy)
        expect(() => lenientJson(nested(value, path))).toThrow('Cannot store the value');
    }),
    { numRuns: 20 },
  );
});

it('accepts plain data at any depth, and turns a Date into a string', () => {
  fc.assert(
    fc.property(fc.jsonValue(), steps, (json, path) => {
      const value = nested({ json, at: new Date(0), omitted: undefined }, path);
      expect(lenientJson(value)).toBe(JSON.stringify(value));
    }),
  );
});

it('accepts the objects, arrays and dates of another realm, as under Jest', () => {
  const value: unknown = runInNewContext('({ list: [new Date(0)], bare: Object.create(null) })');

  expect(lenientJson(value)).toBe('{"list":["1970-01-01T00:00:00.000Z"],"bare":{}}');
});

it('names the place and the class of what it refuses', () => {
  expect(() => lenientJson({ accounts: [new Account()] })).toThrow(
    'value["accounts"][0] is an instance of Account',
  );
});
