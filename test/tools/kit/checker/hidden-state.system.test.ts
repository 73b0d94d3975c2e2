/** State that the search does not compare must not decide anything, and state that differs must not merge. */

import { describe, expect, it } from 'vitest';
import {
  type AnyActorRef,
  assign,
  createActor,
  createMachine,
  emit,
  fromPromise,
  sendParent,
  sendTo,
  setup,
  stopChild,
} from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

describe('states differ', () => {
  it('by symbols that have the same description', () => {
    const [off, on] = [Symbol(), Symbol()];
    const anonymous = createMachine({
      context: { mode: off },
      on: { Go: { actions: assign({ mode: on }) } },
    });

    const given = system({
      actors: { anonymous },
      never: { on: (now) => now.anonymous.context.mode === on },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });

  it('by the last snapshot of a stopped child', () => {
    const owner = setup({
      types: { context: {} as { job: AnyActorRef } },
      actors: { job: createMachine({ context: { isDirty: true } }) },
    }).createMachine({
      context: ({ spawn }) => ({ job: spawn('job', { id: 'job' }) }),
      on: { Cancel: { actions: stopChild(({ context }) => context.job) } },
    });

    const given = system({
      actors: { owner },
      never: {
        stale: (now) => {
          const { status, context } = now.owner.context.job.getSnapshot();
          return status === 'stopped' && context?.isDirty === true;
        },
      },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE. It happens that stale/);
  });

  it('by the error of a child', () => {
    const loader = setup({
      types: { context: {} as { job: AnyActorRef } },
      actors: { job: fromPromise(async () => {}) },
    }).createMachine({
      context: ({ spawn }) => ({ job: spawn('job', { id: 'job' }) }),
      on: { 'xstate.error.actor.job': {} },
    });

    const given = system({
      actors: { loader },
      never: { failed: (now) => !!now.loader.context.job.getSnapshot().error },
    });

    expect(verdictOf(given)).toMatch(/^UNSAFE/);
  });
});

describe('conditions see', () => {
  it('the state between two events of one step', () => {
    const hasty = createMachine({
      context: { balance: 0 },
      on: {
        Pay: { actions: [assign({ balance: -1 }), sendTo(({ self }) => self, { type: 'Refund' })] },
        Refund: { actions: assign({ balance: 0 }) },
      },
    });

    const given = system({ actors: { hasty }, never: { debt: (now) => now.hasty.context.balance < 0 } });

    expect(verdictOf(given)).toMatch(/^UNSAFE.*within the last step/s);
  });

  it('a parent and its child only after both have handled their events', () => {
    const echo = createMachine({
      initial: 'new',
      states: { new: { on: { Ask: 'asked' } }, asked: { entry: sendParent({ type: 'Told' }) } },
    });
    const asker = createMachine({
      invoke: { id: 'echo', src: echo },
      initial: 'idle',
      states: { idle: { on: { Go: { actions: sendTo('echo', { type: 'Ask' }) }, Told: 'told' } }, told: {} },
    });

    const given = system({
      actors: { asker },
      never: {
        apart: (now) => now.asker.matches('told') !== now.asker.children.echo?.getSnapshot().matches('asked'),
      },
    });

    expect(verdictOf(given)).toMatch(/^SAFE/);
  });

  it('a message whose only effect is output or a custom action', () => {
    const payer = createMachine({ entry: emit({ type: 'Pay', to: 'till' }) });
    const verdictWith = (actions: () => void) => {
      const till = setup({ types: { events: {} as { type: 'Pay'; from: string } } }).createMachine({
        initial: 'open',
        states: { open: { on: { Pay: 'paid' } }, paid: { on: { Pay: { actions } } } },
      });
      return verdictOf(
        system({
          actors: { payer, till },
          network: { duplicates: 1 },
          never: { twice: (now, before) => now.till.matches('paid') && before.till.matches('paid') },
        }),
      );
    };

    expect(verdictWith(emit({ type: 'Charged' }) as never)).toMatch(/^UNSAFE/);
    expect(verdictWith(() => {})).toMatch(/^UNSAFE/);
  });
});

describe('rejected:', () => {
  class Registry {
    readonly #names = new Set<string>();
    enter(name: string) {
      this.#names.add(name);
      return name;
    }
    knows(name: string) {
      return this.#names.has(name);
    }
  }
  const registry = new Registry();
  const registering = createMachine({
    on: {
      Enter: { actions: assign({ name: () => registry.enter('ann') }) },
      Ask: { guard: () => registry.knows('ann') },
    },
  });

  const queue: string[] = [];
  const append = (list: string[]) => list.push('job');
  const queueing = createMachine({
    entry: () => append(queue),
    on: { Ask: { guard: () => queue.length > 0 } },
  });

  const lockOn = (store: { isLocked: boolean }) =>
    createMachine({
      entry: () => Object.assign(store, { isLocked: true }),
      on: { Ask: { guard: () => store.isLocked } },
    });

  const global = globalThis as { isArmed?: boolean };
  const arming = createMachine({
    entry: () => {
      global.isArmed = true;
    },
    on: { Ask: { guard: () => (globalThis as typeof global).isArmed === true } },
  });

  const session = createActor(createMachine({ initial: 'out', states: { out: {} } }));
  const peeking = createMachine({ on: { Ask: { guard: () => session.getSnapshot().value === 'in' } } });

  const admin = /admin/g;
  const matching = createMachine({ on: { Ask: { guard: () => admin.test('admin') } } });

  class Table {
    readonly rows: number[];
    constructor(rows: number[]) {
      this.rows = rows;
    }
    render() {
      return this.rows.sort().join();
    }
  }
  const listed = setup({ types: { context: {} as { rows: number[] } } });
  const ask = { Ask: { guard: ({ context }: { context: { rows: number[] } }) => context.rows[0] === 1 } };
  const context = { rows: [2, 1] };
  const rendering = listed.createMachine({
    context,
    entry: (args) => new Table(args.context.rows).render(),
    on: ask,
  });
  const adding = (row: number) => (args: { context: typeof context }) => args.context.rows.unshift(row);
  const made = listed.createMachine({ context, entry: adding(1), on: ask });
  const borrowing = listed.createMachine({
    context,
    entry: (args) => Array.prototype.unshift.call(args.context.rows, 1),
    on: ask,
  });
  const swallowing = listed.createMachine({
    context,
    on: {
      ...ask,
      Add: {
        actions: assign((args) => {
          try {
            args.context.rows.unshift(1);
          } catch {}
          return {};
        }),
      },
    },
  });

  class Stack extends Array<number> {
    depth = 0;
  }
  const stacking = createMachine({
    context: { stack: new Stack() },
    on: { Ask: { guard: (args) => args.context.stack.depth > 0 } },
  });
  const stamping = createMachine({
    context: () => ({ since: Date.now() }),
    on: { Ask: { guard: (args) => typeof args.context.since === 'number' } },
  });
  const charging = createMachine({ invoke: { id: 'charge', src: fromPromise(async () => {}), input: 5 } });
  const counter = {
    getInitialSnapshot: () => ({ status: 'active', count: 0 }),
    transition: (snapshot: object) => snapshot,
  };
  const custom = createMachine({ invoke: { src: counter as never } });

  it.each<[string, unknown, RegExp]>([
    [
      'an instance that an assignment changes',
      system({ actors: { registering } }),
      /`registry`.*outside the context/,
    ],
    ['a variable that a helper changes', system({ actors: { queueing } }), /`queue`.*outside the context/],
    [
      'a parameter of a factory that an action changes',
      system({ actors: { locking: lockOn({ isLocked: false }) } }),
      /`store`.*outside the context/,
    ],
    ['the state of an actor outside the system', system({ actors: { peeking } }), /reads state outside/],
    ['a global that an action sets', system({ actors: { arming } }), /isArmed`.*outside the context/],
    ['a regular expression with the flag g', system({ actors: { matching } }), /`\/admin\/g` \(.*:\d+\)/],
    [
      'a change of the context through a class',
      system({ actors: { rendering } }),
      /this.rows.sort.*in place/,
    ],
    ['one by an action that a function makes', system({ actors: { made } }), /unshift\(row\).*in place/],
    ['one by a borrowed method', system({ actors: { borrowing } }), /unshift.call.*in place/],
    ['one whose error is caught', system({ actors: { swallowing } }), /unshift\(1\).*in place/],
    ['a field of a subclass of Array', system({ actors: { stacking } }), /the class Stack/],
    ['a test of the type of the time', system({ actors: { stamping } }), /`typeof.*depends on `Date.now/],
    [
      'the input in the snapshot of a promise',
      system({
        actors: { charging },
        never: { large: (now) => now.charging.children.charge?.getSnapshot().input > 1 },
      }),
      /reads the `input`/,
    ],
    ['custom logic without `start`', system({ actors: { custom } }), /custom actor logic/],
  ])('%s', (_, given, expected) => {
    expect(() => verdictOf(given as System)).toThrow(expected);
  });
});

it('an action that a function makes may change what no step reads', () => {
  const sent: string[] = [];
  const track = (name: string) => () => sent.push(name);
  const tracking = createMachine({ entry: track('start') });

  expect(verdictOf(system({ actors: { tracking } }))).toMatch(/^NO VIOLATION/);
});

it('a step may change its own instances and copies', () => {
  class Sum {
    total = 0;
    add(amount: number) {
      this.total += amount;
    }
  }
  const prices = [{ cents: 2 }, { cents: 1 }];
  const shop = { name: 'Deli' };
  const totalOf = () => {
    const sum = new Sum();
    const sorted = prices.reduce<number[]>((all, { cents }) => (all.push(cents) ? all : []), []).sort();
    const receipt = { ...shop, lines: [] as number[] };
    receipt.lines.push(...sorted);
    for (const cents of receipt.lines) sum.add(cents);
    return sum.total;
  };
  const summing = createMachine({
    context: { total: 0 },
    on: { Sum: { actions: assign({ total: totalOf }) } },
  });

  const given = system({ actors: { summing }, never: { much: (now) => now.summing.context.total > 3 } });

  expect(verdictOf(given)).toMatch(/^SAFE/);
});
