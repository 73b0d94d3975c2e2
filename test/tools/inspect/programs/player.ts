/** An example for the inspector: parallel states, a history state, and an actor that a state invokes. */

import { fromPromise, setup } from 'xstate';

export const player = setup({
  types: {
    events: {} as { readonly type: 'LOAD' | 'PAUSE' | 'RESUME' | 'FASTER' | 'MUTE' | 'UNMUTE' },
  },
  actors: { loadTrack: fromPromise(async () => 'a song') },
}).createMachine({
  id: 'player',
  type: 'parallel',
  states: {
    playback: {
      initial: 'empty',
      states: {
        empty: { on: { LOAD: 'loading' } },
        loading: { invoke: { src: 'loadTrack', id: 'loadTrack', onDone: 'playing', onError: 'empty' } },
        playing: {
          initial: 'normal',
          states: {
            normal: { on: { FASTER: 'fast' } },
            fast: {},
            last: { type: 'history' },
          },
          on: { PAUSE: 'paused' },
        },
        paused: { on: { RESUME: 'playing.last' } },
      },
    },
    sound: {
      initial: 'on',
      states: { on: { on: { MUTE: 'off' } }, off: { on: { UNMUTE: 'on' } } },
    },
  },
});
