/** The encoding of states, events and tasks. */

import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { decode, encode } from '../../../runtime/actors/values.ts';

it('a value of any shape keeps its undefined properties and its numbers', () => {
  const key = fc.constantFrom('a', '$', 'text', 'context');
  const values = [fc.constantFrom(undefined, null, 'literal', 1.5, Number.NaN, Number.NEGATIVE_INFINITY)];
  fc.assert(
    fc.property(fc.object({ key, values, withDate: true }), (context) => {
      expect(decode(encode('state', { context }))).toStrictEqual({ context });
    }),
  );
});

class Row {
  id = 7;
}

const copyOf = (context: unknown) => decode<{ context: unknown }>(encode('state', { context })).context;

const STORED: Record<string, (child: unknown) => object> = {
  object: (child) => ({ child }),
  array: (child) => [child],
  'sparse array': (child) => Object.assign(new Array(3), { 1: child }),
  'object without a prototype': (child) => Object.assign(Object.create(null), { child }),
  date: () => new Date(5),
  set: (child) => new Set([child]),
  map: (child) => new Map([[child, child]]),
  record: (child) => Object.assign(new Row(), { child }),
};

/** Each gives an object something that a copy could lack. */
const ADDITIONS: Record<string, (object: object) => object> = {
  field: (object) => Object.assign(object, { count: 1 }),
  symbol: (object) => Object.assign(object, { [Symbol.for('tag')]: 1 }),
  'hidden field': (object) => Object.defineProperty(object, 'count', { value: 1 }),
  getter: (object) => Object.defineProperty(object, 'count', { get: Math.random, enumerable: true }),
  subclass: (object) =>
    Object.setPrototypeOf(object, Object.create(Object.getPrototypeOf(object) ?? {}, { at: {} })),
};

it('each type on the list is stored exactly, in any nesting', () => {
  const leaf = fc.constantFrom(undefined, null, -0, Number.NaN, 'text', { $: 'literal', isHole: true });
  fc.assert(
    fc.property(
      leaf,
      fc.array(fc.constantFrom(...Object.values(STORED)), { maxLength: 4 }),
      (inner, makers) => {
        const value = makers.reduce<unknown>((child, make) => make(child), inner);

        expect(isDeepStrictEqual(copyOf(value), value)).toBe(true);
      },
    ),
  );
});

it.each(Object.keys(ADDITIONS))(
  'any of them with a %s is refused, unless the copy has that too',
  (addition) => {
    const outcomes = Object.entries(STORED).map(([name, make]) => {
      try {
        return [
          name,
          Reflect.get(copyOf(ADDITIONS[addition]?.(make(1))) as object, 'count') === 1 ? 'kept' : 'lost',
        ];
      } catch (error) {
        return [name, (error as Error).name];
      }
    });

    const keeping = addition === 'field' ? ['object', 'object without a prototype', 'record'] : [];
    expect(outcomes).toEqual(
      Object.keys(STORED).map((name) => [name, keeping.includes(name) ? 'kept' : 'NotDurableError']),
    );
  },
);

it('a hidden property of a plain object throws when it is read, and the others stay exact', () => {
  const charge = Object.defineProperty({ tags: new Set(['paid']) }, 'lastResponse', { value: () => {} });

  const copy = copyOf(copyOf(charge)) as typeof charge & { lastResponse: unknown };

  expect(copy.tags).toEqual(new Set(['paid']));
  expect(() => copy.lastResponse).toThrow('Cannot read "lastResponse"');
});

it('a date of fake timers is stored', () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 5 });
  onTestFinished(() => void vi.useRealTimers());

  expect((copyOf(new Date()) as Date).getTime()).toBe(5);
});

it('the stacks of errors are left out if they do not fit', () => {
  const errors = Array.from({ length: 500 }, () => new Error('declined'));

  expect((copyOf(errors.slice(0, 2)) as Error[])[0]?.stack).toBe(errors[0]?.stack);
  expect((copyOf(errors) as Error[])[0]?.stack).toBe('Error: declined');
});
