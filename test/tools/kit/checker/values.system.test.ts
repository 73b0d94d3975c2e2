/** The values that are tried for external events and promises, and the verdicts that they justify. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine, fromPromise, sendParent, setup } from 'xstate';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { outsideEventsOf } from '../../../../tools/kit/checker/outside-events.ts';
import { sourceOfValue } from '../../../../tools/kit/checker/plain-data.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

const MAX_AMOUNT = 5 * 100;
const isLarge = (sum: number) => sum > MAX_AMOUNT;

const eventsOf = (given: System) => [...outsideEventsOf(given).values()].flat();

describe('a violation is found that needs', () => {
  it('a neighbour of a constant in a helper', () => {
    const large = setup({ types: { events: {} as { type: 'Withdraw'; amount: number } } }).createMachine({
      initial: 'open',
      states: {
        open: { on: { Withdraw: { guard: ({ event }) => isLarge(event.amount), target: 'overdrawn' } } },
        overdrawn: {},
      },
    });

    const given = system({
      actors: { large },
      never: { overdrawn: (now) => now.large.matches('overdrawn') },
    });

    expect(exploreSystem(given, { maxStates: 100 }).run.at(-1)?.event).toMatchObject({
      event: { amount: 501 },
    });
    expect(verdictOf(given)).toMatch(
      /The run has invented values.*\n {2}values: { large: { 'Withdraw.amount'/,
    );
  });

  it('a limit from the input, and a constant of a property', () => {
    const limited = setup({
      types: {
        context: {} as { limit: number; name: string },
        input: {} as { thousands: number },
        events: {} as { type: 'Bid'; price: number; bidder: string },
      },
    }).createMachine({
      context: ({ input }) => ({ limit: input.thousands * 1000, name: 'none' }),
      on: {
        Bid: {
          guard: ({ context, event }) => event.price > context.limit,
          actions: assign({ name: ({ event }) => event.bidder }),
        },
      },
    });

    const given = system({
      actors: { limited },
      input: { limited: { thousands: 7 } },
      never: { 'root wins': (now) => now.limited.context.name === 'root' },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  it('a value beyond another one that is itself large', () => {
    const ranged = setup({
      types: {
        context: {} as { low: number; high: number },
        events: {} as { type: 'Range'; start: number; end: number },
      },
    }).createMachine({
      context: { low: 0, high: 0 },
      on: { Range: { actions: assign(({ event }) => ({ low: event.start, high: event.end })) } },
    });

    const given = system({
      actors: { ranged },
      never: { far: ({ ranged: { context } }) => context.low > 100 && context.high > context.low },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  it('a key of a table', () => {
    const prices = { basic: 1, pro: 2 };
    const planned = setup({
      types: { events: {} as { type: 'Pick'; plan: string; from: 'web' } },
    }).createMachine({
      context: { plan: '' },
      on: {
        Pick: {
          guard: ({ event }) => event.plan in prices,
          actions: assign({ plan: ({ event }) => event.plan }),
        },
      },
    });

    const given = system({
      actors: { planned },
      never: { long: (now) => now.planned.context.plan.length === 3 },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE.*Pick plan pro from web/s);
  });

  it('two different strings', () => {
    const owned = setup({
      types: { context: {} as { owner: string | null }, events: {} as { type: 'Take'; user: string } },
    }).createMachine({
      context: { owner: null },
      on: { Take: { actions: assign({ owner: ({ event }) => event.user }) } },
    });

    const given = system({
      actors: { owned },
      never: {
        stolen: (now, before) =>
          before.owned.context.owner !== null && now.owned.context.owner !== before.owned.context.owner,
      },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  it('one of the results that the type of a promise allows', () => {
    const charged = setup({
      types: { context: {} as { payment: string } },
      actors: { charge: fromPromise(async (): Promise<'approved' | 'declined'> => 'approved') },
    }).createMachine({
      context: { payment: 'none' },
      invoke: { src: 'charge', onDone: { actions: assign({ payment: ({ event }) => event.output }) } },
    });

    const given = system({
      actors: { charged },
      never: { no: (now) => now.charged.context.payment === 'declined' },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  it('a field of a rejection, and a field of an event without a type', () => {
    const untyped = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { Load: { guard: ({ event }) => event.user.role === 'admin', target: 'loading' } } },
        loading: {
          invoke: {
            src: fromPromise(async () => {}),
            onError: {
              guard: ({ event }) => (event.error as { status: number }).status === 401,
              target: 'out',
            },
          },
        },
        out: {},
      },
    });

    const given = system({ actors: { untyped }, never: { out: (now) => now.untyped.matches('out') } });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });
});

it('values cover optional fields, unions, lists, maps, sets, dates and bigints', () => {
  type Shapes =
    | { type: 'Optional'; note?: 'a' | null }
    | { type: 'List'; flags: boolean[] }
    | { type: 'Set'; tags: Set<'a'> }
    | { type: 'Map'; stock: Map<'a', 7n> }
    | { type: 'Date'; at: Date }
    | { type: 'Transfer'; from: 'savings' };
  const shapes = setup({ types: { events: {} as Shapes } }).createMachine({});

  expect(eventsOf(system({ actors: { shapes } }))).toEqual(
    expect.arrayContaining([
      { type: 'Optional' },
      { type: 'Optional', note: null },
      { type: 'Optional', note: 'a' },
      { type: 'List', flags: [] },
      { type: 'List', flags: [false, true] },
      { type: 'Set', tags: new Set(['a']) },
      { type: 'Map', stock: new Map([['a', 7n]]) },
      { type: 'Date', at: new Date(0) },
      { type: 'Transfer', from: 'savings' },
    ]),
  );
});

it('suggested values are source code', () => {
  const values = [
    new Date(0),
    new Set([1n]),
    new Map([["it's", { 'a-b': [] }]]),
    new Error('full'),
    Uint8Array.of(1),
  ];

  expect(new Function(`return ${sourceOfValue([...values, 'x'.repeat(99)])}`)()).toEqual([
    ...values,
    'x'.repeat(99),
  ]);
});

it('a result that is a literal is not tried as an empty string', () => {
  const named = setup({
    types: { context: {} as { name: string } },
    actors: { load: fromPromise(async () => ({ name: 'ann' })) },
  }).createMachine({
    context: { name: '' },
    initial: 'loading',
    states: {
      loading: {
        invoke: {
          src: 'load',
          onDone: { target: 'ready', actions: assign({ name: ({ event }) => event.output.name }) },
        },
      },
      ready: {},
    },
  });

  const text = verdictOf(
    system({
      actors: { named },
      excluded: { named: ['load.error'] },
      never: { nameless: (now) => now.named.matches('ready') && now.named.context.name === '' },
    }),
  );

  expect(text).toMatch(/^NO VIOLATION/);
  expect(text).toContain('load.output.name');
});

it('a promise without `onError` may reject, unless the system excludes that', () => {
  const refunding = createMachine({ invoke: { id: 'refund', src: fromPromise(async () => {}) } });
  const never = { nothing: () => false };
  const given = system({ actors: { refunding }, never });

  const stated = system({ actors: { refunding }, excluded: { refunding: ['refund.error'] }, never });

  expect(verdictOf(given)).toMatch(/^UNSAFE.*no `onError`.*add excluded: { refunding: \['refund.error'\] }/s);
  expect(verdictOf(stated)).toMatch(/^SAFE.*refunding: refund.error never occurs/s);
});

it('a promise without `onError` rejects if its errors are declared, which stops the actor', () => {
  const careless = createMachine({ invoke: { id: 'save', src: fromPromise(async () => {}) } });

  const given = system({ actors: { careless }, values: { careless: { 'save.error': [new Error('full')] } } });

  expect(verdictOf(given)).toMatch(/^UNSAFE. careless fails: full/);
});

it('a promise rejects if only a machine further up handles that', () => {
  const inner = createMachine({ invoke: { src: fromPromise(async () => {}) } });
  const outer = createMachine({
    initial: 'waiting',
    states: { waiting: { invoke: { src: inner, onError: 'failed' } }, failed: {} },
  });

  const given = system({ actors: { outer }, never: { fails: (now) => now.outer.matches('failed') } });

  expect(verdictOf(given)).toMatch(/^UNSAFE. It happens that fails/);
});

it('a wildcard gets the undeclared events that a custom action sends', () => {
  const wild = setup({
    types: { context: {} as { last: string }, events: {} as { type: 'Go' } },
  }).createMachine({
    context: { last: 'Go' },
    entry: ({ self }) => self.send({ type: 'Abort' } as never),
    on: { '*': { actions: assign({ last: ({ event }) => event.type }) } },
  });

  const given = system({ actors: { wild }, never: { other: (now) => now.wild.context.last !== 'Go' } });

  expect(verdictOf(given)).toMatch(/^UNSAFE.*Abort/s);
});

it('a custom action whose helper overwrites fields of the context is rejected', () => {
  const fill = (form: { age: number }) => Object.assign(form, { age: 1 });
  const filling = createMachine({
    context: { form: { age: 0 } },
    entry: ({ context }) => fill(context.form),
  });

  const given = system({ actors: { filling }, never: { old: (now) => now.filling.context.form.age > 0 } });

  expect(() => verdictOf(given)).toThrow('changes the context in place');
});

it('a verdict names the events that go to a parent outside the system', () => {
  const orphan = createMachine({ entry: sendParent({ type: 'Ready' }) });

  expect(verdictOf(system({ actors: { orphan } }))).toContain('orphan: Ready goes to a parent that is not');
});

describe('the verdict is not SAFE', () => {
  it('if the chart asks for a browser, until the system provides one', () => {
    const themed = createMachine({
      context: () => ({
        isDark: (globalThis as { document?: { title: string } }).document?.title === 'dark',
      }),
    });
    const verdict = () =>
      verdictOf(system({ actors: { themed }, never: { dark: (now) => now.themed.context.isDark } }));

    expect(verdict()).toMatch(/^OPEN.*asks for a browser.*Object.assign\(globalThis, { document:/s);
    vi.stubGlobal('document', { title: 'light' });
    onTestFinished(() => void vi.unstubAllGlobals());
    expect(verdict()).toMatch(/^SAFE.*document has the value that it has now/s);
  });

  const tripled = setup({
    types: { context: {} as { total: number }, events: {} as { type: 'Set'; part: number } },
  }).createMachine({
    context: { total: 0 },
    on: { Set: { actions: assign({ total: ({ event }) => event.part * 3 }) } },
  });
  const withValues = (values: Readonly<Record<string, readonly number[]>>) =>
    system({
      actors: { tripled },
      values: { tripled: values },
      never: { 'it is 21': (now) => now.tripled.context.total === 21 },
    });
  it('if `values` names a field that does not exist', () => {
    expect(verdictOf(withValues({ 'Set.prat': [7] }))).toContain("Did you mean 'Set.part'?");
  });
  it('if a required input is missing', () => {
    const unset = setup({
      types: { context: {} as { max: number }, input: {} as { max: number } },
    }).createMachine({ context: ({ input }) => input });

    const given = system({ actors: { unset }, never: { large: (now) => now.unset.context.max > 5 } });

    expect(verdictOf(given)).toMatch(/^OPEN.*Add input: { unset: { max: … } }/s);
  });
  it('if a value bounds a loop, or a property reads all fields at once', () => {
    const counts = setup({
      types: { context: {} as { sum: number }, events: {} as { type: 'Add'; times: number } },
    });
    const countTo = (end: number) => {
      let count = 0;
      while (count < end) count++;
      return count;
    };
    const looping = counts.createMachine({
      context: { sum: 0 },
      on: { Add: { actions: assign({ sum: ({ event }) => countTo(event.times) }) } },
    });
    const whole = counts.createMachine({
      context: { sum: 0 },
      on: { Add: { actions: assign({ sum: ({ event }) => event.times }) } },
    });

    const systems = [
      system({ actors: { looping }, never: { large: (now) => now.looping.context.sum > 90 } }),
      system({
        actors: { whole },
        never: { large: (now) => Math.hypot(...Object.values(now.whole.context)) > 900.5 * Math.PI },
      }),
    ];

    for (const given of systems)
      expect(verdictOf(given as System)).toMatch(/^UNSAFE|^NO VIOLATION.*Add.times/s);
  });
});
