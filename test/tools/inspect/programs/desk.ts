/** An example for the inspector: each order starts an actor that has soon finished. */

import { assign, fromPromise, setup } from 'xstate';

type Order = { readonly type: 'ORDER'; readonly number: number };

export const desk = setup({
  types: { events: {} as Order },
  actors: { deliver: fromPromise(() => Promise.resolve('delivered')) },
}).createMachine({
  id: 'desk',
  initial: 'open',
  states: { open: {} },
  on: {
    ORDER: {
      actions: assign(({ event, spawn }) => {
        spawn('deliver', { id: `order ${event.number}` });
        return {};
      }),
    },
  },
});
