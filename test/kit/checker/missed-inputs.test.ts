/** Every value and event that can reach a machine is tried, or there is no verdict. */

import { describe, expect, it } from 'vitest';
import {
  type AnyActorRef,
  assertEvent,
  assign,
  createMachine,
  emit,
  fromCallback,
  fromPromise,
  raise,
  sendParent,
  sendTo,
  setup,
} from 'xstate';
import { system } from '../../../tools/kit/checker/index.ts';
import type { System } from '../../../tools/kit/checker/system.ts';
import * as named from './named-exports.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

type Case = [title: string, given: unknown, expected: RegExp];

const check = (_: string, given: unknown, expected: RegExp) => {
  expect(verdictOf(given as System)).toMatch(expected);
};

const isHit = (now: Record<string, { context: { isHit?: boolean } }>) =>
  Object.values(now).some(({ context }) => context.isHit === true);
const owners: string[] = [];
owners.push('root');

const never = { hit: isHit };

describe('an invented value', () => {
  type Events =
    | { type: 'Text'; text: string }
    | { type: 'Count'; count: number }
    | { type: 'Big'; big: bigint }
    | { type: 'Flags'; flags: [boolean, ...boolean[]] }
    | { type: 'Codes'; one: string; other: string };
  const typed = setup({
    types: { context: {} as { isHit?: boolean; kept?: unknown }, events: {} as Events },
  });
  const roles = { root: 1 };
  const isRole = (text: string) => {
    for (const role in roles) if (role === text) return true;
    return false;
  };
  class Limits {
    static readonly unlucky = 13;
    readonly name = 'limits';
  }

  const initial = typed.createMachine({
    on: {
      Text: {
        actions: assign({
          kept: ({ event }) => event.text && (event.text.trim()[0] as string).toUpperCase(),
        }),
      },
    },
  });
  const dividing = typed.createMachine({
    on: { Big: { actions: assign({ kept: ({ event }) => 100n / (event.big - 7n) }) } },
  });
  const looping = typed.createMachine({
    on: { Text: { actions: assign({ isHit: ({ event }) => isRole(event.text) }) } },
  });
  const classy = typed.createMachine({
    on: { Count: { actions: assign({ isHit: ({ event }) => event.count === Limits.unlucky }) } },
  });
  const importing = typed.createMachine({
    on: { Text: { actions: assign({ isHit: ({ event }) => named.admins.includes(event.text) }) } },
  });
  const gapped = typed.createMachine({
    on: {
      Count: {
        actions: assign({
          isHit: ({ event: { count } }) => count > 10 && count < 20 && count !== 11 && count !== 19,
        }),
      },
    },
  });
  const axial = typed.createMachine({
    on: {
      Text: {
        actions: assign({
          isHit: ({ event: { text } }) => text.length === 1 && text !== 'x' && text !== 'y',
        }),
      },
    },
  });
  const coded = typed.createMachine({
    on: {
      Codes: {
        actions: assign({
          isHit: ({ event: { one, other } }) => one.length === 6 && other.length === 6 && one !== other,
        }),
      },
    },
  });
  const tupled = typed.createMachine({
    on: { Flags: { actions: assign({ isHit: ({ event }) => event.flags.length > 2 }) } },
  });
  const measuring = typed.createMachine({
    on: {
      Text: {
        actions: assign({
          isHit: ({
            event: {
              text: { length },
            },
          }) => length === 9,
        }),
      },
    },
  });
  const lettered = typed.createMachine({
    on: { Text: { actions: assign({ isHit: ({ event }) => 'abc'[1] === event.text }) } },
  });
  const spelled = typed.createMachine({
    on: { Text: { actions: assign({ isHit: ({ event: { text } }) => text > 'a' && text < 'ab' }) } },
  });
  const filled = typed.createMachine({
    on: { Text: { actions: assign({ isHit: ({ event }) => owners.includes(event.text) }) } },
  });
  const addressed = typed.createMachine({
    on: { Text: { actions: assign({ isHit: ({ event, self }) => event.text === self.sessionId }) } },
  });
  const fractional = typed.createMachine({
    on: {
      Count: { actions: assign({ isHit: ({ event: { count } }) => count > 0 && count < 2 && count !== 1 }) },
    },
  });
  const whole = setup({
    types: { context: {} as { kept: number }, events: {} as { type: 'Keep'; amount: number } },
    actions: named as unknown as { keep: (args: Parameters<typeof named.keep>[0] | object) => void },
  }).createMachine({ context: { kept: 0 }, on: { Keep: { actions: 'keep' } } });

  it.each<Case>([
    [
      'from which code takes a part that may be missing',
      system({ actors: { initial } }),
      /^OPEN.*trim\(\)\[0\]/s,
    ],
    ['by which a bigint is divided', system({ actors: { dividing } }), /^OPEN.*`100n \//s],
    [
      'that is compared with the keys of an object',
      system({ actors: { looping }, never }),
      /^OPEN.*`role === text`/s,
    ],
    ['or with a field of a class', system({ actors: { classy }, never }), /^OPEN.*Limits.unlucky/s],
    ['or with an export of a module', system({ actors: { importing }, never }), /^UNSAFE.*root/s],
    [
      'or with a value of unknown origin',
      system({ actors: { addressed }, never }),
      /^OPEN.*unknown with which/s,
    ],
    ['or with a character', system({ actors: { lettered }, never }), /^OPEN.*'abc'\[1\]/s],
    [
      'or with what a module adds when it is loaded',
      system({ actors: { filled }, never }),
      /^OPEN.*through `owners.includes/s,
    ],
    ['in a range of strings', system({ actors: { spelled }, never }), /^OPEN.*text > 'a'/s],
    ['in a range whose integers are excluded', system({ actors: { fractional }, never }), /^UNSAFE.*0\.5/s],
    ['in a range whose ends are excluded', system({ actors: { gapped }, never }), /^UNSAFE/],
    ['that is none of the usual strings', system({ actors: { axial }, never }), /^UNSAFE/],
    ['that differs from another of its length', system({ actors: { coded }, never }), /^UNSAFE/],
    ['of a tuple with a rest', system({ actors: { tupled }, never }), /^OPEN.*Flags.flags/s],
    ['whose length is destructured', system({ actors: { measuring }, never }), /^UNSAFE/],
    [
      'in the actions of a whole module',
      system({
        actors: { whole },
        never: { odd: (now) => now.whole.context.kept > 90 && now.whole.context.kept < 0 },
      }),
      /^OPEN.*% 97/s,
    ],
  ])('%s', check);

  it('that is a delay races with the other timers', () => {
    const racing = setup({
      types: { context: {} as { ms: number }, events: {} as { type: 'Start'; ms: number } },
      delays: { chosen: ({ context }) => context.ms },
    }).createMachine({
      context: { ms: 0 },
      initial: 'idle',
      states: {
        idle: { on: { Start: { target: 'waiting', actions: assign({ ms: ({ event }) => event.ms }) } } },
        waiting: { after: { chosen: 'idle', 5000: 'late' } },
        late: {},
      },
    });

    expect(
      verdictOf(system({ actors: { racing }, never: { late: (now) => now.racing.matches('late') } })),
    ).toMatch(/^UNSAFE/);
  });

  it('in a chain of comparisons that spans several guards prevents a verdict, with one line of `values`', () => {
    type Bids = { low?: number; mid?: number; isHit?: boolean };
    type Bid = { type: 'Range'; low: number; mid: number } | { type: 'Top'; top: number };
    const chained = setup({ types: { context: {} as Bids, events: {} as Bid } }).createMachine({
      context: {},
      on: {
        Range: {
          guard: ({ event }) => event.low < event.mid,
          actions: assign({ mid: ({ event }) => event.mid }),
        },
        Top: { actions: assign({ isHit: ({ context, event }) => (context.mid as number) < event.top }) },
      },
    });

    expect(verdictOf(system({ actors: { chained } }))).toMatch(
      /^OPEN.*compared with each other.*values: { chained: { 'Range.low': [^}]*'Range.mid': [^}]*'Top.top'/s,
    );
  });

  it('is suggested together with the values that the system declares', () => {
    const verdict = verdictOf(
      system({ actors: { sharing: dividing }, values: { sharing: { 'Count.count': [5] } } }),
    );

    expect(verdict).toContain("values: { sharing: { 'Count.count': [ 5 ], 'Big.big': [ 1n, 2n ] } }");
  });

  it('with too many combinations ends the search early', () => {
    type Sides = { a: number; b: number; c: number; d: number };
    const wide = setup({
      types: { context: {} as Sides, events: {} as { type: 'Set' } & Sides },
    }).createMachine({
      context: { a: 0, b: 0, c: 0, d: 0 },
      on: { Set: { actions: assign(({ event: { a, b, c, d } }) => ({ a, b, c, d })) } },
    });

    const given = system({
      actors: { wide },
      never: {
        odd: ({
          wide: {
            context: { a, b, c, d },
          },
        }) => a > 10 && a < b && b < c && c < d && d < 10,
      },
    });

    expect(verdictOf(given)).toMatch(/^OPEN.*stopped early/s);
  });
});

