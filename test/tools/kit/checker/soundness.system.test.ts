/** Unsafe systems whose violation is easy to miss. None may be called SAFE. */

import { describe, expect, it } from 'vitest';
import {
  assign,
  createActor,
  createMachine,
  emit,
  fromObservable,
  fromPromise,
  setup,
  spawnChild,
  stopChild,
} from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

const isHit = (now: { context: { isHit?: unknown } }) => now.context.isHit === true;

function expectOpen(given: unknown, reason: string): void {
  const text = verdictOf(given as System);
  expect(text).toMatch(/^OPEN/);
  expect(text).toContain(reason);
}

describe('states differ', () => {
  const plans = [{ price: 1 }];

  it('if one has a constant, and the other a copy of it', () => {
    const copying = createMachine({
      context: { plan: { price: 1 }, isHit: false },
      on: {
        Pick: { actions: assign({ plan: () => plans[0] as { price: number } }) },
        Check: { actions: assign({ isHit: ({ context }) => plans.includes(context.plan) }) },
      },
    });

    const given = system({ actors: { copying }, never: { hit: (now) => isHit(now.copying) } });

    expect(verdictOf(given)).toMatch(/^UNSAFE.*Pick.*Check/s);
  });

  it('if two fields share a list only in one, and the search still ends', () => {
    const sharing = createMachine({
      context: { saved: [1], draft: [1] },
      on: {
        Edit: { actions: assign({ draft: ({ context }) => [...context.draft] }) },
        Save: { actions: assign({ saved: ({ context }) => context.draft }) },
      },
    });
    const verdictIf = (isSame: boolean) =>
      verdictOf(
        system({
          actors: { sharing },
          never: { same: ({ sharing: { context } }) => isSame && context.saved === context.draft },
        }),
      );

    expect(verdictIf(true)).toMatch(/^UNSAFE/);
    expect(verdictIf(false)).toMatch(/^SAFE/);
  });

  it('by their symbols', () => {
    const on = Symbol('on');
    const symbolic = createMachine({
      context: { mode: Symbol('off') as symbol },
      on: { Go: { actions: assign({ mode: () => on }) } },
    });

    const given = system({ actors: { symbolic }, never: { on: (now) => now.symbolic.context.mode === on } });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });
});

