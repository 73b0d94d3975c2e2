/** Eventless transitions, raised events, inner final states with results, and enqueued actions. */

import { assign, emit, enqueueActions, raise, setup } from 'xstate';

interface Order {
  readonly items: number;
  readonly paid: number;
  readonly notes: readonly string[];
}

export const order = setup({
  types: {
    context: {} as Order,
    input: {} as { items: number },
    output: {} as { refunded: boolean },
    events: {} as
      | { type: 'Added'; count: number }
      | { type: 'Paid'; amount: number }
      | { type: 'Checked' }
      | { type: 'Cancelled' },
    emitted: {} as { type: 'Shipped'; items: number } | { type: 'Refund'; amount: number },
  },
  guards: { isEmpty: ({ context }) => context.items === 0 },
  actions: {
    refund: enqueueActions(({ context, enqueue }) => {
      if (context.paid === 0) return;
      enqueue.assign({ paid: 0 });
      enqueue.emit({ type: 'Refund', amount: context.paid });
      enqueue.assign({ notes: ({ context: now }) => [...now.notes, `${context.paid} ${now.paid}`] });
    }),
  },
}).createMachine({
  id: 'order',
  context: ({ input }) => {
    const notes: string[] = [];
    return { ...input, paid: 0, notes };
  },
  output: ({ context }) => ({ refunded: context.paid === 0 }),
  initial: 'open',
  states: {
    open: {
      always: { guard: ({ context }) => context.items > 3, target: 'full' },
      on: {
        Added: { actions: assign({ items: ({ context, event }) => context.items + event.count }) },
        Paid: [
          { guard: 'isEmpty', description: 'There is nothing to pay.' },
          {
            actions: [assign({ paid: ({ event }) => event.amount }), raise({ type: 'Checked' })],
            target: 'packing',
          },
        ],
      },
    },
    full: {
      on: {
        Added: { description: 'The box is full.' },
        Paid: {
          target: 'packing',
          actions: [
            assign({ paid: ({ event }) => event.amount }),
            raise(({ event }) => ({ type: 'Added', count: event.amount })),
          ],
        },
      },
    },
    packing: {
      initial: 'waiting',
      states: {
        waiting: { on: { Checked: 'ready' } },
        ready: {
          always: { guard: ({ context }) => context.paid > 1, target: 'sealed' },
          on: { Checked: 'sealed' },
        },
        sealed: { type: 'final', output: ({ context }) => context.items },
      },
      onDone: {
        target: 'sent',
        actions: emit(({ event }) => ({ type: 'Shipped', items: Number(event.output) })),
      },
      on: {
        Added: { actions: assign({ notes: ({ context }) => [...context.notes, 'late'].slice(-3) }) },
        Paid: { description: 'It is paid.' },
      },
    },
    sent: {
      on: {
        Added: { target: 'open', actions: ['refund', assign({ items: ({ event }) => event.count })] },
        Paid: { description: 'It is paid.' },
      },
    },
    cancelled: { type: 'final' },
  },
  on: {
    Checked: { description: 'There is nothing to check.' },
    Cancelled: {
      target: '.cancelled',
      actions: enqueueActions(({ enqueue, check, event }) => {
        if (check('isEmpty')) enqueue.assign({ notes: [event.type] });
        else enqueue('refund');
      }),
    },
  },
});
