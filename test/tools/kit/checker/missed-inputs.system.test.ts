/** Every value and event that can reach a machine is tried, or the verdict is not SAFE. */

import { describe, expect, it } from 'vitest';
import {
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
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import * as named from './named-exports.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

type Case = [title: string, given: unknown, expected: RegExp];

const check = (_: string, given: unknown, expected: RegExp) => {
  expect(verdictOf(given as System)).toMatch(expected);
};

const isHit = (now: Record<string, { context: { isHit?: boolean } }>) =>
  Object.values(now).some(({ context }) => context.isHit === true);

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
  const fractional = typed.createMachine({
    on: {
      Count: { actions: assign({ isHit: ({ event: { count } }) => count > 0 && count < 2 && count !== 1 }) },
    },
  });
  it.each<Case>([
    [
      'that is compared with an export of a module',
      system({ actors: { importing }, never }),
      /^UNSAFE.*root/s,
    ],
    ['in a range whose integers are excluded', system({ actors: { fractional }, never }), /^UNSAFE.*0\.5/s],
    ['in a range whose ends are excluded', system({ actors: { gapped }, never }), /^UNSAFE/],
    ['that is none of the usual strings', system({ actors: { axial }, never }), /^UNSAFE/],
    ['that differs from another of its length', system({ actors: { coded }, never }), /^UNSAFE/],
    ['of a tuple with a rest', system({ actors: { tupled }, never }), /^NO VIOLATION.*Flags.flags/s],
    ['whose length is destructured', system({ actors: { measuring }, never }), /^UNSAFE/],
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

    expect(verdictOf(given)).toMatch(/^OPEN.*queued states were not explored.*Set.a took only/s);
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
    [
      'whose guard looks for an actor around the system',
      system({ actors: { asking } }),
      /^OPEN.*system.get\('auth'\)/s,
    ],
    ['whose object is put into a set', system({ actors: { tagging } }), /^OPEN.*by identity/s],
  ])('%s', check);
});
it('a promise may reject with a plain error, and may be either of two', () => {
  const [free, paid] = [fromPromise(async () => 'free' as const), fromPromise(async () => 'paid' as const)];
  const choosing = setup({ actors: { plan: named.admins.length === 0 ? free : paid } }).createMachine({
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
    excluded: { labelled: ['load.error'] },
    never: { fired: (now) => now.labelled.context.note === '' },
  });

  expect(verdictOf(given)).toMatch(
    /done of load.*after 100 ms in job.*Fire after 5 ms {2}⇒ note "", sum -0/s,
  );
});
