/** Single-decree Paxos, with two proposers that have one ballot each, and three acceptors. */

import { assign, emit, enqueueActions, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';

interface Vote {
  ballot: number;
  value: string;
}
type Request = { type: 'Prepare'; ballot: number } | { type: 'Accept'; vote: Vote };
type Response = { type: 'Promise'; vote: Vote | null } | { type: 'Accepted' };

const acceptors = ['a', 'b', 'c'];

const acceptor = setup({
  types: {
    context: {} as { promised: number; vote: Vote | null },
    input: {} as { promised?: number; vote?: Vote | null },
    events: {} as Request & { from: string },
    emitted: {} as Response & { to: string },
  },
}).createMachine({
  id: 'acceptor',
  context: ({ input }) => ({ promised: 0, vote: null, ...input }),
  on: {
    Prepare: {
      guard: ({ context, event }) => event.ballot > context.promised,
      actions: [
        assign({ promised: ({ event }) => event.ballot }),
        emit(({ context, event }) => ({ type: 'Promise', to: event.from, vote: context.vote })),
      ],
    },
    Accept: {
      guard: ({ context, event }) => event.vote.ballot >= context.promised,
      actions: [
        assign(({ event: { vote } }) => ({ promised: vote.ballot, vote })),
        emit(({ event }) => ({ type: 'Accepted', to: event.from })),
      ],
    },
  },
});

const proposer = setup({
  types: {
    context: {} as { ballot: number; best: Vote; heard: string | null },
    input: {} as Vote,
    events: {} as Response & { from: string },
    emitted: {} as Request & { to: string },
  },
  guards: { isMajority: ({ context, event }) => context.heard !== null && context.heard !== event.from },
  actions: {
    hear: assign({ heard: ({ event }) => event.from }),
    adopt: assign({
      best: ({ context: { best }, event }) =>
        event.type === 'Promise' && event.vote !== null && event.vote.ballot > best.ballot
          ? event.vote
          : best,
    }),
  },
}).createMachine({
  id: 'proposer',
  context: ({ input: { ballot, value } }) => ({ ballot, best: { ballot: 0, value }, heard: null }),
  initial: 'preparing',
  states: {
    preparing: {
      entry: enqueueActions(({ context: { ballot }, enqueue }) => {
        for (const to of acceptors) enqueue.emit({ type: 'Prepare', to, ballot });
      }),
      on: {
        Promise: [
          { guard: 'isMajority', target: 'proposing', actions: 'adopt' },
          { actions: ['adopt', 'hear'] },
        ],
      },
    },
    proposing: {
      entry: enqueueActions(({ context: { ballot, best }, enqueue }) => {
        enqueue.assign({ heard: null });
        for (const to of acceptors) enqueue.emit({ type: 'Accept', to, vote: { ballot, value: best.value } });
      }),
      on: { Accepted: [{ guard: 'isMajority', target: 'decided' }, { actions: 'hear' }] },
    },
    decided: {},
  },
});

/** Proposes its own value, whatever the acceptors have voted for. */
export const stubborn = proposer.provide({ actions: { adopt: assign({}) } });

export const paxos = system({
  actors: { a: acceptor, b: acceptor, c: acceptor, ann: proposer, bob: proposer },
  input: { ann: { ballot: 1, value: 'tea' }, bob: { ballot: 2, value: 'coffee' } },
  disk: { a: ['promised', 'vote'], b: ['promised', 'vote'], c: ['promised', 'vote'] },
  agree: {
    'the chosen value': ({ ann, bob }) =>
      [ann, bob].map((one) => (one.matches('decided') ? one.context.best.value : undefined)),
  },
});
