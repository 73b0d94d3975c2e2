/** Neither a few invented values nor a coarse model of data and timers may hide a run. */

import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

type Case = [title: string, given: unknown, expected: RegExp];

const check = (_: string, given: unknown, expected: RegExp) => {
  expect(verdictOf(given as System)).toMatch(expected);
};
it('two ordered numbers may lie between the same two constants', () => {
  const range = setup({ types: { events: {} as { type: 'Set'; low: number; high: number } } }).createMachine({
    context: { low: 0, high: 1 },
    on: {
      Set: {
        guard: ({ event }) => event.low < event.high,
        actions: assign(({ event: { low, high } }) => ({ low, high })),
      },
    },
  });

  const given = system({
    actors: { range },
    never: { inside: ({ range: { context } }) => context.low > 0 && context.high < 1 },
  });

  expect(verdictOf(given)).toMatch(/^UNSAFE.*0\.25/s);
});

describe('a value', () => {
  type Events = { type: 'Count'; count: number } | { type: 'Due'; due: Date };
  type Context = { isHit?: boolean; last: number; second: number; third: number };
  const typed = setup({ types: { context: {} as Context, events: {} as Events } });
  const context = { last: 0, second: 0, third: 0 };
  const never = {
    hit: (now: Record<string, { context: Context }>) =>
      Object.values(now).some((one) => one.context.isHit === true),
  };
  const halving = typed.createMachine({
    context,
    on: {
      Count: {
        actions: assign({ isHit: ({ event: { count } }) => count > 0 && count < 1 && count !== 0.5 }),
      },
    },
  });
  const dated = typed.createMachine({
    context,
    on: { Due: { actions: assign({ isHit: ({ event }) => (event.due as unknown as number) > 1e12 }) } },
  });
  const rising = typed.createMachine({
    context,
    on: {
      Count: {
        guard: ({ context, event }) => event.count > context.last,
        actions: assign(({ context: { last, second, third }, event }) => ({
          last: event.count,
          second: last,
          third: second,
          isHit: third > 0,
        })),
      },
    },
  });

  it.each<Case>([
    ['in a range whose middle is excluded', system({ actors: { halving }, never }), /^UNSAFE/],
    ['that is a date and has a limit', system({ actors: { dated }, never }), /^UNSAFE/],
    [
      'that must rise four times',
      system({ actors: { rising }, never: { hit: (now) => now.rising.context.isHit === true } }),
      /^UNSAFE/,
    ],
  ])('%s', check);
});

describe('a field of the type', () => {
  const wide = setup({
    types: {
      context: {} as { one: object; other: NonNullable<unknown> },
      events: {} as { type: 'Set'; one: object; other: NonNullable<unknown> },
    },
  }).createMachine({
    context: { one: {}, other: 1 },
    on: { Set: { actions: assign(({ event }) => ({ one: event.one, other: event.other })) } },
  });
  const [objects, present, falsy] = [wide, wide, wide];

  it.each<Case>([
    [
      '`object` is never a string',
      system({ actors: { objects }, never: { text: (now) => typeof now.objects.context.one === 'string' } }),
      /^NO VIOLATION/,
    ],
    [
      '`{}` is never null',
      system({ actors: { present }, never: { none: (now) => now.present.context.other === null } }),
      /^NO VIOLATION/,
    ],
    [
      '`{}` may be falsy',
      system({ actors: { falsy }, never: { none: (now) => !now.falsy.context.other } }),
      /^UNSAFE.*other 0/s,
    ],
  ])('%s', check);
});

it('the keys of an event may have another order', () => {
  const keyed = setup({ types: { events: {} as { type: 'Set'; a: 1; b: 1 } } }).createMachine({
    context: { first: 'a' },
    on: { Set: { actions: assign({ first: ({ event }) => Object.keys(event)[1] }) } },
  });

  expect(
    verdictOf(system({ actors: { keyed }, never: { b: (now) => now.keyed.context.first === 'b' } })),
  ).toMatch(/^UNSAFE/);
});

it('a verdict names the orders of keys that were tried', () => {
  const listed = setup({ types: { events: {} as { type: 'Set'; a: 1; b: 1 } } }).createMachine({
    context: { size: 0 },
    on: { Set: { actions: assign({ size: ({ event }) => Object.keys(event).length }) } },
  });

  expect(
    verdictOf(system({ actors: { listed }, never: { big: (now) => now.listed.context.size > 3 } })),
  ).toMatch(/^NO VIOLATION.*keys of Set came only in the order of their type, and in reverse/s);
});

describe('states that differ only', () => {
  class Coded extends Error {
    readonly #code: number;
    constructor(code: number) {
      super('failed');
      this.#code = code;
    }
    get code() {
      return this.#code;
    }
  }
  function verdictWith<Kept>(make: (count: number) => Kept, countIn: (kept: Kept) => number): string {
    const keeper = createMachine({
      context: { kept: make(0) },
      on: { Go: { actions: assign({ kept: () => make(1) }) } },
    });
    return verdictOf(
      system({ actors: { keeper }, never: { one: (now) => countIn(now.keeper.context.kept) === 1 } }),
    );
  }

  it('by a field of an array, its holes, or the errors in an error are told apart', () => {
    expect(
      verdictWith(
        (total) => Object.assign(['a'], { total }),
        ({ total }) => total,
      ),
    ).toMatch(/^UNSAFE/);
    expect(
      verdictWith(
        (length) => Array(length),
        ({ length }) => length,
      ),
    ).toMatch(/^UNSAFE/);
    expect(
      verdictWith(
        (code) => new AggregateError([code]),
        ({ errors }) => errors[0],
      ),
    ).toMatch(/^UNSAFE/);
  });

  it('by a field of a set, or a private one of an error, are rejected', () => {
    expect(() =>
      verdictWith(
        (total) => Object.assign(new Set(), { total }),
        ({ total }) => total,
      ),
    ).toThrow(/not modelled/);
    expect(() =>
      verdictWith(
        (code) => new Coded(code),
        ({ code }) => code,
      ),
    ).toThrow(/not modelled/);
  });
});

it('a delay loses its fraction, as in Node.js', () => {
  const racing = createMachine(
    {
      initial: 'waiting',
      states: { waiting: { after: { long: 'late', short: 'early' } }, late: {}, early: {} },
    },
    { delays: { long: 33.8, short: 33.3 } },
  );

  expect(
    verdictOf(system({ actors: { racing }, never: { late: (now) => now.racing.matches('late') } })),
  ).toMatch(/^UNSAFE/);
});

it('a message that a child emits is rejected', () => {
  const parent = createMachine({
    invoke: { src: createMachine({ entry: emit({ type: 'Hi', to: 'parent' }) }) },
  });

  expect(() => verdictOf(system({ actors: { parent } }))).toThrow(/emits the message 'Hi' in a child/);
});