describe('an event', () => {
  const hit = { actions: assign({ isHit: true }) };
  const reporter = createMachine({ entry: sendParent({ type: 'Done', reason: 'idle' }) });
  const countDone = {
    Done: { actions: assign(({ context }) => ({ isHit: context.isSeen, isSeen: true })) },
  } as const;
  const watch = fromCallback(({ sendBack }) => void setTimeout(sendBack, 1, { type: 'Done' }));
  const watched = createMachine({ invoke: [{ src: reporter }, { src: watch }], on: countDone });
  const forward = (args: { context: { boss?: AnyActorRef }; event: { type: string } }) =>
    args.context.boss?.send(args.event);
  const forwarding = createMachine({ invoke: { src: reporter }, entry: forward, on: countDone });
  const leaving = setup({
    actors: { reporter },
    types: { events: {} as { type: 'Done'; reason: 'idle' | 'user' } },
  }).createMachine({
    invoke: { src: 'reporter' },
    on: { Done: { guard: ({ event }) => event.reason === 'user', actions: assign({ isHit: true }) } },
  });
  const middle = createMachine({
    invoke: { id: 'leaf', src: createMachine({}) },
    on: { Abort: { actions: sendTo('leaf', { type: 'Cancel' }) } },
  });
  const top = createMachine({ invoke: { src: middle }, on: { Cancel: hit } });
  const pinger = createMachine({ entry: emit({ type: 'Ping', to: 'pinged' }) });
  const pinged = setup({ types: { events: {} as { type: 'Ping'; from?: string } } }).createMachine({
    on: { Ping: { actions: assign({ isHit: ({ event }) => event.from === undefined }) } },
  });
  const transfers = setup({ types: { events: {} as { type: 'Transfer'; from: string } } });
  const bank = transfers.createMachine({
    on: { Transfer: { actions: emit(() => ({ type: 'Transfer', to: 'ledger' })) } },
  });
  const ledger = transfers.createMachine({ on: { Transfer: {} } });
  const overtaking = createMachine({
    entry: [({ self }) => self.send({ type: 'First' }), sendTo(({ self }) => self, { type: 'Second' })],
    on: { First: {}, Second: {} },
  });
  const asking = createMachine({
    on: { Go: { actions: assign({ isKnown: (args) => !!args.system.get('auth') }) } },
  });
  const tagging = setup({
    types: { context: {} as { tags: Set<object> }, events: {} as { type: 'Tag'; tag: { color: 'red' } } },
  }).createMachine({
    context: { tags: new Set() },
    on: { Tag: { actions: assign({ tags: ({ context, event }) => new Set([...context.tags, event.tag]) }) } },
  });

  it.each<Case>([
    ['that a child and a callback send', system({ actors: { watched }, never }), /^UNSAFE/],
    [
      'that an action may send to a stored reference',
      system({ actors: { forwarding }, never }),
      /^OPEN.*may send Done/s,
    ],
    ['with a variant that no child sends', system({ actors: { leaving }, never }), /^OPEN.*reason 'user'/s],
    [
      'that a child sends only to its own child',
      system({ actors: { top }, never }),
      /^OPEN.*'Cancel' was never offered/s,
    ],
    ['whose `from` is optional', system({ actors: { pinger, pinged }, never }), /^UNSAFE/],
    [
      'with a `from` that no other actor sends',
      system({ actors: { bank, ledger } }),
      /^OPEN.*never offered to 'bank'/s,
    ],
    ['that an action sends within a step', system({ actors: { overtaking } }), /^OPEN.*may overtake/s],
    [
      'whose guard looks for an actor around the system',
      system({ actors: { asking } }),
      /^OPEN.*system.get\('auth'\)/s,
    ],
    ['whose object is put into a set', system({ actors: { tagging } }), /^OPEN.*by identity/s],
  ])('%s', check);
});

