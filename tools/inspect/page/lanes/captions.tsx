/** Labels above the lanes: the main events in the compact timeline, and client requests in the full one. */

import { computed } from '@preact/signals';
import { Button } from '../button.tsx';
import { roving, useTabStop } from '../now/roving.ts';
import { followed, nextAttempt, toggleFollowed } from '../time/followed-request.ts';
import { timeTextOf } from '../time/moment-output.tsx';
import { selectStep, shownMoment } from '../view-state.ts';
import { withoutOverlap } from './frame.ts';
import { pixels } from './pixels.ts';
import { shownDrawing } from './shown-drawing.ts';

const MIN_SPACE = 150;

/** Matches the events that get no caption: consequences of other steps, starts, and reads. */
const isMinor = /^(config|no-op)|\b(starts|stores|follows|learns)\b| (a|\d+) reads?$/;

/** The most important events. They do not depend on the selected moment, so that scrubbing shifts nothing. */
const story = computed(() => {
  const { frame, history, timeline, isZoomedOut } = shownDrawing.value;
  const events = history
    .eventsBetween(frame.firstMoment, frame.lastMoment, isZoomedOut ? 'headline' : 'step')
    .filter(
      ({ moment, weight, text }) => frame.isVisible(moment) && (weight === 'headline' || !isMinor.test(text)),
    )
    // A tour's caption is already shown above the cluster.
    .filter(({ moment }) => timeline.moment(moment)?.note?.kind !== 'story')
    .map((event) => ({ ...event, along: frame.of(event.moment), rank: event.weight === 'headline' ? 0 : 1 }));
  return withoutOverlap(events, MIN_SPACE, frame.width);
});

/** Captions near the selected moment are hidden, to make room for its own description. */
export function Captions() {
  const { frame } = shownDrawing.value;
  const selected = Math.max(0, Math.min(frame.of(shownMoment.value), frame.width - MIN_SPACE));
  const shown = story.value.filter(({ along }) => Math.abs(along - selected) >= MIN_SPACE);
  return shown.map(({ moment, text, along, width }) => (
    <Button
      key={moment}
      class="caption bare quiet"
      style={pixels({ left: along, maxWidth: width })}
      onClick={() => selectStep(moment)}
    >
      <time>{timeTextOf(moment)}</time>
      <span>{text}</span>
    </Button>
  ));
}

const REQUEST_SPACE = 56;
/**
 * Matches the label of a put, such as 'x=1', which gets the prefix "put". Other labels already have a verb.
 */
const isValue = /^[^\s=]+=/;

export function Requests() {
  useTabStop('requests');
  const { frame, history, isZoomedOut } = shownDrawing.value;
  const requests = (isZoomedOut ? [] : frame.visible(history.requests, ({ arrivedIn }) => arrivedIn))
    .filter((request) => frame.isVisible(request.arrivedIn) && nextAttempt(request) === null)
    .map((request) => ({ request, along: frame.of(request.arrivedIn), rank: 0 }));
  return withoutOverlap(requests, REQUEST_SPACE, frame.width).map(({ request, along, width }) => {
    const { arrivedIn, outcome } = request;
    const text = isValue.test(request.text) ? `put ${request.text}` : request.text;
    return (
      <Button
        key={arrivedIn}
        class="client-request"
        style={pixels({ left: along, maxWidth: width })}
        aria-pressed={request === followed.value}
        aria-label={`Follow ${text}`}
        title="Follow this request to the log of every server"
        onClick={() => {
          toggleFollowed(request);
          if (followed.value !== null) selectStep(arrivedIn);
        }}
        {...roving('requests')}
      >
        {outcome === null || outcome === 'done' ? text : `${text} ${outcome}`}
      </Button>
    );
  });
}
