/** What happens within a step, or below the depth to which types are expanded, must not be called SAFE. */

import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromPromise, sendTo, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

describe('code that is not run', () => {
  it('may not change the context through a rest parameter or a spread', () => {
    const drain = (...queues: string[][]) => {
      for (const queue of queues) queue.splice(0);
    };
    const draining = createMachine({
      context: { queue: ['a'] },
      invoke: {
        src: fromPromise(async ({ input }: { input: { queues: string[][] } }) => drain(...input.queues)),
        input: ({ context }) => ({ queues: [context.queue] }),
      },
    });

    const given = system({
      actors: { draining },
      never: { empty: (now) => now.draining.context.queue.length === 0 },
    });

    expect(() => verdictOf(given)).toThrow('changes the context in place');
  });
});

describe('a type that is cut off', () => {
  interface Reply {
    parent?: Reply;
  }
  const typed = setup({ types: { events: {} as { type: 'Post'; reply: Reply } } });
  const linked = typed.createMachine({
    on: {
      Post: { actions: assign({ isDeep: ({ event }) => !!event.reply.parent?.parent?.parent?.parent }) },
    },
  });
  const untyped = createMachine({
    on: { Post: { actions: assign({ isDeep: ({ event }) => event.reply.up?.up === true }) } },
  });
  const unread = typed.createMachine({ on: { Post: { actions: assign({ isDeep: false }) } } });

  it.each<[unknown, RegExp]>([
    [
      system({ actors: { linked }, never: { deep: (now) => now.linked.context.isDeep } }),
      /^NO VIOLATION.*Post.reply.*took only/s,
    ],
    [
      system({ actors: { untyped }, never: { deep: (now) => now.untyped.context.isDeep } }),
      /^NO VIOLATION.*Post.reply.*took only/s,
    ],
    [
      system({ actors: { unread }, never: { deep: (now) => now.unread.context.isDeep === true } }),
      /^NO VIOLATION/,
    ],
  ])('is sampled: %#', (given, expected) => {
    expect(verdictOf(given as System)).toMatch(expected);
  });
});

it('`leadsTo` also begins in a snapshot within a step', () => {
  const machineWith = (target: 'dropped' | 'working') =>
    createMachine({
      initial: 'idle',
      states: {
        idle: {
          on: {
            Go: { target: 'asked', actions: sendTo(({ self }) => self, { type: 'Next' }) },
            Wait: 'asked',
          },
        },
        asked: { on: { Next: target }, after: { 10: 'served' } },
        working: { after: { 10: 'served' } },
        dropped: {},
        served: {},
      },
    });
  const verdictIf = (target: 'dropped' | 'working') =>
    verdictOf(
      system({
        actors: { desk: machineWith(target) },
        excluded: { desk: ['Next'] },
        leadsTo: { served: [(now) => now.desk.matches('asked'), (now) => now.desk.matches('served')] },
      }),
    );

  expect(verdictIf('dropped')).toMatch(/^OPEN.*holds only within a step/s);
  expect(verdictIf('working')).toMatch(/^SAFE/);
});

it('the verdict says that a child is read only between steps', () => {
  const parent = createMachine({ invoke: { id: 'child', src: createMachine({}) } });

  const given = system({
    actors: { parent },
    never: { failed: (now) => now.parent.children.child?.getSnapshot().status === 'error' },
  });

  expect(verdictOf(given)).toMatch(/^SAFE.*read a child were checked only between steps/s);
});

it('an endless `always` is reported with one line for each of its transitions', () => {
  const spinner = createMachine({
    initial: 'running',
    states: {
      running: { on: { Fail: 'failed' } },
      failed: { always: { actions: assign({ hasFailed: true }) } },
    },
  });

  const text = verdictOf(system({ actors: { spinner } }));

  expect(text).toMatch(/^UNSAFE.*took these transitions:\n.*Fail.*\n.* [\d,]+ times\n/s);
  expect(text.split('\n').length).toBeLessThan(30);
});