describe('a violation is found that needs', () => {
  it('an empty message, a rejection that is no error, or an empty result', () => {
    const failing = createMachine({
      context: { text: 'none' },
      invoke: {
        src: fromPromise(async () => {}),
        onError: { actions: assign({ text: ({ event }) => (event.error as Error).message }) },
      },
    });
    const blank = createMachine({
      context: { title: 'none' },
      invoke: {
        src: fromPromise((): Promise<string> => Promise.resolve('a')),
        onDone: { actions: assign({ title: ({ event }) => event.output }) },
      },
    });

    const systems = [
      system({ actors: { failing }, never: { empty: (now) => now.failing.context.text === '' } }),
      system({ actors: { failing }, never: { absent: (now) => now.failing.context.text === undefined } }),
      system({ actors: { blank }, never: { empty: (now) => !now.blank.context.title } }),
    ];

    for (const given of systems) expect(verdictOf(given as System)).toMatch(/^UNSAFE/);
  });

  it('three different values in three fields', () => {
    type Three = { a: number; b: number; c: number };
    const rising = setup({
      types: { context: {} as Three, events: {} as { type: 'Set' } & Three },
    }).createMachine({
      context: { a: 0, b: 0, c: 0 },
      on: { Set: { actions: assign(({ event }) => ({ a: event.a, b: event.b, c: event.c })) } },
    });

    const given = system({
      actors: { rising },
      never: { rises: ({ rising: { context } }) => context.a < context.b && context.b < context.c },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  it('a boolean, a field that is named like a method, and a type that only a wildcard handles', () => {
    const loose = createMachine({
      context: { isHit: false },
      on: {
        '*': {
          actions: assign({
            isHit: ({ event }) => event.type === 'Open' && event.force === true && event.page.link === 'home',
          }),
        },
      },
    });

    expect(verdictOf(system({ actors: { loose }, never: { hit: (now) => isHit(now.loose) } }))).toMatch(
      /^UNSAFE/,
    );
  });
});

describe('there is no verdict', () => {
  it('if a function in the context is compared', () => {
    const stop = () => {};
    const holding = createMachine({ context: { handler: stop } });

    const given = system({
      actors: { holding },
      never: { stops: (now) => now.holding.context.handler === stop },
    });

    expectOpen(given, 'may compare a function');
  });

  it('if a property asks for a state that never lasts', () => {
    const passing = createMachine({
      initial: 'idle',
      states: { idle: { on: { Go: 'charging' } }, charging: { always: 'idle' } },
    });

    const given = system({
      actors: { passing },
      never: { charges: (now) => now.passing.matches('charging') },
    });

    expectOpen(given, "'charging' is entered and left within one step");
  });

  it('if no actor sends a handled event, whether its key is quoted or its chart has no types', () => {
    const idle = createMachine({ entry: emit({ type: 'Log' }) });
    const quoted = setup({ types: { events: {} as { type: 'money.move'; from: string } } }).createMachine({
      on: { 'money.move': { actions: assign({ isHit: true }) } },
    });
    const bare = createMachine({ on: { Go: {}, Hit: { actions: assign({ isHit: true }) } } });

    expectOpen(system({ actors: { quoted, idle } }), "'money.move' was never offered");
    expectOpen(
      system({ actors: { bare, idle }, outside: { bare: [{ type: 'Go' }] } }),
      "'Hit' was never offered",
    );
  });

  it('if the first condition of `leadsTo` returns nothing', () => {
    const mute = createMachine({});

    const given = system({ actors: { mute }, leadsTo: { ends: [() => undefined as never, () => false] } });

    expectOpen(given, 'gave only `undefined`');
  });
});

describe('the invented values fit their use as', () => {
  type Fields = { text: string; count: number; names: string[]; flags: Record<string, boolean> };
  const typed = setup({
    types: {
      context: {} as { isHit?: boolean; kept?: unknown },
      events: {} as
        | { [Name in keyof Fields]: { type: Name } & Pick<Fields, Name> }[keyof Fields]
        | { type: 'pair'; word: string; level: 'gold'; amount: number; limit: number },
    },
    actors: { job: createMachine({}) },
  });
  const stopping = typed.createMachine({
    entry: spawnChild('job', { id: 'autosave' }),
    on: { text: { actions: stopChild(({ event }) => event.text) } },
  });
  const registering = typed.createMachine({
    entry: spawnChild('job', { systemId: 'lobby' }),
    on: { text: { actions: assign({ kept: ({ event, spawn }) => spawn('job', { systemId: event.text }) }) } },
  });
  const keyed = typed.createMachine({
    on: {
      flags: {
        actions: assign({
          isHit: ({ event }) => Object.keys(event.flags).some((key) => typeof event.flags[key] !== 'boolean'),
        }),
      },
    },
  });
  const ranked = typed.createMachine({
    on: { pair: { actions: assign({ isHit: ({ event }) => event.word === event.level }) } },
  });
  const capped = typed.createMachine({
    on: { pair: { actions: assign({ isHit: ({ event }) => event.amount === event.limit }) } },
  });

  it.each<[string, unknown, RegExp]>([
    [
      'the id of a child',
      system({ actors: { stopping }, never: { gone: (now) => !now.stopping.children.autosave } }),
      /^UNSAFE.*text autosave/s,
    ],
    ['a system id', system({ actors: { registering } }), /^UNSAFE.*already exists/s],
    [
      'the keys of a record',
      system({ actors: { keyed }, never: { hit: (now) => isHit(now.keyed) } }),
      /^NO VIOLATION.*'flags.flags': \[ { x: false }/s,
    ],
    [
      'a comparison with a literal type',
      system({ actors: { ranked }, never: { hit: (now) => isHit(now.ranked) } }),
      /^UNSAFE.*word gold/s,
    ],
    [
      'a comparison with a declared value',
      system({
        actors: { capped },
        values: { capped: { 'pair.limit': [77] } },
        never: { hit: (now) => isHit(now.capped) },
      }),
      /^UNSAFE.*amount 77/s,
    ],
  ])('%s', (_, given, expected) => {
    expect(verdictOf(given as System)).toMatch(expected);
  });
});

describe('the environment also provides', () => {
  it('the values of an observable that is read without onSnapshot', () => {
    const online = fromObservable<boolean, unknown>(() => ({ subscribe: () => ({ unsubscribe() {} }) }));
    const polling = setup({ actors: { online } }).createMachine({ invoke: { id: 'online', src: 'online' } });

    const given = system({
      actors: { polling },
      never: { offline: (now) => now.polling.children.online?.getSnapshot().context === false },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  const events = {} as { type: 'field.clear' } | { type: `field.set.${string}`; isLocked: boolean };
  const patterned = setup({ types: { context: {} as { isHit?: boolean }, events } }).createMachine({
    on: { 'field.*': { actions: assign({ isHit: ({ event }) => 'isLocked' in event && event.isLocked }) } },
  });

  it('an event whose type is a pattern, with its fields', () => {
    const given = system({ actors: { patterned }, never: { hit: (now) => isHit(now.patterned) } });

    expect(verdictOf(given)).toMatch(/^UNSAFE.*field\.set\.1/s);
  });

  it('other instances of a pattern, unless the events are listed', () => {
    const listed = system({
      actors: { listing: patterned },
      outside: { listing: [{ type: 'field.clear' }] },
      never: { hit: (now) => isHit(now.listing) },
    });

    expectOpen(system({ actors: { open: patterned } }), "only 'field.set.1' was offered");
    expect(verdictOf(listed)).toMatch(/^SAFE/);
  });
});

describe('rejected:', () => {
  it('a guard that asks an actor outside the system', () => {
    const session = createActor(createMachine({ context: { isAdmin: false } }));
    const asking = createMachine({ on: { Go: { guard: () => session.getSnapshot().context.isAdmin } } });

    expect(() => verdictOf(system({ actors: { asking } }))).toThrow(
      /session.getSnapshot.*outside the context/,
    );
  });

  it('an action that replaces an object in the context, and a promise that changes its input', () => {
    const replacing = createMachine({
      context: { user: { age: 0 } },
      entry: ({ context }) => {
        context.user = { age: 1 };
      },
    });
    const draining = createMachine({
      context: { queue: [1] },
      invoke: {
        src: fromPromise(async ({ input }: { input: { queue: number[] } }) => input.queue.shift()),
        input: ({ context }) => ({ queue: context.queue }),
      },
    });

    const systems = [
      system({ actors: { replacing }, never: { old: (now) => now.replacing.context.user.age > 0 } }),
      system({ actors: { draining }, never: { empty: (now) => now.draining.context.queue.length === 0 } }),
    ];

    for (const given of systems)
      expect(() => verdictOf(given as System)).toThrow('changes the context in place');
  });
});
