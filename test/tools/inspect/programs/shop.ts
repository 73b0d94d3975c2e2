/** An example for the inspector: a shop and a warehouse, two actors that exchange messages. */

import { assign, sendParent, sendTo, setup } from 'xstate';

type Reserve = { readonly type: 'RESERVE'; readonly item: string; readonly count: number };
type Answer = { readonly type: 'RESERVED' | 'SOLD_OUT'; readonly item: string };

const warehouse = setup({
  types: { context: {} as { readonly inStock: number }, events: {} as Reserve },
  guards: {
    isInStock: ({ context, event }) => event.count <= context.inStock,
    isOrdered: ({ event }) => event.count > 0,
  },
}).createMachine({
  id: 'warehouse',
  context: { inStock: 5 },
  initial: 'open',
  states: {
    open: {
      on: {
        RESERVE: [
          {
            guard: 'isInStock',
            actions: [
              assign({ inStock: ({ context, event }) => context.inStock - event.count }),
              sendParent(({ event }): Answer => ({ type: 'RESERVED', item: event.item })),
            ],
          },
          {
            guard: 'isOrdered',
            target: 'empty',
            actions: sendParent(({ event }): Answer => ({ type: 'SOLD_OUT', item: event.item })),
          },
        ],
      },
    },
    empty: { description: 'Nothing can be reserved until the next delivery.' },
  },
});

type Order = { readonly type: 'ORDER'; readonly item: string; readonly count: number };

export const shop = setup({
  types: { events: {} as Order | Answer },
  actors: { warehouse },
}).createMachine({
  id: 'shop',
  invoke: { src: 'warehouse', id: 'warehouse' },
  initial: 'waiting',
  states: {
    waiting: { on: { ORDER: 'reserving' } },
    reserving: {
      entry: sendTo('warehouse', ({ event }): Reserve => {
        const { item, count } = event as Order;
        return { type: 'RESERVE', item, count };
      }),
      on: { RESERVED: 'waiting', SOLD_OUT: 'closed' },
    },
    closed: { type: 'final' },
  },
});

/** The second order is larger than the stock. */
export const orders: readonly Order[] = [
  { type: 'ORDER', item: 'lamp', count: 3 },
  { type: 'ORDER', item: 'lamp', count: 4 },
];
