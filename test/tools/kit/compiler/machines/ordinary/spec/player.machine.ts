/** Nested states, wildcards, delays as numbers and functions, tags and stateIn. */

import { assign, emit, setup, stateIn } from 'xstate';

export const player = setup({
  types: {
    context: {} as { volume: number; played: string[] },
    events: {} as
      | { type: 'Play'; song: string }
      | { type: 'Pause' }
      | { type: 'Louder' }
      | { type: 'Stop' }
      | { type: 'Broken' },
    emitted: {} as { type: 'Sound'; song: string; volume: number } | { type: 'Silence' },
  },
  guards: { isLoud: ({ context }) => context.volume >= 3 },
  delays: {
    fade: ({ context }) => context.volume * 100,
    song: 180_000,
  },
}).createMachine({
  id: 'player',
  context: { volume: 1, played: [] },
  initial: 'off',
  states: {
    off: {
      tags: ['silent'],
      on: { '*': { description: 'It is off.' }, Play: 'on' },
    },
    on: {
      initial: 'playing',
      exit: emit({ type: 'Silence' }),
      after: { song: 'off' },
      on: {
        Louder: [
          { guard: stateIn('on.paused'), actions: assign({ volume: 1 }) },
          { guard: 'isLoud', description: 'It is loud enough.' },
          { actions: assign({ volume: ({ context }) => context.volume + 1 }) },
        ],
        Stop: '.fading',
        '*': 'off',
      },
      states: {
        playing: {
          entry: emit(({ context }) => ({
            type: 'Sound',
            song: context.played.at(-1) ?? '',
            volume: context.volume,
          })),
          exit: assign({ volume: ({ context }) => Math.max(1, context.volume - 1) }),
          on: {
            Pause: 'paused',
            Play: {
              target: 'playing',
              reenter: true,
              actions: assign({ played: ({ context, event }) => [...context.played, event.song].slice(-2) }),
            },
          },
        },
        paused: {
          tags: 'silent',
          after: { 5000: 'playing', 60000: { target: '#player.off' } },
          on: { Pause: 'playing' },
        },
        fading: {
          after: { fade: { target: '#player.off', actions: assign({ volume: 1 }) } },
          on: { Stop: { description: 'It stops already.' } },
        },
      },
    },
  },
});
