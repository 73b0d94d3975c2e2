/** The values that are tried for external events and promises, and the verdicts that they justify. */

import { describe, expect, it } from 'vitest';
import { assign, createMachine, enqueueActions, fromPromise, setup } from 'xstate';
import { exploreSystem } from '../../tools/system/explore-system.ts';
import { system } from '../../tools/system/index.ts';
import { outsideEventsOf } from '../../tools/system/outside-events.ts';
import type { System } from '../../tools/system/system.ts';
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

it('a result that is only stored gets a verdict, which names the invented values', () => {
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
      never: { nameless: (now) => now.named.matches('ready') && now.named.context.name === '' },
    }),
  );

  expect(text).toMatch(/^SAFE/);
  expect(text).toContain('load.output.name');
  expect(text).toContain('the promise load has no `onError`');
});

describe('there is no verdict', () => {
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

  it('if a property depends on arithmetic with invented values, until they are declared', () => {
    expect(verdictOf(withValues({}))).toMatch(
      /through `event.part \* 3`.*values: { tripled: { 'Set.part': \[/s,
    );
    expect(verdictOf(withValues({ 'Set.part': [6, 7] }))).toMatch(/^UNSAFE/);
    expect(verdictOf(withValues({ 'Set.part': [6, 8] }))).toMatch(/^SAFE/);
  });

  it('if `values` names a field that does not exist', () => {
    expect(verdictOf(withValues({ 'Set.prat': [7] }))).toContain("Did you mean 'Set.part'?");
  });

  it('if a guard reads the result of a function whose code is unknown', () => {
    const parsed = setup({ types: { events: {} as { type: 'Open'; link: string } } }).createMachine({
      on: {
        Open: {
          guard: ({ event }) => {
            const { port } = new URL(event.link, 'http://localhost');
            return port === '22';
          },
        },
      },
    });

    const given = system({ actors: { parsed }, never: { fails: (now) => now.parsed.status === 'error' } });

    expect(verdictOf(given)).toMatch(/^OPEN.*'Open.link'/s);
  });

  it('if a required input is missing', () => {
    const unset = setup({
      types: { context: {} as { max: number }, input: {} as { max: number } },
    }).createMachine({ context: ({ input }) => input });

    const given = system({ actors: { unset }, never: { large: (now) => now.unset.context.max > 5 } });

    expect(verdictOf(given)).toMatch(/^OPEN.*Add input: { unset: { max: … } }/s);
  });

  it('if arithmetic decides which actions are enqueued', () => {
    const enqueuing = setup({
      types: { context: {} as { isHit: boolean }, events: {} as { type: 'Roll'; pips: number } },
      actions: { hit: assign({ isHit: true }) },
    }).createMachine({
      context: { isHit: false },
      on: {
        Roll: {
          actions: enqueueActions(({ event, enqueue }) => {
            if (event.pips * 3 === 21) enqueue('hit');
          }),
        },
      },
    });

    const given = system({ actors: { enqueuing }, never: { hit: (now) => now.enqueuing.context.isHit } });

    expect(verdictOf(given)).toContain('Only some values of Roll.pips were tried');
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

    for (const given of systems) expect(verdictOf(given as System)).toMatch(/^UNSAFE|^OPEN.*Add.times/s);
  });

  it('if a count is limited only by the number of invented values', () => {
    const counted = setup({
      types: {
        context: {} as { voters: string[]; votes: number },
        events: {} as { type: 'Vote'; voter: string },
      },
    }).createMachine({
      context: { voters: [], votes: 0 },
      on: {
        Vote: {
          guard: ({ context, event }) => !context.voters.includes(event.voter),
          actions: assign(({ context, event }) => ({
            voters: [...context.voters, event.voter],
            votes: context.votes + 1,
          })),
        },
      },
    });

    const given = system({ actors: { counted }, never: { many: (now) => now.counted.context.votes > 5 } });

    expect(verdictOf(given)).toContain('Only some values of Vote.voter were tried');
  });
});
