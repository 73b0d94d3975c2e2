/** A history state: after a pause, the machine continues where it was. */

import { assign, emit, setup } from 'xstate';

export const washer = setup({
  types: {
    context: {} as { pauses: number },
    events: {} as { type: 'Next' } | { type: 'DoorOpened' } | { type: 'DoorClosed' } | { type: 'Reset' },
    emitted: {} as { type: 'Motor'; isOn: boolean },
  },
}).createMachine({
  id: 'washer',
  context: { pauses: 0 },
  initial: 'running',
  states: {
    running: {
      initial: 'washing',
      entry: emit({ type: 'Motor', isOn: true }),
      exit: emit({ type: 'Motor', isOn: false }),
      on: { DoorOpened: 'paused', DoorClosed: { description: 'It is closed.' } },
      states: {
        washing: { on: { Next: 'rinsing' } },
        rinsing: {
          entry: assign({ pauses: 0 }),
          after: { 9000: 'spinning' },
          on: { Next: 'spinning' },
          initial: 'filling',
          states: {
            filling: { on: { Reset: 'draining' } },
            draining: { on: { Reset: { description: 'It drains already.' } } },
          },
        },
        spinning: { on: { Next: 'washing' } },
        last: { type: 'history' },
        exact: { type: 'history', history: 'deep' },
      },
    },
    paused: {
      exit: assign({ pauses: ({ context }) => context.pauses + 1 }),
      on: {
        DoorClosed: { guard: ({ context }) => context.pauses < 2, target: 'running.last' },
        /** The door stays open. This is for repairs only. */
        Next: 'running.exact',
        '*': { description: 'The door is open.' },
      },
    },
  },
  on: { Reset: '.running.washing' },
});
