/** Parallel regions that react to the same events, and to each other. */

import { assign, emit, raise, setup, stateIn } from 'xstate';

export const editor = setup({
  types: {
    context: {} as { readonly log: readonly string[]; readonly saves: number },
    events: {} as
      | { type: 'Bold' }
      | { type: 'Plain' }
      | { type: 'Save' }
      | { type: 'Saved' }
      | { type: 'Cleared' }
      | { type: 'Typed'; text: string },
    emitted: {} as { type: 'Wrote'; text: string },
  },
  guards: { fileIsSaved: stateIn('file.saved') },
  actions: {
    note: assign({ log: ({ context }, text: string) => [...context.log, text].slice(-6) }),
  },
}).createMachine({
  id: 'editor',
  type: 'parallel',
  context: { log: [], saves: 0 },
  states: {
    font: {
      initial: 'plain',
      states: {
        plain: {
          exit: { type: 'note', params: 'leaves plain' },
          on: { Bold: 'bold', Plain: { description: 'It is plain.' } },
        },
        bold: {
          entry: { type: 'note', params: 'enters bold' },
          after: {
            1000: [{ guard: 'fileIsSaved', target: 'plain' }, { description: 'It stays.' }],
          },
          on: {
            Plain: { target: 'plain', actions: { type: 'note', params: 'acts' } },
            Bold: { description: 'It is bold.' },
          },
        },
      },
      on: { Typed: { actions: emit(({ event }) => ({ type: 'Wrote', text: event.text })) } },
    },
    file: {
      initial: 'saved',
      states: {
        saved: {
          exit: { type: 'note', params: 'leaves saved' },
          on: {
            Typed: 'changed',
            Plain: 'changed',
            Save: { description: 'It is saved.' },
            Saved: { description: 'It is saved.' },
          },
        },
        changed: {
          initial: 'waiting',
          entry: { type: 'note', params: 'enters changed' },
          on: { Typed: { description: 'It will be saved.' }, Plain: { description: 'It will be saved.' } },
          states: {
            waiting: {
              always: {
                guard: ({ context }) => context.saves > 2,
                target: 'saving',
                actions: assign({ saves: 0 }),
              },
              on: {
                Save: { target: 'saving', actions: raise({ type: 'Plain' }) },
                Saved: { description: 'It was late.' },
              },
            },
            saving: {
              on: {
                Save: { description: 'It does.' },
                Saved: {
                  target: '#editor.file.saved',
                  actions: assign({ saves: ({ context }) => context.saves + 1 }),
                },
              },
            },
          },
        },
      },
    },
  },
  on: { Cleared: { actions: assign({ log: [] }) } },
});
