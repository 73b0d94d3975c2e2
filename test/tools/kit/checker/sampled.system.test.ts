/** Invented values and code that was not run make a search a sample, until the printed fix is applied. */

import { describe, expect, it } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createMachine,
  fromCallback,
  fromObservable,
  fromPromise,
  setup,
  spawnChild,
} from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

const sample = /^NO VIOLATION FOUND in a sample\n/;
const never = {
  fails: (now: Record<string, { status: string }>) =>
    Object.values(now).some((one) => one.status === 'error'),
};
const suggestionIn = (text: string) =>
  new Function(`return ${/starting from values: (.*)/.exec(text)?.[1]}`)();

describe('invented values', () => {
  type Five = 1 | 2 | 3 | 4 | 5;
  type Events = { type: 'Set'; part: number } | { type: 'Move'; x: Five; y: Five; tags: string[] };
  const tripled = setup({ types: { context: {} as { total: number }, events: {} as Events } }).createMachine({
    context: { total: 0 },
    on: { Set: { actions: assign({ total: ({ event }) => event.part * 3 }) }, Move: {} },
  });
  const verdictWith = (values: NonNullable<System['values']>) =>
    verdictOf(
      system({ actors: { tripled }, values, never: { 21: (now) => now.tripled.context.total === 21 } }),
    );

  it('are listed, with a line that makes the search exhaustive', () => {
    const text = verdictWith({});

    expect(text).toMatch(sample);
    expect(text).toContain('tripled: Set.part took only 1, 2');
    expect(text).toContain('tripled: Move.x was not tried in every combination');
    expect(verdictWith(suggestionIn(text))).toMatch(/^SAFE/);
  });

  it('are suggested together with the declared ones', () => {
    const text = verdictWith({ tripled: { 'Set.part': [6, 8] } });

    expect(suggestionIn(text).tripled).toMatchObject({ 'Set.part': [6, 8], 'Move.x': [1, 2, 3, 4, 5] });
  });

  it('may miss a violation that declared ones find', () => {
    expect(verdictWith({ tripled: { 'Set.part': [6, 7] } })).toMatch(/^UNSAFE/);
  });
});

describe('code that is not run', () => {
  const failures = ['charge.error', 'prices.error'];
  const fail = () => {
    throw new Error('broken');
  };
  const busy = setup({
    actions: { mail: () => fail() },
    actors: {
      charge: fromPromise(async (): Promise<boolean> => fail()),
      socket: fromCallback(() => fail()),
      prices: fromObservable<boolean, unknown>(() => fail()),
    },
  }).createMachine({
    entry: 'mail',
    invoke: [{ src: 'charge' }, { src: 'socket' }, { src: 'prices', onSnapshot: {} }],
  });

  it.each(['custom action mail', 'promise charge', 'callback socket', 'observable prices'])(
    'is named: the %s',
    (name) => {
      const text = verdictOf(system({ actors: { busy }, excluded: { busy: failures }, never }));

      expect(text).toMatch(sample);
      expect(text).toContain(`busy: the ${name} was not run.\n    Fix: Check the chart without it: machine.`);
    },
  );

  it('is quoted if it has no name', () => {
    const inline = createMachine({ on: { Go: { actions: () => fail() } } });

    expect(verdictOf(system({ actors: { inline }, never }))).toMatch(
      /action `.*fail\(\)` was not run.\n.*Name it/,
    );
  });

  it('gives SAFE once it is replaced with empty functions', () => {
    const replaced = busy.provide({
      actions: { mail: () => {} },
      actors: {
        charge: fromPromise(async () => {}) as never,
        socket: fromCallback(() => {}),
        prices: fromObservable((() => {}) as never) as never,
      },
    });
    const values = { replaced: { 'charge.output': [true], 'prices.context': [true] } };
    const excluded = { replaced: failures };

    expect(verdictOf(system({ actors: { replaced }, excluded, values, never }))).toMatch(/^SAFE/);
  });

  describe('in a child machine', () => {
    const charge = fromPromise(async (): Promise<boolean> => fail());
    const dunning = setup({ actors: { charge } }).createMachine({
      id: 'reminders',
      invoke: { src: 'charge', onDone: { guard: ({ event }) => event.output }, onError: {} },
    });
    /** Evaluates the first `provide` line of a verdict, in which `machine` and the children are variables. */
    const applyFix = (text: string, machines: Record<string, AnyStateMachine>): AnyStateMachine => {
      const [line] = /machine\.provide.*?(?=, with its results|, as the|$)/m.exec(text) ?? [];
      const scope = { ...machines, fromPromise };
      const code = `return ${line?.replace(' as never', '').replace('…', '() => {}')}`;
      return new Function(...Object.keys(scope), code)(...Object.values(scope));
    };

    it('is named with the child, also if the parent has the same code, and each fix applies', () => {
      const plan = setup({ actors: { charge, dunning } }).createMachine({
        invoke: [{ src: 'charge', onError: {} }, { src: 'dunning' }],
      });
      const values = { plan: { 'charge.output': [true, false], 'charge.error': ['declined'] } };
      const verdictFor = (plan: AnyStateMachine) => verdictOf(system({ actors: { plan }, values, never }));

      const first = verdictFor(plan);
      const machine = applyFix(first, { machine: plan });
      const second = verdictFor(machine);

      expect(first).toContain('plan: the promise charge was not run.');
      expect(first).toContain('plan: in the child dunning, the promise charge was not run.');
      expect(verdictFor(applyFix(second, { machine, dunning }))).toMatch(/^SAFE/);
    });

    it.each([
      ['was not run', { mail: () => fail() }],
      ['has no code', {}],
    ])('is replaced at any depth: an action that %s', (problem, actions) => {
      const letter = createMachine({ entry: 'mail' }, { actions });
      const office = setup({ actors: { 'a-letter': letter } }).createMachine({
        entry: spawnChild('a-letter'),
      });
      const firm = setup({ actors: { office } }).createMachine({ invoke: { src: 'office' } });
      const verdictFor = (firm: AnyStateMachine) => verdictOf(system({ actors: { firm }, never }));

      const text = verdictFor(firm);

      expect(text).toMatch(new RegExp(`firm: in the child office/a-letter, the .*action mail ${problem}`));
      expect(verdictFor(applyFix(text, { machine: firm, office, a_letter: letter }))).toMatch(/^SAFE/);
    });

    it('asks for a name if the child has none', () => {
      const anonymous = createMachine({ invoke: { src: dunning } });

      expect(verdictOf(system({ actors: { anonymous }, never }))).toMatch(
        /in the child reminders, .*\n.*Fix: Name the child reminders in setup\(\)\. .*reminders: reminders\.provide/,
      );
    });
  });

  it('does not count if no step reaches it', () => {
    const unreached = createMachine({
      initial: 'idle',
      states: { idle: {}, busy: { entry: () => fail(), invoke: { src: fromPromise(async () => fail()) } } },
    });

    expect(verdictOf(system({ actors: { unreached }, never }))).toMatch(/^SAFE/);
  });

  it('counts if only an explicit `undefined` reaches it', () => {
    const erasing = setup({ types: { events: {} as { type: 'Set'; note?: 'a' | undefined } } }).createMachine(
      {
        on: { Set: { guard: ({ event }) => 'note' in event && !event.note, actions: () => fail() } },
      },
    );

    expect(verdictOf(system({ actors: { erasing }, never }))).toMatch(sample);
  });
});

