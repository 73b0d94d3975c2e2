/** The selected moment in words, and the slider that selects it with the keyboard or a screen reader. */

import type { ComponentChildren } from 'preact';
import { Button } from '../button.tsx';
import { run } from '../run-state.ts';
import { isNarrow } from '../use-size.ts';
import {
  goTo,
  isFollowing,
  isMoving,
  isPlaying,
  shownMoment,
  source,
  timeline,
  timelineVersion,
} from '../view-state.ts';
import { requestInView, shownFollowed, toggleFollowed } from './followed-request.ts';
import { Player } from './player.tsx';
import { scale } from './range.ts';
import { timeText } from './time-text.ts';

/** '1.762 s' since the beginning of the run. */
export function timeTextOf(moment: number, precisionMs = 1): string {
  const timeMs = timeline.value.moment(moment)?.timeMs;
  return timeMs === undefined ? '0 s' : timeText(scale.value, timeMs - scale.value.timeAt(0), precisionMs);
}

/** 's5 votes for s4' */
export const textOf = (moment: number): string =>
  run.value.eventAt(moment)?.text ?? (moment < 0 ? 'Nothing has happened yet.' : 'an older step');

/**
 * True if the shown moment will soon be replaced, and changes little. While the page follows a live cluster,
 * it names the leader instead of each heartbeat.
 */
export function isPassing(): boolean {
  const isLive = source.value?.kind === 'live' && isFollowing.value;
  // Another program has no leader.
  const isRaft = timeline.value.moment(shownMoment.value)?.snapshot?.view !== null;
  return isLive && isRaft && run.value.eventAt(shownMoment.value)?.weight === 'routine';
}

/** 'n1 leads term 2' */
function presentText(): string {
  const present = run.value.leaderAt(timeline.value.last);
  return present === null ? 'no server leads' : `${present.leader} leads term ${present.term}`;
}

/** The words of the shown moment. */
export const shownText = () => (isPassing() ? presentText() : textOf(shownMoment.value));

interface WordsProps {
  readonly style?: Readonly<Record<string, string>>;
  /** Beside the time. */
  readonly children?: ComponentChildren;
}

/** The selected moment in words. */
export function MomentWords({ style = {}, children }: WordsProps) {
  timelineVersion.value;
  const moment = shownMoment.value;
  return (
    <output data-moment={moment} style={style} aria-live={isMoving.value ? 'off' : 'polite'}>
      <time>{timeTextOf(moment)}</time>
      {children}
      <span class="visually-hidden">: </span> <span class="moment-text">{shownText()}</span>
    </output>
  );
}

export function MomentOutput() {
  const { last } = timeline.value;
  const moment = shownMoment.value;
  return (
    <div class="moment-output">
      <MomentWords>
        <small>{moment === last ? 'last step' : `step ${moment.toLocaleString('en')}`}</small>
      </MomentWords>
      <FollowButton />
      <MomentSlider />
    </div>
  );
}

export function MomentSlider() {
  const number = shownMoment.value;
  const { first, last } = timeline.value;
  return (
    <input
      class="moment-slider"
      type="range"
      aria-label="Moment"
      aria-valuetext={`${timeTextOf(number)}: ${shownText()}`}
      min={first - 1}
      max={Math.max(first, last)}
      value={number}
      onInput={({ currentTarget }) => goTo(Number(currentTarget.value))}
    />
  );
}

export function MomentRow() {
  return (
    <div class="moment-row row">
      <div class="moment-words">
        <MomentWords />
        <div class="moment-links">
          <Button class="follow text-button why-link" onClick={showExplanation}>
            Why?
          </Button>
          <FollowButton />
        </div>
      </div>
      <Player isSmall={true} />
      <MomentSlider />
    </div>
  );
}

/** The chart and the explanation are below the first screen. While a run is played, nothing is explained. */
function showExplanation(): void {
  isPlaying.value = false;
  document.querySelector('.run > aside')?.scrollIntoView();
}

export function FollowButton() {
  const followed = shownFollowed();
  const request = followed ?? requestInView();
  if (request === null) return null;
  return (
    <Button
      class="follow text-button"
      aria-pressed={followed !== null}
      title="Show the way of this request: to the logs of all servers, and back to the client"
      onClick={() => toggleFollowed(request)}
    >
      {followed === null
        ? `Follow ${request.text}`
        : isNarrow.value
          ? 'Following'
          : `Following ${request.text}`}
    </Button>
  );
}
