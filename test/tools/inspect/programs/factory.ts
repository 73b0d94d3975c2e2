/** An example for the inspector: deep nesting, timers, errors, many actors, long names and large events. */

import { assign, fromPromise, setup } from 'xstate';

type Events =
  | {
      readonly type: 'ORDER_WITH_A_RATHER_LONG_NAME';
      readonly text: string;
      readonly items: readonly object[];
    }
  | { readonly type: 'STOP' | 'REPAIRED' | 'INSPECT' | 'NOT_HANDLED' };

const worker = setup({ types: { events: {} as { readonly type: 'WORK' } } }).createMachine({
  id: 'worker',
  initial: 'idle',
  states: { idle: { on: { WORK: 'busy' } }, busy: {} },
});

export const WORKERS = 30;

export const factory = setup({
  types: { events: {} as Events, context: {} as { readonly made: number; readonly limit: number } },
  actors: {
    worker,
    heatTheOven: fromPromise(async (): Promise<string> => {
      throw new Error('the oven is broken');
    }),
  },
  actions: {
    count: assign({ made: ({ context }) => context.made + 1 }),
  },
  guards: {
    limitIsReached: ({ context }) => context.made >= context.limit,
    orderIsLargerThanTheStorageOfThisFactory: ({ event }) =>
      event.type === 'ORDER_WITH_A_RATHER_LONG_NAME' && event.items.length > 500,
  },
}).createMachine({
  id: 'factory',
  context: { made: 0, limit: 2 },
  entry: assign(({ context, spawn }) => {
    for (let number = 1; number <= WORKERS; number += 1) spawn('worker', { id: `worker${number}` });
    return context;
  }),
  initial: 'waitingForOrders',
  on: { STOP: '.stopped' },
  states: {
    waitingForOrders: {
      on: {
        ORDER_WITH_A_RATHER_LONG_NAME: [
          { guard: 'orderIsLargerThanTheStorageOfThisFactory', target: 'refusing' },
          { target: 'producing' },
        ],
      },
    },
    refusing: { after: { 20: 'waitingForOrders' } },
    producing: {
      initial: 'preparing',
      states: {
        preparing: {
          initial: 'cleaning',
          states: {
            cleaning: { after: { 10: 'heating' } },
            heating: {
              invoke: { src: 'heatTheOven', id: 'oven', onDone: 'ready', onError: '#repair' },
            },
            ready: { type: 'final' },
          },
          onDone: 'baking',
        },
        baking: {
          initial: 'first',
          states: { first: { after: { 10: 'second' } }, second: { after: { 10: 'third' } }, third: {} },
          on: { INSPECT: 'packing' },
        },
        packing: { entry: 'count', always: [{ guard: 'limitIsReached', target: '#factory.stopped' }] },
        repairing: { id: 'repair', on: { REPAIRED: { target: 'baking', actions: 'count' } } },
      },
    },
    stopped: { type: 'final' },
  },
});

/** The second one is not handled in the state to which the first one leads. */
export const factoryEvents: readonly Events[] = [
  {
    type: 'ORDER_WITH_A_RATHER_LONG_NAME',
    text: 'bread '.repeat(2000),
    items: Array.from({ length: 200 }, (_, number) => ({ number, name: `loaf ${number}` })),
  },
  { type: 'NOT_HANDLED' },
];