describe('code that is not run', () => {
  type User = { name: string };
  const typed = setup({ types: { context: {} as { user: User | null | undefined } } });
  const leave = (user: null | undefined, greet: (args: { context: { user: User } }) => unknown) =>
    typed.createMachine({
      context: { user: { name: 'ann' } },
      on: { Leave: { actions: [assign({ user }), greet as () => void] } },
    });
  const nulled = leave(null, ({ context }) => context.user.name);
  const cleared = leave(undefined, ({ context }) => context.user.name);
  const careful = leave(null, ({ context }) => {
    if (!context.user) return context.user && (context.user as User).name;
    return context.user.name;
  });
  const unpacking = leave(null, ({ context }) => {
    const { name } = context.user;
    return name;
  });
  const indexing = createMachine({
    context: { users: [] },
    entry: ({ context }) => (context.users[0] as unknown as User).name,
  });
  const asserting = createMachine({ on: { Save: { actions: ({ event }) => assertEvent(event, 'Load') } } });
  const fitting = createMachine({
    on: { Save: { actions: ({ event }) => assertEvent(event, ['Load', 'Save']) } },
  });
  const parsing = createMachine({ entry: () => JSON.parse('{') });
  const rejecting = createMachine({
    invoke: {
      src: fromPromise(() => new Promise((_, reject) => setTimeout(() => reject(new Error('late'))))),
    },
  });

  it.each<Case>([
    ['reads a field of null', system({ actors: { nulled } }), /^OPEN.*`context.user.name` on 'Leave'/s],
    ['reads a field of undefined', system({ actors: { cleared } }), /^OPEN.*`context.user.name`/s],
    ['destructures null', system({ actors: { unpacking } }), /^OPEN.*`{ name }`/s],
    ['reads a field of a missing item', system({ actors: { indexing } }), /^OPEN.*users\[0\].name/s],
    ['reads it only after a test', system({ actors: { careful } }), /^NOTHING/],
    ['asserts another event', system({ actors: { asserting } }), /^OPEN.*assertEvent.* on 'Save'/s],
    ['asserts this event', system({ actors: { fitting } }), /^NOTHING/],
    ['parses JSON', system({ actors: { parsing } }), /^OPEN.*JSON.parse/s],
    ['rejects', system({ actors: { rejecting } }), /^OPEN.*`reject\(/s],
  ])('%s', check);
});

it('a promise may reject with a plain error, and may be either of two', () => {
  const [free, paid] = [fromPromise(async () => 'free' as const), fromPromise(async () => 'paid' as const)];
  const choosing = setup({ actors: { plan: owners.length === 0 ? free : paid } }).createMachine({
    invoke: { src: 'plan', onDone: { actions: assign({ isHit: ({ event }) => event.output === 'paid' }) } },
  });
  const statusOf = (error: unknown) => (error as { response: { status: number } }).response.status;
  const trusting = createMachine({
    invoke: { src: free, onError: { actions: assign({ status: ({ event }) => statusOf(event.error) }) } },
  });

  expect(verdictOf(system({ actors: { choosing }, never }))).toMatch(/^UNSAFE/);
  expect(() => verdictOf(system({ actors: { trusting } }))).toThrow("reading 'status'");
});

it('a timer of 0 ms may fire after one of 1 ms, as in Node.js', () => {
  const eager = createMachine({
    initial: 'idle',
    states: { idle: { after: { 0: 'first', 1: 'second' } }, first: {}, second: {} },
  });

  expect(
    verdictOf(system({ actors: { eager }, never: { second: (now) => now.eager.matches('second') } })),
  ).toMatch(/^UNSAFE/);
});

it('a restart does not cancel `leadsTo` if the second condition reads the disk', () => {
  const owing = createMachine({
    context: ({ input }: { input: { isOwed?: boolean } }) => ({ isOwed: false, ...input }),
    initial: 'idle',
    states: {
      idle: { on: { Buy: { target: 'paying', actions: assign({ isOwed: true }) } } },
      paying: { after: { 10: { target: 'idle', actions: assign({ isOwed: false }) } } },
    },
  });

  const given = system({
    actors: { owing },
    crashes: 1,
    disk: { owing: ['isOwed'] },
    leadsTo: { paid: [(now) => now.owing.matches('paying'), (now) => !now.owing.context.isOwed] },
  });

  expect(verdictOf(given)).toMatch(/^UNSAFE/);
});

it('a verdict says if a value of `agree` can be lost', () => {
  const deciding = createMachine({
    context: {} as { choice?: 1 },
    on: { Choose: { actions: assign({ choice: 1 }) } },
  });

  const given = system({
    actors: { deciding },
    crashes: 1,
    agree: { choice: (now) => [now.deciding.context.choice] },
  });

  expect(verdictOf(given)).toMatch(/^SAFE.*can lose its value again/s);
});

it('a run names events and children as the chart does, and shows values that print as nothing', () => {
  const job = createMachine({ after: { 100: { actions: sendParent({ type: 'Ready' }) } } });
  const labelled = setup({ actors: { job, load: fromPromise(async () => {}) } }).createMachine({
    context: { note: 'none', sum: 1 },
    initial: 'loading',
    states: {
      loading: { invoke: { src: 'load', onDone: 'working' } },
      working: {
        invoke: { src: 'job' },
        on: { Ready: { actions: raise({ type: 'Fire' }, { id: 'd', delay: 5 }) } },
      },
    },
    on: { Fire: { actions: assign({ note: '', sum: -0 }) } },
  });

  const given = system({
    actors: { labelled },
    outside: { labelled: [] },
    never: { fired: (now) => now.labelled.context.note === '' },
  });

  expect(verdictOf(given)).toMatch(
    /done of load.*after 100 ms in job.*Fire after 5 ms {2}⇒ note "", sum -0/s,
  );
});
