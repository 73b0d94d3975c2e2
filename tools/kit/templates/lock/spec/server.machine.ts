/** Grants a lock to one client at a time, and guards a file that only the holder may write. */

import { assign, emit, setup } from 'xstate';
import type { Answer, Request } from './messages.ts';

export interface Lock {
  holder: string | null;
  /** The fencing token of the latest holder. It increases with every grant. */
  token: number;
  /** The fencing token of the last write. */
  written: number;
}

export const server = setup({
  types: {
    context: {} as Lock,
    input: {} as Partial<Lock>,
    events: {} as Request & { from: string },
    emitted: {} as Answer & { to: string },
  },
  guards: {
    isHolder: ({ context }, client: string) => client === context.holder,
    tokenIsCurrent: ({ context }, token: number) => token === context.token,
    /** No newer holder has written. */
    tokenIsNewest: ({ context }, token: number) => token >= context.written,
  },
  delays: { lease: 10_000 },
}).createMachine({
  id: 'server',
  context: ({ input }) => ({ holder: null, token: 0, written: 0, ...input }),
  initial: 'free',
  states: {
    free: {
      on: {
        Acquire: {
          target: 'lent',
          actions: assign({ holder: ({ event }) => event.from, token: ({ context }) => context.token + 1 }),
        },
        Release: { description: 'The lease has already expired.' },
      },
    },
    lent: {
      entry: emit(({ context }) => ({ type: 'Granted', to: context.holder ?? '', token: context.token })),
      exit: assign({ holder: null }),
      after: { lease: 'free' },
      on: {
        Acquire: [
          {
            description: 'The response was lost. The lease is not extended.',
            guard: { type: 'isHolder', params: ({ event }) => event.from },
            actions: emit(({ context, event }) => ({
              type: 'Granted',
              to: event.from,
              token: context.token,
            })),
          },
          { description: 'The client will retry.' },
        ],
        Release: [
          { guard: { type: 'tokenIsCurrent', params: ({ event }) => event.token }, target: 'free' },
          { description: 'A stale release from a former holder.' },
        ],
      },
    },
  },
  on: {
    Write: [
      {
        guard: { type: 'tokenIsNewest', params: ({ event }) => event.token },
        actions: [
          assign({ written: ({ event }) => event.token }),
          emit(({ event }) => ({ type: 'Written', to: event.from, token: event.token })),
        ],
      },
      { actions: emit(({ event }) => ({ type: 'Refused', to: event.from, token: event.token })) },
    ],
  },
});
