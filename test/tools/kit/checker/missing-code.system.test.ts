/** What a chart only names, and leaves to the application, prevents the verdict SAFE. */

import { describe, expect, it } from 'vitest';
import {
  type AnyEventObject,
  assign,
  createMachine,
  enqueueActions,
  fromPromise,
  raise,
  sendTo,
} from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

const never = { fails: () => false };

describe('a named delay without a length', () => {
  const open = /^OPEN.*the delay pause has no length\.\n {2}Fix: .*provide\({ delays: { pause: … } }\)/s;
  const waiting = createMachine({ initial: 'on', states: { on: { after: { pause: 'off' } }, off: {} } });

  it('makes the verdict OPEN, until it is provided', () => {
    const provided = waiting.provide({ delays: { pause: 5 } });

    expect(verdictOf(system({ actors: { waiting }, never }))).toMatch(open);
    expect(verdictOf(system({ actors: { provided }, never }))).toMatch(/^SAFE/);
  });

  it('counts in raise, sendTo and enqueueActions', () => {
    const [ring, options] = [{ type: 'Ring' }, { delay: 'pause' as never }];
    const raising = createMachine({ entry: raise(ring, options) });
    const sending = createMachine({ entry: sendTo(({ self }) => self, ring, options) });
    const queueing = createMachine({ entry: enqueueActions(({ enqueue }) => enqueue.raise(ring, options)) });

    expect(verdictOf(system({ actors: { raising }, never }))).toMatch(open);
    expect(verdictOf(system({ actors: { sending }, never }))).toMatch(open);
    expect(verdictOf(system({ actors: { queueing }, never }))).toMatch(open);
  });

  it('counts in a child, even if its parent has a delay of that name', () => {
    const parent = createMachine({ invoke: { src: waiting } }, { delays: { pause: 5 } });

    expect(verdictOf(system({ actors: { parent }, never }))).toMatch(open);
  });

  it('is to be provided in the child that uses it', () => {
    const owner = createMachine({ invoke: { src: 'waiting' } }, { actors: { waiting } });

    expect(verdictOf(system({ actors: { owner }, never }))).toContain(
      'machine.provide({ actors: { waiting: waiting.provide({ delays: { pause: … } }) } })',
    );
  });

  it('does not count if no step reaches it', () => {
    const idle = createMachine({ initial: 'off', states: { on: { after: { pause: 'off' } }, off: {} } });

    expect(verdictOf(system({ actors: { idle }, never }))).toMatch(/^SAFE/);
  });
});

it('an actor that is spawned without logic is an error, even if a parent handles the failure', () => {
  const spawning = createMachine({ entry: assign({ job: ({ spawn }) => spawn('load') }) });
  const catching = createMachine({ invoke: { src: spawning, onError: {} } });

  expect(() => verdictOf(system({ actors: { catching }, never }))).toThrow("'load', which has no logic");
});

it('the result of an empty promise counts as invented, but only if the chart reads it', () => {
  const reading = createMachine({
    invoke: [
      { id: 'load', src: fromPromise(async () => {}), onDone: { guard: ({ event }) => event.output > 3 } },
      { id: 'save', src: fromPromise(async () => {}), onDone: {} },
    ],
  });
  const values = { reading: { 'load.output': [3, 4] } };
  const excluded = { reading: ['load.error', 'save.error'] };

  expect(verdictOf(system({ actors: { reading }, excluded, never }))).toMatch(
    /^NO VIOLATION.*load.output took only/s,
  );
  expect(verdictOf(system({ actors: { reading }, excluded, values, never }))).toMatch(/^SAFE/);
});

it('so does one that a named guard reads', () => {
  const checks = { isLarge: ({ event }: { event: AnyEventObject }) => event.output > 3 };
  const named = createMachine(
    { invoke: { id: 'load', src: fromPromise(async () => {}), onDone: { guard: 'isLarge' } } },
    { guards: checks },
  );
  const excluded = { named: ['load.error'] };

  expect(verdictOf(system({ actors: { named }, excluded, never }))).toMatch(
    /^NO VIOLATION.*load.output took only/s,
  );
});

it.each([
  [
    'an eventless transition',
    () => system({ actors: { deciding }, excluded: { deciding: ['load.error'] }, never }),
  ],
  [
    'the input of the next child',
    () => system({ actors: { passing }, excluded: { passing: ['load.error'] }, never }),
  ],
])('so does one that %s reads', (_, define) => {
  expect(verdictOf(define())).toMatch(/^NO VIOLATION.*load.output took only/s);
});

const loading = { invoke: { id: 'load', src: fromPromise(async () => {}), onDone: 'next' } };
const deciding = createMachine({
  initial: 'loading',
  states: {
    loading,
    next: { always: { guard: ({ event }) => event.output > 3, target: 'large' } },
    large: {},
  },
});
const review = createMachine({ context: ({ input }) => ({ isLarge: Number(input) > 3 }) });
const passing = createMachine({
  initial: 'loading',
  states: { loading, next: { invoke: { src: review, input: ({ event }) => event.output } } },
});
