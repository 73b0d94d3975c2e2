/** Inline guards and actions, also with several statements, and code from outside the chart. */

import { and, assign, emit, log, not, or, setup } from 'xstate';
import { type Coin, worthOf } from './coins.ts';

/** Not exported. */
interface Till {
  readonly paid: number;
  readonly coins: readonly Coin[];
  readonly visitors: readonly string[];
}

const PRICE = 3;

const isEnough = (paid: number) => paid >= PRICE;

export const turnstile = setup({
  types: {} as {
    context: Till;
    events:
      | { type: 'Coin'; coin: Coin }
      | { type: 'Pushed' | 'Kicked'; by: string }
      | { type: 'Emptied'; keep: number };
    emitted: { type: 'Opened'; for: string } | { type: 'Closed' } | { type: 'Change'; amount: number };
  },
  guards: {
    hasPaid: ({ context: { paid } }) => isEnough(paid),
    hasCoins: ({ context }) => context.coins.length > 0,
    isFull: ({ context }) => context.visitors.length > 2 || context.visitors.includes('eve'),
    isKnown({ context }, { name }: { name: string }) {
      const known = context.visitors.filter((each) => each === name);
      return known.length > 0;
    },
  },
  actions: {
    /** Every coin counts. */
    insert: assign(({ context }, coin: Coin) => ({
      coins: [...context.coins, coin],
      paid: context.paid + worthOf(coin),
    })),
    close: emit({ type: 'Closed' }),
  },
}).createMachine({
  id: 'turnstile',
  context: { paid: 0, coins: [], visitors: [] },
  initial: 'locked',
  states: {
    locked: {
      on: {
        Coin: [
          {
            guard: ({ context, event }) => {
              const after = context.paid + worthOf(event.coin);
              return isEnough(after);
            },
            target: 'open',
            actions: { type: 'insert', params: ({ event }) => event.coin },
          },
          { actions: { type: 'insert', params: ({ event }) => event.coin } },
        ],
        Pushed: [
          {
            guard: and([not('hasPaid'), or(['hasCoins', 'isFull'])]),
            description: 'One coin is not enough.',
          },
          { guard: { type: 'isKnown', params: ({ event }) => ({ name: event.by }) }, target: 'open' },
          { description: 'It is locked.' },
        ],
      },
    },
    open: {
      entry: log(({ context }) => `paid ${context.paid}`),
      exit: ['close', assign({ paid: 0, coins: () => [] })],
      on: {
        Coin: {
          actions: emit(({ event: { coin } }) => ({ type: 'Change', amount: worthOf(coin) })),
        },
        Pushed: {
          target: 'locked',
          actions: [
            emit(({ event }) => ({ type: 'Opened', for: event.by })),
            assign(({ context, event }) => {
              const others = context.visitors.filter((each) => each !== event.by);
              return { visitors: [...others, event.by] };
            }),
          ],
        },
      },
    },
  },
  on: {
    Kicked: { description: 'It is made of steel.' },
    Emptied: { actions: assign({ visitors: ({ context, event }) => context.visitors.slice(0, event.keep) }) },
  },
});
