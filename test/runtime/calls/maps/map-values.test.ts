import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decode, encode } from '../../../../runtime/calls/stored-values.ts';

const readBack = (value: unknown) => decode(encode(value));

class Secret {
  readonly #amount = 3;
  get amount(): number {
    return this.#amount;
  }
}

it('a value is either rejected or read back unchanged', () => {
  const anyValue = fc.anything({
    withBigInt: true,
    withMap: true,
    withSet: true,
    withSparseArray: true,
    withTypedArray: true,
    withNullPrototype: true,
    stringUnit: 'binary',
    values: [fc.double().filter((number) => !Object.is(number, -0)), fc.string(), fc.constant(undefined)],
  });

  fc.assert(
    fc.property(anyValue, (value) => {
      let bytes: Uint8Array;
      try {
        bytes = encode(value);
      } catch (error) {
        return void expect(error).toMatchObject({ name: 'InvalidOptionsError', outcome: 'refused' });
      }
      expect(decode(bytes)).toEqual(value);
    }),
    { numRuns: 500 },
  );
});

it('every JSON value is stored exactly as JSON.stringify encodes it', () => {
  fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      expect(new TextDecoder().decode(encode(value))).toBe(JSON.stringify(value));
    }),
  );
});

it.each<readonly [string, unknown]>([
  ['a Map', new Map([[1, 2]])],
  ['a Set of another realm', runInNewContext('new Set([1])')],
  ['NaN', Number.NaN],
  ['a boxed Infinity', Object(Number.POSITIVE_INFINITY)],
  ['an ArrayBuffer', new ArrayBuffer(1)],
  ['a RegExp', /a/],
  ['an Error', new Error('lost')],
  ['a Promise', Promise.resolve(1)],
  ['a function', () => 1],
  ['a symbol', Symbol('lost')],
  ['a bigint', 1n],
  ['a symbol as a key', { [Symbol('lost')]: 1 }],
  ['an array with a named property', Object.assign([1], { total: 1 })],
  ['private fields', new Secret()],
  ['a Buffer', Buffer.of(1)],
])('%s is rejected, with its path', (_, lost) => {
  const value = { first: { fine: [{}] }, 'a b': [null, { lost }] };

  expect(() => encode(value)).toThrow('value["a b"][1]["lost"] is ');
  expect(() => encode(lost)).toThrow(': value is ');
});

it('dates, undefined fields and awkward names are stored', () => {
  const awkward = JSON.parse('{"__proto__":{"":"\\ud800"}}');

  const found = readBack({
    at: new Date(0),
    none: undefined,
    other: runInNewContext('({})'),
  });

  expect(found).toStrictEqual({
    at: '1970-01-01T00:00:00.000Z',
    other: {},
  });
  expect(JSON.stringify(readBack(awkward))).toBe(JSON.stringify(awkward));
});
