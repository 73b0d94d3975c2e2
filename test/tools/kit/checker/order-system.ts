/** An order in a shop: a typical single chart that calls services and waits for a customer. */

import { assign, fromPromise, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';

interface OrderContext {
  paid: boolean;
  refunded: boolean;
  shipped: boolean;
  attempts: number;
}

export const order = setup({
  types: {
    context: {} as OrderContext,
    events: {} as
      | { type: 'customer.pays'; method: 'card' | 'invoice' }
      | { type: 'customer.cancels' }
      | { type: 'parcel.leaves' },
  },
  actors: {
    charge: fromPromise(async () => {}),
    refund: fromPromise(async () => {}),
  },
  guards: {
    isFirstAttempt: ({ context }) => context.attempts < 2,
    paysLater: (_, method: 'card' | 'invoice') => method === 'invoice',
  },
  actions: {
    confirmByMail: () => {},
    tellSupport: () => {},
  },
}).createMachine({
  id: 'order',
  context: { paid: false, refunded: false, shipped: false, attempts: 0 },
  initial: 'cart',
  states: {
    cart: {
      on: {
        'customer.pays': [
          { guard: { type: 'paysLater', params: ({ event }) => event.method }, target: 'packing' },
          { target: 'charging' },
        ],
        'customer.cancels': 'cancelled',
      },
      after: { 86400000: 'cancelled' },
    },
    charging: {
      entry: assign({ attempts: ({ context }) => context.attempts + 1 }),
      invoke: {
        id: 'charge',
        src: 'charge',
        onDone: { target: 'packing', actions: [assign({ paid: true }), 'confirmByMail'] },
        onError: [{ guard: 'isFirstAttempt', target: 'charging', reenter: true }, { target: 'cart' }],
      },
    },
    packing: {
      on: {
        'customer.cancels': [
          { guard: ({ context }) => context.paid, target: 'refunding' },
          { target: 'cancelled' },
        ],
        'parcel.leaves': { target: 'shipped', actions: assign({ shipped: true }) },
      },
    },
    refunding: {
      invoke: {
        id: 'refund',
        src: 'refund',
        onDone: { target: 'cancelled', actions: assign({ refunded: true }) },
        onError: { target: 'refunding', reenter: true, actions: 'tellSupport' },
      },
    },
    shipped: { type: 'final' },
    cancelled: { type: 'final' },
  },
});

export const shop = system({
  actors: { order },
  never: {
    'a customer pays for a cancelled order': ({ order }) =>
      order.matches('cancelled') && order.context.paid && !order.context.refunded,
    'a refunded order is shipped': ({ order }) => order.context.shipped && order.context.refunded,
  },
  leadsTo: {
    'a refund that has begun is paid': [
      ({ order }) => order.matches('refunding'),
      ({ order }) => order.context.refunded,
    ],
  },
  until: ({ order }) => order.context.attempts > 3,
});
