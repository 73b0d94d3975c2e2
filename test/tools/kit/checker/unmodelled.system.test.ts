/** What the search does not run or keep must be explored in another way, or prevent the verdict SAFE. */

import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, emit, fromPromise, fromTransition, sendTo, setup, spawnChild } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { simulateSystem } from '../../../../tools/kit/checker/simulate-system.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

describe('time', () => {
  const watcher = createMachine({
    initial: 'early',
    states: { early: { after: { 5000: 'late' } }, late: {} },
  });
  const booting = createMachine({
    initial: 'starting',
    states: { starting: { after: { 1000: 'ready' } }, ready: { type: 'final' } },
  });

  it('passes while an actor is down, and it does restart', () => {
    const counting = createMachine({
      context: ({ input }: { input: { ticks?: number } }) => ({ ticks: input.ticks ?? 0 }),
      after: { 1000: { actions: assign({ ticks: 1 }) } },
    });
    const base = { clocks: { drift: 0 }, crashes: 1 };
    const slow = system({
      ...base,
      actors: { counting, watcher },
      disk: { counting: ['ticks'] },
      never: { slow: (now) => now.watcher.matches('late') && now.counting.context.ticks === 0 },
    });
    const live = system({
      ...base,
      actors: { booting, watcher },
      leadsTo: { ready: [(now) => now.watcher.matches('early'), (now) => now.booting.matches('ready')] },
    });

    expect(verdictOf(slow)).toMatch(/^UNSAFE.*crashes\n/s);
    expect(verdictOf(live)).toMatch(/^SAFE/);
    expect(simulateSystem(slow, { runs: 2000, seed: 1 }).violation?.title).toBe('slow');
  });

  it('a delay that overflows setTimeout prevents a verdict that rests on it', () => {
    const trial = createMachine({
      initial: 'running',
      states: { running: { after: { 1000: 'reminded', 2592000000: 'expired' } }, reminded: {}, expired: {} },
    });

    const given = system({ actors: { trial }, never: { expired: (now) => now.trial.matches('expired') } });

    expect(verdictOf(given)).toMatch(/^OPEN.*too long for setTimeout/s);
  });
});

