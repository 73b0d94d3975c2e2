/** A verdict does not depend on whether code is written in place or in a helper, or on who gets an event. */

import { describe, expect, it } from 'vitest';
import {
  type AnyMachineSnapshot,
  assign,
  createMachine,
  fromPromise,
  fromTransition,
  sendParent,
  sendTo,
  setup,
} from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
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
  const halved = typed.createMachine({
    on: { Big: { actions: assign({ isHit: ({ event: { big } }) => big > 15n / 2n && big < 19n / 2n }) } },
  });
  it.each<Case>([['with a limit that is rounded', system({ actors: { halved }, never }), /^UNSAFE/]])(
    '%s',
    check,
  );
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
    context: { isHit: false },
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
    ['whose message is stored is harmless', system({ actors: { noting }, never }), /^NO VIOLATION/],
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
    context: { isHit: false },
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
