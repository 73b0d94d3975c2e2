/**
 * The description of the selected moment, and the slider that selects it with a keyboard or screen reader.
 */

import { lastStepAt } from '../../timeline/last-step.ts';
import { Button } from '../button.tsx';
import { pixels } from '../lanes/pixels.ts';
import { shownDrawing } from '../lanes/shown-drawing.ts';
import { run } from '../run-state.ts';
import { goTo, isFollowingLive, isMoving, isPlaying, shownMoment, timeline } from '../view-state.ts';
import { followed, requestAt, toggleFollowed } from './followed-request.ts';
import { scale } from './range.ts';
import { timeText } from './time-text.ts';

/** '1.762 s' since the beginning of the run. */
export function timeTextOf(moment: number, precisionMs = 1): string {
  const timeMs = timeline.value.moment(moment)?.timeMs;
  if (timeMs === undefined) return '0 s';
  // The first state of a live server may be older than that of the server which responded first.
  return timeText(scale.value, Math.max(0, timeMs - scale.value.timeAt(0)), precisionMs);
}

/** 's5 votes for s4' */
export const textOf = (moment: number): string =>
  run.value.eventAt(moment)?.text ?? (moment < 0 ? 'Nothing has happened yet.' : 'an older step');

/**
 * True if the view is tailing a live cluster and the shown step is routine, such as a heartbeat. The caption
 * then names the current leader instead of describing that step.
 */
export function isPassing(): boolean {
  // An XState program other than Raft has no leader.
  const isRaft = timeline.value.moment(shownMoment.value)?.snapshot?.view !== null;
  return isFollowingLive.value && isRaft && run.value.eventAt(shownMoment.value)?.weight === 'routine';
}

/** 'n1 leads term 2' */
function presentText(): string {
  const present = run.value.leaderAt(timeline.value.last);
  return present === null ? 'no server leads' : `${present.leader} leads term ${present.term}`;
}

/**
 * The time and description of the shown moment. The style sheet positions them for each size of the timeline.
 */
export function ShownMoment() {
  const moment = shownMoment.value;
  const { first, last } = timeline.value;
  const [time, text] = [timeTextOf(moment), isPassing() ? presentText() : textOf(moment)];
  return (
    <div class="moment">
      <output
        data-moment={moment}
        aria-live={isMoving.value ? 'off' : 'polite'}
        style={pixels({ '--along': shownDrawing.value.frame.of(moment) })}
      >
        <small>{moment === last ? 'last step' : `step ${moment.toLocaleString('en')}`}</small>
        <time>{time}</time>
        <span class="visually-hidden">: </span> <span class="moment-text">{text}</span>
      </output>
      <div class="moment-links row">
        <Button class="text-button why-link" onClick={showExplanation}>
          Why?
        </Button>
        <FollowButton />
      </div>
      <input
        type="range"
        aria-label="Moment"
        aria-valuetext={`${time}: ${text}`}
        min={first - 1}
        max={Math.max(first, last)}
        value={moment}
        onInput={({ currentTarget }) => goTo(Number(currentTarget.value))}
      />
    </div>
  );
}

/**
 * Scrolls to the explanation, which on a phone is off screen, and pauses, because steps are not explained
 * during playback.
 */
function showExplanation(): void {
  isPlaying.value = false;
  document.querySelector('.run > aside')?.scrollIntoView();
}

function FollowButton() {
  const request = followed.value ?? requestAt(lastStepAt(timeline.value, shownMoment.value));
  if (request === null) return null;
  return (
    <Button
      class="follow text-button"
      aria-pressed={followed.value !== null}
      title="Show the path of this request: to the logs of all servers, and back to the client"
      onClick={() => toggleFollowed(request)}
    >
      {`${followed.value === null ? 'Follow' : 'Following'} ${request.text}`}
    </Button>
  );
}
