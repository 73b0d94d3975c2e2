/** A verdict does not depend on whether code is written in place or in a helper, or on who gets an event. */

import { describe, expect, it } from 'vitest';
import {
  type AnyActorRef,
  type AnyMachineSnapshot,
  assign,
  createMachine,
  fromPromise,
  fromTransition,
  sendParent,
  sendTo,
  setup,
} from 'xstate';
import { system } from '../../../tools/kit/checker/index.ts';
import type { System } from '../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

type Case = [title: string, given: unknown, expected: RegExp];

const check = (_: string, given: unknown, expected: RegExp) => {
  expect(verdictOf(given as System)).toMatch(expected);
};

const isHit = (now: Record<string, { context: { isHit?: boolean } }>) =>
  Object.values(now).some(({ context }) => context.isHit === true);
const never = { hit: isHit };
const hit = { actions: assign({ isHit: true }) };

describe('an invented value', () => {
  type Events =
    | { type: 'Seat'; a: string; b: string; c: string; d: string }
    | { type: 'Count'; count: number }
    | { type: 'Big'; big: bigint }
    | { type: 'Data'; data: unknown };
  type Context = { isHit?: boolean; kept?: unknown; isLeft?: boolean; isRight?: boolean };
  const typed = setup({ types: { context: {} as Context, events: {} as Events } });
  const differ = (one: string, other: string) => one !== other;

  const seating = typed.createMachine({
    on: {
      Seat: {
        actions: assign({
          isHit: ({ event: { a, b, c, d } }) =>
            differ(a, b) && differ(a, c) && differ(a, d) && differ(b, c) && differ(b, d) && differ(c, d),
        }),
      },
    },
  });
  const scattered = typed.createMachine({
    on: {
      Seat: {
        actions: assign({
          isLeft: ({ event: { a, b, c } }) => a !== b && a !== c,
          isRight: ({ event: { a, b, d } }) => d !== a && d !== b,
          kept: ({ event: { b, c, d } }) => c !== b && c !== d,
        }),
      },
    },
  });
  const paired = typed.createMachine({
    on: { Seat: { actions: assign({ isHit: ({ event: { a, b } }) => differ(a, b) && a === b }) } },
  });
  const huge = typed.createMachine({
    on: { Count: { actions: assign({ isHit: ({ event }) => event.count > 1e300 }) } },
  });
  const halved = typed.createMachine({
    on: { Big: { actions: assign({ isHit: ({ event: { big } }) => big > 15n / 2n && big < 19n / 2n }) } },
  });
  const trusting = typed.createMachine({
    on: { Data: { actions: assign({ kept: ({ event }) => (event.data as { id: 1 }).id }) } },
  });
  const storing = typed.createMachine({
    on: { Data: { actions: assign({ kept: ({ event }) => event.data }) } },
  });

  it.each<Case>([
    [
      'among four that a helper compares',
      system({ actors: { seating }, never: { hit: (now) => now.seating.context.isHit === true } }),
      /^OPEN.*through `differ/s,
    ],
    [
      'among four that several functions compare',
      system({
        actors: { scattered },
        never: {
          apart: ({ scattered: { context } }) => !!(context.isLeft && context.isRight && context.kept),
        },
      }),
      /^OPEN.*compared with each other/s,
    ],
    ['among two that a helper compares', system({ actors: { paired }, never }), /^SAFE/],
    ['with a limit that has no neighbours', system({ actors: { huge }, never }), /^OPEN.*1e300/s],
    ['with a limit that is rounded', system({ actors: { halved }, never }), /^UNSAFE/],
    ['of an unknown type whose field is read', system({ actors: { trusting }, never }), /^OPEN.*Data.data/s],
    ['of an unknown type that is only stored', system({ actors: { storing }, never }), /^SAFE/],
  ])('%s', check);
});

describe('a rejection', () => {
  const measuring = setup({ actors: { load: fromPromise(async () => {}) } }).createMachine({
    invoke: {
      src: 'load',
      onError: { actions: assign({ note: ({ event }) => (event.error as Error).message.trim() }) },
    },
  });
  const silent = setup({ actors: { save: fromPromise<void>(() => Promise.reject()) } }).createMachine({
    invoke: {
      src: 'save',
      onError: { actions: assign({ note: ({ event }) => (event.error as Error).message }) },
    },
  });
  const noting = setup({ actors: { save: fromPromise(async () => {}) } }).createMachine({
    invoke: {
      src: 'save',
      onError: { actions: assign({ note: ({ event }) => (event.error as Error).message }) },
    },
  });
  const isCoded = (error: unknown) => !(error instanceof Error) && (error as { code: number }).code === 7;
  const coded = setup({ actors: { save: fromPromise(async () => {}) } }).createMachine({
    invoke: { src: 'save', onError: { actions: assign({ isHit: ({ event }) => isCoded(event.error) }) } },
  });

  it.each<Case>([
    ['may be a string', system({ actors: { measuring }, never }), /^UNSAFE.*trim/s],
    ['may be what the promise rejects with', system({ actors: { silent }, never }), /^UNSAFE.*of undefined/s],
    ['may be a plain object', system({ actors: { coded }, never }), /^UNSAFE/],
    ['whose message is stored is harmless', system({ actors: { noting }, never }), /^SAFE/],
  ])('%s', check);
});

it('state in a property of a function is rejected', () => {
  function count() {}
  count.calls = 0;
  const counting = createMachine({
    on: { Call: { actions: () => (count.calls += 1) }, Ask: { guard: () => count.calls > 0 } },
  });

  expect(() => verdictOf(system({ actors: { counting } }))).toThrow(/`count`.*outside the context/);
});

const counterFrom = (last: number) => ({ next: () => ++last, peek: () => last });
const tickets = counterFrom(0);

it('so is state in a parameter, or one that is changed by destructuring', () => {
  let [first, second] = [0, 0];
  const swap = () => {
    [first, second] = [1, first];
  };
  const swapping = createMachine({ on: { Swap: { actions: swap }, Ask: { guard: () => second > 0 } } });
  const issuing = createMachine({
    on: { Issue: { actions: () => `#${tickets.next()}` }, Ask: { guard: () => tickets.peek() > 0 } },
  });

  expect(() => verdictOf(system({ actors: { swapping } }))).toThrow(/`second`.*outside the context/);
  expect(() => verdictOf(system({ actors: { issuing } }))).toThrow(/`last`.*outside the context/);
});

describe('an event that a relative sends', () => {
  const left = createMachine({ id: 'left', on: { Reset: {} } });
  const right = createMachine({ id: 'right', on: { Reset: hit } });
  const tally = fromTransition((sum, event) => (event.type === 'Reset' ? 1 : sum), 0);
  const siblings = createMachine({
    invoke: [{ id: 'left', src: left }, { src: right }],
    on: { Go: { actions: sendTo('left', { type: 'Reset' }) } },
  });
  const reducing = setup({ actors: { left, tally } }).createMachine({
    invoke: [{ id: 'left', src: 'left' }, { src: 'tally' }],
    on: { Go: { actions: sendTo('left', { type: 'Reset' }) } },
  });
  const single = createMachine({
    invoke: { id: 'left', src: left },
    on: { Go: { actions: sendTo('left', { type: 'Reset' }) } },
  });
  const leaf = createMachine({ id: 'leaf', entry: sendParent({ type: 'Done' }) });
  const middle = createMachine({ id: 'middle', invoke: { src: leaf } });
  const elder = createMachine({ invoke: { src: middle }, on: { Done: hit } });

  it.each<Case>([
    ['only to a sibling', system({ actors: { siblings }, never }), /^OPEN.*'Reset' was never offered/s],
    [
      'only to the sibling of a reducer',
      system({ actors: { reducing }, never }),
      /^OPEN.*'Reset' was never/s,
    ],
    ['only to a machine in between', system({ actors: { elder }, never }), /^OPEN.*'Done' was never/s],
    ['to its only receiver', system({ actors: { single }, never }), /^SAFE/],
  ])('%s', check);
});

describe('a condition', () => {
  const hasty = createMachine({
    context: { balance: 0 },
    invoke: { id: 'audit', src: createMachine({}) },
    on: {
      Pay: { actions: [assign({ balance: -1 }), sendTo(({ self }) => self, { type: 'Refund' })] },
      Refund: { actions: assign({ balance: 0 }) },
    },
  });
  const echo = createMachine({
    initial: 'new',
    states: { new: { on: { Ask: 'asked' } }, asked: { entry: sendParent({ type: 'Told' }) } },
  });
  const asker = createMachine({
    invoke: { id: 'echo', src: echo },
    initial: 'idle',
    states: { idle: { on: { Go: { actions: sendTo('echo', { type: 'Ask' }) }, Told: 'told' } }, told: {} },
  });
  const isAsked = ({ children }: AnyMachineSnapshot) => children.echo?.getSnapshot().matches('asked');
  const saver = createMachine({
    context: ({ input }) => ({ isSaved: false, ...(input as object) }),
    initial: 'idle',
    states: {
      idle: { on: { Save: 'saving' } },
      saving: { after: { 10: { target: 'idle', actions: assign({ isSaved: true }) } } },
    },
  });
  const isDurable = ({ context }: AnyMachineSnapshot) => context.isSaved === true;
  const fickle = createMachine({
    context: {} as { choice?: number | undefined },
    on: {
      Try: { actions: [assign({ choice: 1 }), sendTo(({ self }) => self, { type: 'Undo' })] },
      Undo: { actions: assign({ choice: undefined }) },
    },
    initial: 'open',
    states: {
      open: { on: { Choose: { target: 'closed', actions: assign({ choice: 2 }) } } },
      closed: { on: { Try: {} } },
    },
  });

  it.each<Case>([
    [
      'is judged within a step until it reads a child',
      system({
        actors: { hasty },
        outside: { hasty: [{ type: 'Pay' }, { type: 'Refund' }] },
        never: {
          debt: (now) =>
            now.hasty.context.balance < 0 || now.hasty.children.audit?.getSnapshot().status === 'done',
        },
      }),
      /^UNSAFE.*within the last step/s,
    ],
    [
      'may read a child in a helper',
      system({
        actors: { asker },
        never: { apart: (now) => now.asker.matches('told') !== isAsked(now.asker) },
      }),
      /^SAFE/,
    ],
    [
      'may read the disk in a helper',
      system({
        actors: { saver },
        crashes: 1,
        disk: { saver: ['isSaved'] },
        leadsTo: { saved: [(now) => now.saver.matches('saving'), (now) => isDurable(now.saver)] },
      }),
      /^UNSAFE.*liveness/s,
    ],
    [
      'of `agree` remembers a value that lasted only within a step',
      system({ actors: { fickle }, agree: { choice: (now) => [now.fickle.context.choice] } }),
      /^UNSAFE.*1 and 2/s,
    ],
  ])('%s', check);
});

describe('a custom action', () => {
  type User = { name: string };
  type Context = { user: User; isLoud: boolean; posts: { author: User }[] };
  const missing = null as unknown as User;
  const typed = setup({ types: { context: {} as Context } });
  const context = { user: missing, isLoud: true, posts: [{ author: missing }] };
  const greet = (user: User) => `Hello, ${user.name}`;
  const greetAll = ({ guest }: { guest: User }) => greet(guest);
  const userIn = ({ user }: Context) => user;
  function greetAny(user: User | null) {
    if (user === null) return 'Hello';
    return greet(user);
  }
  const helped = typed.createMachine({ context, entry: ({ context }) => greetAll({ guest: context.user }) });
  const selecting = typed.createMachine({ context, entry: ({ context }) => userIn(context).name });
  const careful = typed.createMachine({ context, entry: ({ context }) => greetAny(context.user) });
  const branching = typed.createMachine({
    context,
    entry: ({ context }) => {
      if (!context.isLoud) return '';
      return context.user.name;
    },
  });
  const listing = typed.createMachine({
    context,
    entry: ({ context }) => context.posts.map((post) => post.author.name),
  });
  const summing = createMachine({
    context: { prices: [] as number[] },
    entry: ({ context }) => context.prices.reduce((sum, price) => sum + price),
  });
  const looping = typed.createMachine({
    context,
    entry: ({ context }) => {
      for (const { author } of context.posts) greet(author);
    },
  });
  const finding = createMachine({
    context: { users: [{ name: 'ann' }] },
    entry: ({ context }) => (context.users.find(({ name }) => name === 'bob') as User).name,
  });
  const optional = setup({ types: { events: {} as { type: 'Invite'; guest?: User } } }).createMachine({
    on: { Invite: { actions: ({ event }) => (event.guest as User).name } },
  });
  const wake = (actor: AnyActorRef) => actor.send({ type: 'First' });
  const overtaking = createMachine({
    entry: [({ self }) => wake(self), sendTo(({ self }) => self, { type: 'Second' })],
    on: { First: {}, Second: {} },
  });

  it.each<Case>([
    ['reads a field of null in a helper', system({ actors: { helped } }), /^OPEN.*`user.name`/s],
    ['or of the result of one', system({ actors: { selecting } }), /^OPEN.*userIn\(.*\).name/s],
    ['or in a branch that is taken', system({ actors: { branching } }), /^OPEN.*user.name/s],
    ['or in an item of a list', system({ actors: { listing } }), /^OPEN.*author.name/s],
    ['or in a loop', system({ actors: { looping } }), /^OPEN.*`user.name`/s],
    ['reads a field of what it does not find', system({ actors: { finding } }), /^OPEN.*users.find/s],
    ['or of an optional field', system({ actors: { optional } }), /^OPEN.*guest.name/s],
    ['reduces an empty list', system({ actors: { summing } }), /^OPEN.*prices.reduce/s],
    ['tests for null in a helper', system({ actors: { careful } }), /^NOTHING/],
    ['sends to its actor in a helper', system({ actors: { overtaking } }), /^OPEN.*may overtake/s],
  ])('%s', check);
});