describe('a value that is read under a computed name', () => {
  const typed = setup({
    types: { context: {} as Record<string, number>, events: {} as { type: 'Set'; amount: number } },
  });

  it('is tried at its boundary', () => {
    const keyed = typed.createMachine({
      context: { cash: 0 },
      on: { Set: { actions: assign({ cash: ({ event }) => event.amount }) } },
    });

    const given = system({
      actors: { keyed },
      never: { odd: (now) => ['cash'].some((key) => now.keyed.context[key] === 77) },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  it('is followed through destructuring', () => {
    const hidden = typed.createMachine({
      context: { cash: 0 },
      on: { Set: { actions: assign({ cash: ({ event }) => event.amount }) } },
    });
    const key = 'cash';

    const given = system({
      actors: { hidden },
      never: {
        large: (now) => {
          const { [key]: sum = 0 } = now.hidden.context;
          return sum > 5000;
        },
      },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE.*amount 5001/s);
  });
});

it('a second search tries extreme values, even where the analysis sees no need', () => {
  const initial = setup({ types: { events: {} as { type: 'Name'; text: string } } }).createMachine({
    on: { Name: { actions: assign({ letter: ({ event }) => (event.text[0] as string).toUpperCase() }) } },
  });

  expect(verdictOf(system({ actors: { initial } }))).toMatch(/^UNSAFE. initial fails/);
});
describe('the identity of objects prevents a verdict', () => {
  it('between the states before and after a step', () => {
    const copying = createMachine({
      context: { items: [1], count: 1 },
      on: { Touch: { actions: assign({ items: ({ context }) => [...context.items], count: 2 }) } },
    });
    const counted = copying;

    const lists = system({
      actors: { copying },
      never: {
        changes: (now, { copying: { context } }) =>
          context.count === 2 && now.copying.context.items !== context.items,
      },
    });
    const numbers = system({
      actors: { counted },
      never: { changes: (now, before) => now.counted.context.items[0] !== before.counted.context.items[0] },
    });

    expect(verdictOf(lists)).toMatch(/^OPEN.*objects of two snapshots by identity/s);
    expect(verdictOf(numbers)).toMatch(/^SAFE/);
  });

  const sealing = createMachine({
    context: { log: [] as number[] },
    initial: 'open',
    on: { Put: { target: '.sealed', actions: assign({ log: () => [1] }) } },
    states: { open: {}, sealed: {} },
  });

  it('even if every step that it tells apart leaves the data equal', () => {
    const [ofField, ofContext, ofSnapshot] = [sealing, sealing, sealing];
    const systems: unknown[] = [
      system({
        actors: { ofField },
        never: {
          late: (now, { ofField }) =>
            ofField.matches('sealed') && now.ofField.context.log !== ofField.context.log,
        },
      }),
      system({
        actors: { ofContext },
        never: {
          late: ({ ofContext: { context } }, before) =>
            before.ofContext.matches('sealed') && context !== before.ofContext.context,
        },
      }),
      system({
        actors: { ofSnapshot },
        never: {
          late: (now, before) => before.ofSnapshot.matches('sealed') && now.ofSnapshot !== before.ofSnapshot,
        },
      }),
    ];

    for (const given of systems)
      expect(verdictOf(given as System)).toMatch(/^OPEN.*objects of two snapshots by identity/s);
  });

  it('of the values of nested states, but not of flat ones', () => {
    const flat = sealing;
    const nested = createMachine({
      initial: 'on',
      states: { on: { initial: 'idle', on: { Reset: '.idle' }, states: { idle: {} } } },
    });

    const ofFlat = system({
      actors: { flat },
      never: {
        moves: (now, before) => before.flat.matches('sealed') && now.flat.value !== before.flat.value,
      },
    });
    const ofNested = system({
      actors: { nested },
      never: {
        moves: (now, before) => before.nested.hasTag('off') && now.nested.value !== before.nested.value,
      },
    });

    expect(verdictOf(ofFlat)).toMatch(/^SAFE.*steps that have no effect/s);
    expect(verdictOf(ofNested)).toMatch(/^OPEN.*objects of two snapshots by identity/s);
  });

  it('in messages', () => {
    const job = { id: 1 };
    const sender = createMachine({
      entry: [emit({ type: 'Job', to: 'worker', job }), emit({ type: 'Job', to: 'worker', job: { id: 1 } })],
    });
    const worker = setup({
      types: { context: {} as { seen: object[] }, events: {} as { type: 'Job'; from: string; job: object } },
    }).createMachine({
      context: { seen: [] },
      on: {
        Job: {
          guard: ({ context, event }) => !context.seen.includes(event.job),
          actions: assign({ seen: ({ context, event }) => [...context.seen, event.job] }),
        },
      },
    });

    const given = system({
      actors: { sender, worker },
      never: { twice: (now) => now.worker.context.seen.length > 1 },
    });

    expect(verdictOf(given)).toMatch(/^OPEN.*an object from an event by identity/s);
  });

  it('in external events, even if their values are declared', () => {
    const deleting = setup({
      types: { context: {} as { rows: object[] }, events: {} as { type: 'Delete'; row: object } },
    }).createMachine({
      context: { rows: [{ id: 1 }] },
      on: {
        Delete: {
          actions: assign({ rows: ({ context, event }) => context.rows.filter((row) => row !== event.row) }),
        },
      },
    });

    const given = system({
      actors: { deleting },
      values: { deleting: { 'Delete.row': [{ id: 1 }] } },
      never: { empty: (now) => now.deleting.context.rows.length === 0 },
    });

    expect(verdictOf(given)).toMatch(/^OPEN.*an object from an event by identity/s);
  });
});
it('a reducer gets the events that no parent sends as external ones', () => {
  const tally = fromTransition((sum: number, event: { type: 'Close' } | { type: 'Put'; amount: number }) => {
    if (event.type === 'Close') return 1;
    return event.type === 'Put' ? event.amount : sum;
  }, 0);
  const plain = fromTransition((sum: number, event) => (event.type === 'Reset' ? 0 : sum), 1);
  const kiosk = createMachine({ invoke: { id: 'plain', src: plain } });
  const shop = createMachine({
    invoke: { id: 'tally', src: tally },
    on: { Go: { actions: sendTo('tally', { type: 'Close' }) } },
  });

  const given = system({
    actors: { shop },
    never: { large: (now) => now.shop.children.tally?.getSnapshot().context > 40 },
  });

  expect(verdictOf(given)).toMatch(/^UNSAFE.*Put amount 41/s);
  expect(
    verdictOf(
      system({
        actors: { kiosk },
        never: { reset: (now) => now.kiosk.children.plain?.getSnapshot().context === 0 },
      }),
    ),
  ).toMatch(/^UNSAFE.*Reset/s);
});

it('a declared result of a child comes only from children, also from two with one id', () => {
  const paying = setup({
    types: {
      context: {} as { clicks: number; paid: number },
      events: {} as { type: 'Pay' | 'xstate.done.actor.job' },
    },
    actors: { job: fromPromise(async () => {}) },
  }).createMachine({
    context: { clicks: 0, paid: 0 },
    on: {
      Pay: {
        guard: ({ context }) => context.clicks < 2 && context.paid === 0,
        actions: [assign({ clicks: ({ context }) => context.clicks + 1 }), spawnChild('job', { id: 'job' })],
      },
      'xstate.done.actor.job': { actions: assign({ paid: ({ context }) => context.paid + 1 }) },
    },
  });

  const given = system({
    actors: { paying },
    excluded: { paying: ['job.error'] },
    never: { twice: (now) => now.paying.context.paid > 1 },
  });

  expect(verdictOf(given)).toMatch(/^UNSAFE.*Pay.*Pay.*done of job.*done of job/s);
});

it('a restart does not cancel `leadsTo` if it also reads an actor that still waits', () => {
  const forgetful = setup({ types: { events: {} as { type: 'Job' } } }).createMachine({
    initial: 'idle',
    states: { idle: { on: { Job: 'working' } }, working: { after: { 100: 'done' } }, done: {} },
  });
  const waiting = createMachine({});
  const verdictIf = (readsBoth: boolean) =>
    verdictOf(
      system({
        actors: { forgetful, waiting },
        crashes: 1,
        leadsTo: {
          done: [
            (now) => now.forgetful.matches('working'),
            (now) => now.forgetful.matches('done') && (!readsBoth || now.waiting.status === 'active'),
          ],
        },
      }),
    );

  expect(verdictIf(true)).toMatch(/^UNSAFE/);
  expect(verdictIf(false)).toMatch(/^SAFE.*After a restart of forgetful/s);
});

it('an action may change a copy of a part of the context, but not the objects that a copy shares', () => {
  const typed = setup({ types: { context: {} as { todos: { isDone: boolean }[] } } });
  const context = { todos: [{ isDone: false }] };
  const firstOf = (todos: { isDone: boolean }[]) => todos.filter(Boolean)[0] ?? { isDone: false };
  const viaValues = typed.createMachine({
    context,
    entry: (args) => {
      for (const todo of Object.values(args.context.todos)) Object.assign(todo, { isDone: true });
    },
  });
  const viaHelper = typed.createMachine({
    context,
    entry: (args) => {
      firstOf([...args.context.todos]).isDone = true;
    },
  });
  const viaCopies = typed.createMachine({
    context,
    entry: (args) => {
      const copies = [...args.context.todos].reverse().map((todo) => ({ ...todo }));
      for (const copy of copies) copy.isDone = true;
    },
  });
  const isDone = (now: { context: typeof context }) => now.context.todos.some((todo) => todo.isDone);

  expect(() =>
    verdictOf(system({ actors: { viaValues }, never: { done: (now) => isDone(now.viaValues) } })),
  ).toThrow('in place');
  expect(() =>
    verdictOf(system({ actors: { viaHelper }, never: { done: (now) => isDone(now.viaHelper) } })),
  ).toThrow('in place');
  expect(
    verdictOf(system({ actors: { viaCopies }, never: { done: (now) => isDone(now.viaCopies) } })),
  ).toMatch(/^NO VIOLATION/);
});

describe('rejected:', () => {
  it('a change of the context through `params` or `input`, under another name', () => {
    const viaParams = setup({
      types: { context: {} as { items: number[] } },
      actions: { add: (_, { target }: { target: number[] }) => void target.push(1) },
    }).createMachine({
      context: { items: [] },
      entry: { type: 'add', params: ({ context }) => ({ target: context.items }) },
    });
    const viaInput = createMachine({
      context: { items: [] as number[] },
      invoke: {
        src: fromPromise(async ({ input }: { input: { into: number[] } }) => input.into.push(1)),
        input: ({ context }) => ({ into: context.items }),
      },
    });

    const systems = [
      system({ actors: { viaParams }, never: { some: (now) => now.viaParams.context.items.length > 0 } }),
      system({ actors: { viaInput }, never: { some: (now) => now.viaInput.context.items.length > 0 } }),
    ];

    for (const given of systems)
      expect(() => verdictOf(given as System)).toThrow('changes the context in place');
  });

  it('a guard that looks a key up in a package', () => {
    const asking = createMachine({ on: { Go: { guard: () => getEnvironmentData('beta') === true } } });
    const storing = createMachine({
      entry: () => setEnvironmentData('beta', true),
      on: { Go: { actions: emit(() => ({ type: 'Log', isBeta: getEnvironmentData('beta') })) } },
    });

    expect(() => verdictOf(system({ actors: { asking } }))).toThrow('reads state outside the context');
    expect(() => verdictOf(system({ actors: { storing } }))).toThrow(/setEnvironmentData.* may change it/);
  });
});
