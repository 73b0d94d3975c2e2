/** A list of things to do, as people write such charts. */

import { assertEvent, assign, emit, setup } from 'xstate';

type Item = { id: string; text: string; done: boolean };
type Filter = 'all' | 'open';

export const todos = setup({
  types: {
    context: {} as { items: Item[]; filter: Filter; draft?: string | undefined; edited: Item | null },
    events: {} as
      | { type: 'todo.add'; text: string }
      | { type: 'todo.toggle'; id: string }
      | { type: 'todo.edit'; id: string }
      | { type: 'todo.save' }
      | { type: 'filter'; filter: Filter },
    emitted: {} as { type: 'saved'; count: number },
    input: {} as { items?: Item[] },
  },
  actions: {
    add: assign(({ context, event }) => {
      assertEvent(event, 'todo.add');
      const id = `${context.items.length + 1}`; // the next number
      return { items: [...context.items, { id, text: event.text.trim(), done: false }] };
    }),
    toggle: assign({
      items: ({ context, event }) => {
        if (event.type !== 'todo.toggle') return context.items;
        return context.items.map((item) => (item.id === event.id ? { ...item, done: !item.done } : item));
      },
    }),
    tell: emit(({ context }) => ({
      type: 'saved',
      count: context.items.filter((item) => item.done).length,
    })),
  },
  guards: {
    hasText: ({ event }) => 'text' in event && /\S/.test(event.text),
  },
}).createMachine({
  id: 'todos',
  context: ({ input }) => ({ items: input.items ?? [], filter: 'all', edited: null }),
  initial: 'viewing',
  on: {
    '*': { description: 'Not now.' },
    filter: { actions: assign(({ event }) => ({ filter: event.filter })) },
  },
  states: {
    viewing: {
      on: {
        'todo.add': { guard: 'hasText', actions: ['add', 'tell'] },
        'todo.toggle': { actions: 'toggle' },
        'todo.edit': {
          target: 'editing',
          actions: assign({
            edited: ({ context, event }) => context.items.find(({ id }) => id === event.id) ?? null,
          }),
        },
      },
    },
    editing: {
      on: {
        'todo.save': {
          guard: ({ context }) =>
            context.edited !== null && context.items.some((one) => one.id === context.edited?.id),
          target: 'viewing',
          actions: assign(({ context }) => ({
            draft: undefined,
            items: context.items.map((item) => (item.id === context.edited?.id ? context.edited : item)),
          })),
        },
      },
    },
  },
});
