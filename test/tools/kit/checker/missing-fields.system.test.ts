/** A condition that reads a field which no state has checks nothing, so it gets no verdict. */

import { describe, expect, it } from 'vitest';
import { type AnyMachineSnapshot, type AnyStateMachine, assign, createMachine, spawnChild } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { verdictOf } from './verdict.ts';

type Holds = (account: AnyMachineSnapshot) => boolean;
type Item = Readonly<Record<string, number>>;

const debit = (account: Item) => Object.keys(account).length - 1;
const guest = { level: 0 };
const card = createMachine({ context: { limit: 1 } });
const account: AnyStateMachine = createMachine({
  context: ({ spawn }: { spawn: (logic: AnyStateMachine) => unknown }) => ({
    funds: 1,
    owner: guest,
    items: [{ price: 1 }],
    byId: new Map([[1, { price: 1 }]]),
    grants: {},
    spare: spawn(card),
  }),
  invoke: { id: 'card', src: card },
  initial: 'open',
  states: {
    open: {
      on: { Close: { target: 'closed', actions: assign({ reason: 'asked', grants: { account: 1 } }) } },
    },
    closed: {},
    frozen: {
      tags: 'blocked',
      exit: spawnChild(card, { id: 'appeal' }),
      entry: assign({ fraud: true, error: 'fraud', funds: () => debit({ money: 1 }) }),
      invoke: { id: 'audit', src: card },
    },
  },
});

const verdictIfNever = (holds: Holds) =>
  verdictOf(system({ actors: { account }, never: { wrong: (now) => holds(now.account) } }));

describe('a field that no state has', () => {
  it.each<readonly [string, Holds]>([
    ['context.money', ({ context }) => context.money < 0],
    ['context.balance', ({ context }) => context.balance < 0],
    ['context.level', ({ context: { level } }) => level < 0],
    ['context.limit', ({ context }) => context.limit < 0],
    ['context.owner.rank', ({ context }) => context.owner.rank < 0],
    ['context.items[].cost', ({ context }) => context.items.some(({ cost = 0 }: Item) => cost < 0)],
    ['context.byId[].cost', ({ context }) => context.byId.get(1).cost < 0],
    ['context.credit', ({ children }) => children.card.getSnapshot().context.credit < 0],
    ['context.debt', ({ context }) => context.spare.getSnapshot().context.debt < 0],
    ['children.kard', ({ children }) => children.kard?.getSnapshot().context.limit < 0],
    ['children.closed', ({ children }) => children.closed !== undefined],
    ['tags.locked', (snapshot) => snapshot.hasTag('locked')],
    ['snapshot.funds', (snapshot) => Reflect.get(snapshot, 'funds') < 0],
  ])('is an error: %s', (path, holds) => {
    expect(() => verdictIfNever(holds)).toThrow(
      `The condition 'wrong' reads \`${path}\`, which no state has.`,
    );
  });

  it('is an error in every kind of condition', () => {
    const isLow = (now: { account: AnyMachineSnapshot }) => now.account.context.fund < 0;
    const error = /`context.fund`, which no state has.\n {2}Fix: Did you mean 'funds'\?/;
    const actors = { account };

    expect(() => verdictOf(system({ actors, never: { low: (_, before) => isLow(before) } }))).toThrow(error);
    expect(() => verdictOf(system({ actors, agree: { low: (now) => [isLow(now)] } }))).toThrow(error);
    expect(() => verdictOf(system({ actors, leadsTo: { low: [isLow, () => false] } }))).toThrow(error);
    expect(() => verdictOf(system({ actors, leadsTo: { low: [() => true, isLow] } }))).toThrow(error);
    expect(() => verdictOf(system({ actors, until: isLow }))).toThrow(error);
  });

  it('is a cause of OPEN if the search did not finish', () => {
    const counter: AnyStateMachine = createMachine({
      context: { count: 0 },
      on: { Add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
    });

    const text = verdictOf(system({ actors: { counter }, until: (now) => now.counter.context.total > 3 }));

    expect(text).toMatch(/^OPEN.*\nThe condition 'until' reads `context.total`/);
  });
});

it.each<readonly [string, Holds]>([
  ['a field that only a later state has', ({ context }) => context.reason === 'fraud'],
  [
    'a field that is read only where it is absent',
    (now) => now.matches('open') && 'asked' === now.context.reason,
  ],
  ['a field whose assignment never runs', ({ context }) => context.fraud === true],
  ['such a field with a name that snapshots have too', ({ context }) => context.error !== undefined],
  ['a child that never starts', ({ children }) => children.audit !== undefined],
  ['a child that is never spawned', ({ children }) => children.appeal !== undefined],
  ['the tag of a state that is never reached', (snapshot) => snapshot.hasTag('blocked')],
  ['an absent key of a dictionary', ({ context }) => context.grants.mallory !== undefined],
  ['an item beyond the end of a list', ({ context }) => context.items[1] !== undefined],
  ['a whole context', ({ context }) => JSON.stringify(context) === ''],
  ['an object that it compares by identity', ({ context }) => context.owner !== guest],
])('a condition may read %s', (_, holds) => {
  expect(verdictIfNever(holds)).toMatch(/^SAFE/);
});

it('a region that the chart lacks is an error', () => {
  const lift: AnyStateMachine = createMachine({ type: 'parallel', states: { gate: {}, motor: {} } });

  const verify = () =>
    verdictOf(system({ actors: { lift }, never: { open: (now) => now.lift.value.door === 'open' } }));

  expect(verify).toThrow('`value.door`, which no state has');
});

it('a condition may read an optional field that only other objects of its type have', () => {
  type Job = { id: number; failure?: string };
  const queue = createMachine({
    context: { done: [{ id: 1 }] as Job[], failed: [] as Job[] },
    on: { Fail: { actions: assign({ failed: [{ id: 2, failure: 'lost' }] }) } },
  });

  const text = verdictOf(
    system({
      actors: { queue },
      never: { mixed: (now) => now.queue.context.done.some((job) => job.failure !== undefined) },
    }),
  );

  expect(text).toMatch(/^SAFE/);
});

it('an optional field that has moved into a nested object is an error', () => {
  const form: AnyStateMachine = createMachine({
    context: {} as { request?: { failure?: string } },
    on: { Fail: { actions: assign({ request: { failure: 'lost' } }) } },
  });

  const verify = () =>
    verdictOf(
      system({ actors: { form }, never: { failed: (now) => now.form.context.failure !== undefined } }),
    );

  expect(verify).toThrow('`context.failure`, which no state has');
});
