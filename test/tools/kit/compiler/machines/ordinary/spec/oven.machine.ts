/** Orders for other actors, and events that arrive later. */

import {
  assign,
  cancel,
  enqueueActions,
  fromCallback,
  raise,
  sendTo,
  setup,
  spawnChild,
  stopChild,
} from 'xstate';

export const oven = setup({
  types: {
    context: {} as { readonly degrees: number },
    events: {} as { type: 'Heat'; degrees: number } | { type: 'Check' } | { type: 'Ready' } | { type: 'Off' },
  },
  delays: { soon: 10, whenHot: ({ context }) => context.degrees * 100 },
  actors: { lamp: fromCallback(() => {}) },
}).createMachine({
  id: 'oven',
  context: { degrees: 20 },
  entry: spawnChild('lamp', { id: 'light', input: ({ context }) => context.degrees }),
  on: {
    Heat: {
      actions: [
        assign({ degrees: ({ event }) => event.degrees }),
        raise({ type: 'Check' }, { delay: 'soon' }),
        raise(({ event }) => ({ type: 'Heat', degrees: event.degrees + 1 }), {
          delay: 'whenHot',
          id: 'hotter',
        }),
        sendTo('light', { type: 'Blink' }, { delay: 5 }),
      ],
    },
    Check: {
      actions: enqueueActions(({ context, enqueue }) => {
        if (context.degrees > 100) enqueue.raise({ type: 'Ready' }, { delay: 20 });
        enqueue.sendTo('light', { type: 'Shine' });
      }),
    },
    Ready: { actions: sendTo(({ self }) => self, { type: 'Off' }) },
    Off: { actions: [cancel('hotter'), stopChild('light'), spawnChild('lamp', { id: 'light' })] },
  },
});
