/** The kit does not load the types of XState, or of the packages that the file of a system imports. */

import type { CommandOptions, ParseOptions } from 'commander';
import { expect, it } from 'vitest';
import type * as xstate from 'xstate';
import { type DoneActorEvent, type ErrorActorEvent, type EventFrom, emit, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

const harm = { initial: 'fine', states: { fine: {}, harmed: {} } };
const unreadable = /^NO VIOLATION FOUND in a sample\n.*has event types that the kit cannot read/s;

const pay = { type: 'Pay', to: 'till' };
const till = setup({ types: { events: {} as { type: 'Pay'; from: string } } }).createMachine({
  on: { Pay: { actions: emit(({ event }) => ({ type: 'Paid', to: event.from })) } },
});

it("XState's own events do not hide the other events of a union", () => {
  type Own =
    | DoneActorEvent<number, 'receipt'>
    | ErrorActorEvent
    | xstate.DoneStateEvent
    | xstate.SnapshotEvent;
  interface Buy extends xstate.EventObject {
    type: 'Buy';
    isUrgent: boolean;
  }
  const buyer = setup({ types: { events: {} as Buy | { type: 'Paid'; from: string } | Own } }).createMachine({
    ...harm,
    on: {
      Buy: { guard: ({ event }) => event.isUrgent, actions: emit(pay) },
      Paid: '.harmed',
    },
  });

  const text = verdictOf(
    system({ actors: { till, buyer }, never: { harm: (now) => now.buyer.matches('harmed') } }),
  );

  expect(text).toMatch(/^UNSAFE.*Buy isUrgent true/s);
});

it('a chart among several is refused if its events cannot be read, with that reason', () => {
  const relay = setup({ types: { events: {} as { type: 'Go' } | EventFrom<typeof till> } }).createMachine({
    on: { Go: { actions: emit(pay) } },
  });

  expect(() => verdictOf(system({ actors: { till, relay } }))).toThrow(
    "The chart of 'relay' has event types that the kit cannot read",
  );
});

it('a single chart is not safe if its events cannot be read, unless they are listed', () => {
  const door = setup({ types: { events: {} as { type: 'Knock' } & ParseOptions } }).createMachine({
    ...harm,
    on: { Knock: '.fine' },
  });
  const never = { harm: (now: { door: xstate.AnyMachineSnapshot }) => now.door.matches('harmed') };

  expect(verdictOf(system({ actors: { door }, never }))).toMatch(unreadable);
  expect(
    verdictOf(system({ actors: { door }, never, outside: { door: [{ type: 'Knock', from: 'user' }] } })),
  ).toMatch(/^SAFE/);
});

interface Run extends CommandOptions {
  type: 'Run';
}

it('an event that inherits fields from a package is a sample', () => {
  const shell = setup({ types: { events: {} as Readonly<Run> } }).createMachine({
    ...harm,
    on: { Run: { guard: ({ event }) => event.hidden === true, target: '.harmed' } },
  });

  const text = verdictOf(
    system({ actors: { shell }, never: { harm: (now) => now.shell.matches('harmed') } }),
  );

  expect(text).toMatch(unreadable);
});

it('an event with an index signature is a sample', () => {
  interface Note extends xstate.AnyEventObject {
    type: 'Note';
  }
  const pad = setup({ types: { events: {} as Note } }).createMachine({
    ...harm,
    on: { Note: { guard: ({ event }) => event.isSecret, target: '.harmed' } },
  });

  const text = verdictOf(system({ actors: { pad }, never: { harm: (now) => now.pad.matches('harmed') } }));

  expect(text).toMatch(unreadable);
});

it('a field that inherits fields from a package is a sample', () => {
  const queue = setup({ types: { events: {} as { type: 'Add'; job: Run } } }).createMachine({
    ...harm,
    on: { Add: { guard: ({ event }) => event.job.hidden === true, target: '.harmed' } },
  });

  const text = verdictOf(
    system({ actors: { queue }, never: { harm: (now) => now.queue.matches('harmed') } }),
  );

  expect(text).toMatch(/^NO VIOLATION FOUND in a sample\n.*queue: Add.job took only/s);
});

it('an actor without input is not safe if the type of its input cannot be read', () => {
  const parser = setup({ types: { input: {} as ParseOptions, context: {} as ParseOptions } }).createMachine({
    context: ({ input }) => ({ from: input.from }),
  });

  const text = verdictOf(
    system({ actors: { parser }, never: { harm: (now) => now.parser.context.from === 'user' } }),
  );

  expect(text).toMatch(/^NO VIOLATION FOUND in a sample\n.*cannot read the type of its input/s);
});

it('a union with AnyEventObject is checked like a chart without types', () => {
  const open = setup({ types: { events: {} as { type: 'Go' } | xstate.AnyEventObject } }).createMachine({
    ...harm,
    on: { Go: {} },
  });

  const text = verdictOf(system({ actors: { open }, never: { harm: (now) => now.open.matches('harmed') } }));

  expect(text).toMatch(/^SAFE/);
});
