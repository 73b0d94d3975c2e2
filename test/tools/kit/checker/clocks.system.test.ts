/** A lock that is safe only because its clients measure time. */

import { expect, it } from 'vitest';
import { assign, emit, setup } from 'xstate';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';

const server = setup({
  types: {
    context: {} as { holder: string },
    events: {} as { type: 'Acquire'; from: string },
    emitted: {} as { type: 'Granted'; to: string },
  },
}).createMachine({
  context: { holder: '' },
  initial: 'free',
  states: {
    free: {
      on: { Acquire: { target: 'lent', actions: assign({ holder: ({ event }) => event.from }) } },
    },
    lent: {
      entry: emit(({ context }) => ({ type: 'Granted', to: context.holder })),
      after: { 10000: 'free' },
    },
  },
});

/** Measures the lease from its request, so it expires before the server's, which starts later. */
const client = setup({
  types: {
    events: {} as { type: 'Granted'; from: string } | { type: 'Wanted' },
    emitted: {} as { type: 'Acquire'; to: string },
  },
}).createMachine({
  initial: 'idle',
  states: {
    idle: { on: { Wanted: 'busy' } },
    busy: {
      initial: 'waiting',
      after: { 8000: 'resting' },
      states: {
        waiting: { entry: emit({ type: 'Acquire', to: 'server' }), on: { Granted: 'holding' } },
        holding: {},
      },
    },
    resting: {},
  },
});

const given = system({
  actors: { server, ann: client, bob: client },
  never: {
    'two clients hold the lock': ({ ann, bob }) =>
      ann.matches({ busy: 'holding' }) && bob.matches({ busy: 'holding' }),
  },
});

it.each([
  ['timers may fire at any time, so two clients hold the lock', undefined, 'unsafe'],
  ['with equal clocks, only one does', { drift: 0 }, 'safe'],
  ['the same holds with a small clock drift', { drift: 0.05 }, 'safe'],
  ['but not if a clock is much faster than another', { drift: 0.2 }, 'unsafe'],
])('%s', (_title, clocks, verdict) => {
  const found = exploreSystem(system({ ...given, ...(clocks && { clocks }) }), { maxStates: 100_000 });

  expect(found.verdict).toBe(verdict);
});
