/** Two-phase commit: either all participants commit a transaction, or none does. */

import { assign, emit, enqueueActions, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';

type Order = { type: 'Prepare' } | { type: 'Commit' } | { type: 'Abort' };
type Answer = { type: 'Yes' } | { type: 'No' } | { type: 'Ask' };

const participants = ['stock', 'bank'];

const coordinator = setup({
  types: {
    context: {} as { votes: readonly string[]; decision: 'Commit' | 'Abort' | null },
    input: {} as { decision?: 'Commit' | 'Abort' | null },
    events: {} as (Answer & { from: string }) | { type: 'Begin' },
    emitted: {} as Order & { to: string },
  },
  guards: {
    isLastVote: ({ context }, from: string) => new Set([...context.votes, from]).size === participants.length,
    hasCommitted: ({ context }) => context.decision === 'Commit',
    hasAborted: ({ context }) => context.decision === 'Abort',
  },
  actions: {
    tellAll: enqueueActions(({ enqueue }, { type }: { type: Order['type'] }) => {
      for (const to of participants) enqueue.emit({ type, to });
    }),
  },
  delays: { patience: 1_000 },
}).createMachine({
  id: 'coordinator',
  context: ({ input }) => ({ votes: [], decision: input.decision ?? null }),
  initial: 'starting',
  states: {
    starting: {
      always: [
        { guard: 'hasCommitted', target: 'committed' },
        { guard: 'hasAborted', target: 'aborted' },
        { target: 'idle' },
      ],
    },
    idle: { on: { Begin: 'voting', Ask: 'aborted' } },
    voting: {
      entry: { type: 'tellAll', params: { type: 'Prepare' } },
      on: {
        Yes: [
          { guard: { type: 'isLastVote', params: ({ event }) => event.from }, target: 'committed' },
          {
            actions: assign({
              votes: ({ context, event }) => [...new Set([...context.votes, event.from])].sort(),
            }),
          },
        ],
        No: 'aborted',
      },
      after: { patience: 'aborted' },
    },
    committed: {
      entry: [assign({ decision: 'Commit', votes: [] }), { type: 'tellAll', params: { type: 'Commit' } }],
      on: { Ask: { actions: emit(({ event }) => ({ type: 'Commit', to: event.from })) } },
    },
    aborted: {
      entry: [assign({ decision: 'Abort', votes: [] }), { type: 'tellAll', params: { type: 'Abort' } }],
      on: { Ask: { actions: emit(({ event }) => ({ type: 'Abort', to: event.from })) } },
    },
  },
});

const participant = setup({
  types: {
    events: {} as (Order & { from: string }) | { type: 'Refuse' },
    emitted: {} as Answer & { to: string },
  },
  delays: { patience: 2_000 },
}).createMachine({
  id: 'participant',
  initial: 'working',
  states: {
    working: {
      on: { Prepare: 'prepared', Refuse: 'refusing', Abort: 'aborted' },
    },
    refusing: {
      on: {
        Prepare: { target: 'aborted', actions: emit({ type: 'No', to: 'coordinator' }) },
        Abort: 'aborted',
      },
    },
    /** It has promised to do what the coordinator decides. */
    prepared: {
      entry: emit({ type: 'Yes', to: 'coordinator' }),
      on: { Commit: 'committed', Abort: 'aborted' },
      after: { patience: { actions: emit({ type: 'Ask', to: 'coordinator' }), target: 'asking' } },
    },
    asking: {
      on: { Commit: 'committed', Abort: 'aborted' },
      after: {
        patience: { actions: emit({ type: 'Ask', to: 'coordinator' }), target: 'asking', reenter: true },
      },
    },
    committed: {},
    aborted: {},
  },
});

const outcomeOf = (one: { matches(state: 'committed' | 'aborted'): boolean }) =>
  one.matches('committed') ? 'committed' : one.matches('aborted') ? 'aborted' : undefined;

export const commit = system({
  actors: { coordinator, stock: participant, bank: participant },
  crashes: 1,
  disk: { coordinator: ['decision'] },
  agree: { 'the outcome of the transaction': ({ stock, bank }) => [outcomeOf(stock), outcomeOf(bank)] },
  leadsTo: {
    'a participant that has promised learns the outcome': [
      ({ stock }) => stock.matches('prepared'),
      ({ stock }) => outcomeOf(stock) !== undefined,
    ],
  },
});