it('a missing input is not SAFE, even if nothing seems to depend on it', () => {
  const unnamed = setup({ types: { input: {} as { label: string } } }).createMachine({});

  expect(verdictOf(system({ actors: { unnamed }, never }))).toMatch(/^NO VIOLATION.*Add input: { unnamed/s);
});

it('a verdict says that it holds for one time zone', () => {
  const zoned = createMachine({ context: () => ({ hour: new Date(0).getHours() }) });

  expect(verdictOf(system({ actors: { zoned } }))).toMatch(/^NOTHING.*The time zone and the locale/s);
});

it('an action without code is not SAFE, because the application may provide an assignment', () => {
  const unprovided = createMachine({ on: { Go: { actions: ['count', 'save all'] } } });
  const provided = unprovided.provide({ actions: { count: () => {}, 'save all': () => {} } });

  expect(verdictOf(system({ actors: { unprovided }, never }))).toMatch(
    /^NO VIOLATION.*action count has no code.*actions: { 'save all': … }/s,
  );
  expect(verdictOf(system({ actors: { provided }, never }))).toMatch(/^SAFE/);
});

it('an event without a type is not SAFE if the code may read a field that was not tried', () => {
  const spread = createMachine({ on: { Set: { actions: assign(({ event }) => ({ ...event })) } } });
  const rest = createMachine({ on: { Set: { actions: assign(({ event: { type, ...all } }) => all) } } });
  const isLarge = (order: AnyEventObject) => order.count > 9;
  const passed = createMachine({ on: { Set: { guard: ({ event }) => isLarge(event) } } });
  const named = createMachine({ on: { Set: { guard: ({ event }) => event.input === 'yes' } } });
  const listed = spread.provide({});
  const gap = /^NO VIOLATION.*\n.*\n.*Set has no type.*\n.*Fix.*\n\n/;
  const outside = { listed: [{ type: 'Set' }] };

  expect(verdictOf(system({ actors: { spread }, never }))).toMatch(gap);
  expect(verdictOf(system({ actors: { rest }, never }))).toMatch(gap);
  expect(verdictOf(system({ actors: { passed }, never }))).toMatch(gap);
  expect(verdictOf(system({ actors: { named }, never }))).toMatch(gap);
  expect(verdictOf(system({ actors: { listed }, outside, never }))).toMatch(/^SAFE/);
});

it('the printed fix and the bounds are source code, whatever the names and values', () => {
  const awkward = setup({ types: { events: {} as { type: "it's"; at?: Date } } }).createMachine({
    on: { "it's": {} },
  });
  const verdictWith = (values: NonNullable<System['values']>) =>
    verdictOf(system({ actors: { 'my-actor': awkward }, values, never }));

  const text = verdictWith(suggestionIn(verdictWith({})));

  expect(text).toMatch(/^SAFE.*it's\.at is one of \[ new Date\(.*, undefined \]/s);
});
