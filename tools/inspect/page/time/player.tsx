/** The buttons that play the run, and its speed. */

import { Button } from '../button.tsx';
import { stepBack, stepOn, togglePlay } from '../playback.ts';
import { goTo, isPlaying, speed, speeds, timeline } from '../view-state.ts';

const buttons = {
  first: ['To the beginning', 'Home', 'M3 3h2v10H3zM13 3v10L6 8z', () => goTo(timeline.value.first)],
  back: ['One step back', '←', 'M11 3v10L4 8z', stepBack],
  play: ['Play', 'space', 'M4 2.5v11L13 8z', togglePlay],
  pause: ['Pause', 'space', 'M4 3h3v10H4zM9 3h3v10H9z', togglePlay],
  next: ['One step forward', '→', 'M5 3v10l7-5z', stepOn],
  last: ['To the end', 'End', 'M11 3h2v10h-2zM3 3v10l7-5z', () => goTo(timeline.value.last)],
} as const;

export const Player = () => (
  <fieldset class="player row" aria-label="Playback">
    {(['first', 'back', isPlaying.value ? 'pause' : 'play', 'next', 'last'] as const).map((name) => {
      const [label, key, shape, act] = buttons[name];
      const classes = act === togglePlay ? '' : `plain to-${name}`;
      return (
        <Button key={key} class={classes} aria-label={label} title={`${label} (${key})`} onClick={act}>
          <svg width="16" height="16" fill="currentColor" aria-hidden="true">
            <path d={shape} />
          </svg>
        </Button>
      );
    })}
    <select
      aria-label="Speed"
      title="Speed of playback (+ and -)"
      value={speed.value}
      onChange={({ currentTarget }) => (speed.value = Number(currentTarget.value))}
    >
      {speeds.map((each) => (
        <option key={each} value={each}>{`${each}×`}</option>
      ))}
    </select>
  </fieldset>
);
