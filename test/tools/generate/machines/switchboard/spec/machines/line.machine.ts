/** One line: it rings, it is used to talk, and in the end it is dead. */

import { raise, setup } from 'xstate';
import type { DeepReadonly } from '../children.ts';
import type { Line, LineEvent } from '../lines.ts';
import * as talking from '../rules/talking.ts';
import type { SwitchboardState } from '../state.ts';
import type { ChildContext, ChildEffect } from './child-chart.ts';
import { liftLine } from './lift.ts';

const { rangEnough, rangTooOften, wordIsLast, isFull, ring, greet, write, repeatFirst, forgetWords } =
  talking;

const line = setup({
  types: {
    context: {} as ChildContext<Line, DeepReadonly<SwitchboardState>>,
    events: {} as LineEvent,
    input: {} as ChildContext<Line, DeepReadonly<SwitchboardState>>,
    emitted: {} as ChildEffect,
  },
  guards: liftLine.guards({ rangEnough, rangTooOften, wordIsLast, isFull }),
  actions: {
    ...liftLine.actions({ ring, greet, write, repeatFirst, forgetWords }),
    reprocessEvent: raise(({ event }) => event),
  },
  delays: { ring: 1, patience: 9 },
});

const ignore = (description: string) => ({ description });

export const lineMachine = line.createMachine({
  id: 'line',
  context: ({ input }) => input,
  meta: { childOf: { parent: 'switchboard', all: 'lines', one: 'line' } },
  entry: 'greet',
  exit: 'forgetWords',
  initial: 'idle',
  states: {
    idle: {
      /** A line that was added in the middle of a shift has rung before. */
      always: { guard: 'rangEnough', target: 'ringing' },
      on: { Called: { target: 'ringing', actions: 'ring' } },
    },
    ringing: {
      entry: 'ring',
      always: { guard: 'rangTooOften', target: 'dead' },
      after: {
        ring: [
          { guard: 'rangEnough', target: 'dead' },
          { target: 'ringing', reenter: true },
        ],
      },
      on: {
        /** A spoken word shows that the call was accepted. */
        Spoken: { target: 'talking', actions: 'reprocessEvent' },
      },
    },
    talking: {
      entry: 'greet',
      exit: 'greet',
      after: { patience: { target: 'idle' } },
      initial: 'free',
      states: {
        free: {
          always: { guard: 'isFull', target: 'full' },
          on: {
            Spoken: [{ guard: 'wordIsLast', target: '#line.dead', actions: 'write' }, { actions: 'write' }],
          },
        },
        full: {
          entry: 'greet',
          on: {
            /** Room for one word. */
            Repeated: { target: 'free', actions: 'repeatFirst' },
            Spoken: ignore('The line is full.'),
          },
        },
      },
      on: { HungUp: { target: 'idle', actions: 'forgetWords' } },
    },
    dead: { type: 'final' },
  },
  on: {
    Called: ignore('The line is in use.'),
    Spoken: ignore('The call was not accepted.'),
    Repeated: ignore('Nothing was said, or too little.'),
    HungUp: ignore('The line is not in use.'),
  },
});
