/** Invoked work, which the program does. */

import { assign, fromPromise, setup } from 'xstate';

export const search = setup({
  types: {
    context: {} as { found: readonly string[]; failures: number },
    events: {} as { type: 'Typed'; text: string } | { type: 'Cleared' },
  },
  actors: {
    find: fromPromise<readonly string[], { text: string }>(async ({ input }) => [input.text]),
  },
}).createMachine({
  id: 'search',
  context: { found: [], failures: 0 },
  initial: 'idle',
  states: {
    idle: { on: { Typed: 'searching' } },
    searching: {
      invoke: {
        id: 'finding',
        src: 'find',
        input: ({ event }) => ({ text: event.type === 'Typed' ? event.text : '' }),
        onDone: { target: 'idle', actions: assign({ found: ({ event }) => event.output }) },
        onError: { target: 'idle', actions: assign({ failures: ({ context }) => context.failures + 1 }) },
      },
      on: { Typed: { target: 'searching', reenter: true } },
    },
  },
  on: { Cleared: { target: '.idle', actions: assign({ found: [] }) } },
});
