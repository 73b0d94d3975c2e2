/** The rules for definitions, drafts and refusals, on ordinary Maps. A cluster runs the same code. */

import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { CommandRefusedError } from '../../../../runtime/base/errors.ts';
import type { StateMap } from '../../../../runtime/calls/machines/machine-signatures.ts';
import { defineMachine, handlersOf, map } from '../../../../runtime/member/machines/define-machine.ts';
import { inventory } from './inventory.ts';

const pears = () => ({ stock: new Map([['pear', 3]]), holds: new Map() });

/** Runs a function as a command, on a map that starts with these entries. */
function runOn(items: Map<string, unknown>, run: (items: StateMap<unknown>) => unknown): unknown {
  const state = { items: map<unknown>() };
  return defineMachine({ name: 'test', state, commands: { run: (draft) => run(draft.items) } }).commands.run({
    items,
  });
}

it('a command changes the Maps, with the time that the test gives', () => {
  const state = pears();

  expect(inventory.commands.reserve(state, { id: 'a', sku: 'pear', count: 2 }, { nowMs: 5 })).toBe(1);

  expect(inventory.queries.available(state, 'pear')).toBe(1);
  expect([...state.holds]).toEqual([['a', { sku: 'pear', count: 2, untilMs: 60_005 }]]);
});

it('a command that throws changes nothing', () => {
  const state = pears();

  expect(() => inventory.commands.reserve(state, { id: 'a', sku: 'pear', count: 4 })).toThrow(
    expect.objectContaining({ message: 'inventory.reserve was refused: sold out', code: 'SOLD_OUT' }),
  );

  expect(state).toEqual(pears());
});

it('a command gets the output of its schema, and is not run for an invalid argument', () => {
  expect(inventory.commands.restock(pears(), { sku: 'pear' })).toBe(4);
  expect(() => inventory.commands.restock(pears(), { sku: 'pear', count: -1 })).toThrow(
    expect.objectContaining({ issues: [{ path: ['count'], message: expect.any(String) }] }),
  );
});

describe('a command is refused as a bug, and its changes are discarded, if it', () => {
  const circular: unknown[] = [];
  circular.push(circular);
  const throwUnreadable = () => {
    throw new Proxy({}, { get: () => expect.unreachable() });
  };

  it.each<[string, (items: StateMap<unknown>) => unknown, RegExp]>([
    ['returns a promise', () => Promise.reject(new Error('late')), /must be synchronous/],
    ['returns a date', () => ({ at: [new Date()] }), /result\["at"\]\[0\] is an instance of Date/],
    ['returns a map of the state', (items) => items, /instance of DraftMap/],
    ['returns too much', () => 'x'.repeat(2 ** 20), /limit is 1048576/],
    ['writes too much', (items) => items.set('a', 'x'.repeat(2 ** 24)), /limit is 16777216/],
    ['stores NaN', (items) => items.set('a', Number.NaN), /is NaN/],
    ['stores undefined', (items) => items.set('a', undefined), /Call delete/],
    ['stores a list with a hole', (items) => items.set('a', new Array(1)), /is undefined/],
    ['stores a cycle', (items) => items.set('a', circular), /circular/],
    ['uses a number as a key', (items) => items.set(1 as never, 1), /as a key of items/],
    ['passes a TTL to set', (items) => Reflect.apply(items.set, items, ['a', 1, 60]), /60 to items.set/],
    ['passes a default to get', (items) => Reflect.apply(items.get, items, ['a', 0]), /0 to items.get/],
    ['passes a signal to a scan', (items) => items.keys({ signal: 1 } as never), /option signal/],
    ['changes a value in place', (items) => (items.get('cart') as { of: 1[] }).of.push(1), /in place/],
    ['throws an object whose getters throw', throwUnreadable, /cannot be read/],
  ])('%s', (_, run, message) => {
    const items = new Map([['cart', { of: [] }]]);
    const call = () =>
      runOn(items, (draft) => {
        draft.set('first', 1);
        return run(draft);
      });

    expect(call).toThrow(CommandRefusedError);
    expect(call).toThrow(message);
    expect(call).toThrow(expect.objectContaining({ kind: 'bug', fields: {} }));
    expect([...items]).toEqual([['cart', { of: [] }]]);
  });
});

it('a map cannot be used after its command, or changed by a query', () => {
  let kept: StateMap<unknown> | undefined;
  runOn(new Map(), (items) => {
    kept = items;
  });
  const state = { items: map<number>() };
  const { queries } = defineMachine({
    name: 'test',
    state,
    commands: {},
    queries: { clear: ({ items }) => (items as StateMap<number>).delete('a') },
  });

  expect(() => kept?.get('a')).toThrow(/after the command or query has returned/);
  expect(() => queries.clear(state)).toThrow(/Cannot change items in a query/);
});

it('a page is full even if the command has deleted the keys at its start', () => {
  const items = new Map(Object.entries({ a: 1, b: 2, c: 3 }));

  expect(runOn(items, (draft) => draft.delete('a') && draft.keys({ limit: 2 }))).toEqual(['b', 'c']);
});

it('a map can be the callback of an array', () => {
  const items = new Map(Object.entries({ a: 1, b: 2 }));

  expect(runOn(items, (draft) => draft.keys().map(draft.get, draft))).toEqual([1, 2]);
});

it('an unknown argument of map, or option of a direct call, is refused', () => {
  expect(() => map({ ttlMs: 1 } as never)).toThrow(/takes no such argument/);
  expect(() => inventory.commands.time(pears(), undefined, { now: 1 } as never)).toThrow(
    /Did you mean nowMs/,
  );
});

it.each<[object, RegExp]>([
  [{ name: 'a.b' }, /1 to 64 letters/],
  [{ state: { count: 0 } }, /state.count is not the result of map/],
  [{ state: { items: new Map([['a', 1]]) } }, /starts empty/],
  [{ commands: { wait: async () => 1 } }, /wait is AsyncFunction/],
  [{ commands: { toJSON: () => 1 } }, /look up the name toJSON/],
  [{ queries: { valueOf: () => 1 } }, /look up the name valueOf/],
  [{ state: { constructor: new Map() } }, /look up the name constructor/],
  [{ queries: { one: () => 1 } }, /both a command and a query/],
  [{ schemas: { two: z.string() } }, /names two, which is no command/],
  [{ schemas: { one: { parse: () => 1 } } }, /not a Standard Schema/],
  [{ since: { one: 0 } }, /as since.one/],
  [{ command: {} }, /Did you mean commands/],
])('an invalid definition is rejected: %o', (options, message) => {
  const valid = { name: 'test', state: {}, commands: { one: () => 1 } };

  expect(() => defineMachine({ ...valid, ...options })).toThrow(message);
});

it('an invalid list of machines is rejected', () => {
  const later = defineMachine({ name: 'later', state: {}, commands: { one: () => 1 }, since: { one: 2 } });

  expect(() => handlersOf([{ ...inventory }], 1)).toThrow(/Pass the results of defineMachine/);
  expect(() => handlersOf([inventory, inventory], 1)).toThrow(/two machines named "inventory"/);
  expect(() => handlersOf([later], 1)).toThrow(/since version 2, but machineVersion is 1/);
});
