/** The visible range of the run, which both sizes of the timeline share. */

import { computed, effect, signal } from '@preact/signals';
import { TimeScale } from '../../timeline/time-scale.ts';
import type { Timeline } from '../../timeline/timeline.ts';
import { run } from '../run-state.ts';
import { isFollowing, isPlaying, selectStep, shownMoment, source, timeline, view } from '../view-state.ts';

/** A range of positions on the time scale. Here and below, "steps" are the unit of `TimeScale`. */
export interface Range {
  readonly from: number;
  readonly to: number;
  /** While a trace loads, the position up to which it has been read. */
  readonly readTo?: number;
}

export const isIdleTimeFolded = signal(true);

let newest: { readonly run: Timeline; readonly scale: TimeScale } | null = null;

export const scale = computed(() => {
  const shown = timeline.value;
  const { first, last } = shown;
  const history = run.value;
  const timeMs = (moment: number) => shown.moment(moment)?.timeMs ?? 0;
  const isRoutine = (moment: number) => history.eventAt(moment)?.weight === 'routine';
  const earlier = newest?.run === shown ? newest.scale : null;
  const grown = new TimeScale({ first, last, timeMs, isRoutine }, isIdleTimeFolded.value, earlier);
  newest = { run: shown, scale: grown };
  return grown;
});

/**
 * An XState program may spawn any number of actors. Finished actors keep their lanes only as long as the
 * total does not exceed this.
 */
const USUAL_LANES = 8;

/** The actors that have a lane. The list does not depend on the shown moment, so that lanes do not move. */
export const laneIds = computed(() => {
  const shown = timeline.value;
  const ids = shown.actorsAt(shown.last).map(({ id }) => id);
  const finished = ids
    .filter((id) => !shown.isServer(id) && shown.snapshotAt(id, shown.last)?.status !== 'active')
    .sort((one, other) => shown.lastChangeAt(one, shown.last) - shown.lastChangeAt(other, shown.last));
  const hidden = new Set(finished.slice(0, Math.max(0, ids.length - USUAL_LANES)));
  return ids.filter((id) => !hidden.has(id));
});

/** True if the run has a Raft server. Other XState programs have no clients. */
export const hasClients = computed(() => laneIds.value.some((id) => timeline.value.isServer(id)));

/** The measured size of the lanes, in pixels. */
export const lanesSize = signal({ width: 1120, height: 0 });
/**
 * The default zoom for each size of the timeline. The full size needs room for the labels of an election; the
 * compact one does not label single steps.
 */
const pixelsPerStep = { full: 14, low: 8 };
/** The number of steps that have enough space for their labels. */
const readableSteps = computed(() =>
  Math.max(20, lanesSize.value.width / pixelsPerStep[view.value === 'now' ? 'low' : 'full']),
);
/** The number of steps that the user has chosen; null: as many as are readable. */
const chosenSteps = signal<number | null>(null);
const begin = signal(0);

/** Space before the first moment, as a fraction of the range. */
const MARGIN = 0.03;
/** Space after the last moment, for the text of an entry. */
const END_MARGIN = 0.07;
/** Replaces `END_MARGIN` when zoomed out, where entries have no label. */
const FAR_END_MARGIN = 0.01;
/**
 * A range of this many times `readableSteps` counts as zoomed out: single entries and messages cannot be
 * distinguished.
 */
const FAR_FACTOR = 5;
const MAX_MOMENTS = 20_000;
/** The range scrolls when the selected moment comes within this fraction of its edge. */
const EDGE = 0.12;
const MIN_STEPS = 4;
const MIN_PAN = 0.01;

/** While a trace loads, the fraction of it that the timeline has. */
export const fractionRead = signal(1);

/** While a trace loads, space is reserved for the rest, so that what is shown does not move. */
export const wholeRun = computed<Range>(() => {
  const { end } = scale.value;
  if (fractionRead.value === 1) return { from: 0, to: Math.max(1, end) };
  return { from: 0, to: Math.max(1, end / fractionRead.value), readTo: end };
});

export const range = computed<Range>(() => {
  const { to: end, readTo } = isWholeRunShown.value ? wholeRun.value : { to: scale.value.end };
  const [margin, endMargin] =
    end > FAR_FACTOR * readableSteps.value && chosenSteps.value === Number.POSITIVE_INFINITY
      ? [0, FAR_END_MARGIN]
      : [MARGIN, END_MARGIN];
  const whole = Math.max(MIN_STEPS, end * (1 + margin + endMargin));
  const steps = Math.min(chosenSteps.value ?? readableSteps.value, whole);
  const from = Math.max(-margin * steps, Math.min(begin.value, end + endMargin * steps - steps));
  return { from, to: from + steps, ...(readTo === undefined ? {} : { readTo }) };
});

/** True if the timeline shows counts and roles instead of single entries and messages. */
export const isZoomedOut = computed(() => {
  const { from, to } = range.value;
  const moments = scale.value.momentAt(to) - scale.value.momentAt(from);
  return to - from > FAR_FACTOR * readableSteps.value || moments > MAX_MOMENTS;
});

export function showRange(from: number, to: number): void {
  // The whole run stays visible while it grows.
  const isWhole = to - from >= scale.value.end * (1 + MARGIN + END_MARGIN);
  chosenSteps.value = isWhole ? Number.POSITIVE_INFINITY : Math.max(MIN_STEPS, to - from);
  begin.value = from;
  const position = scale.value.positionOf(shownMoment.value);
  if (position < range.value.from || position > range.value.to) stopFollowing();
}

/** True if the range is set to cover the whole run as it grows. False if the run merely happens to fit. */
export const isWholeRunShown = computed(() => chosenSteps.value === Number.POSITIVE_INFINITY);

/** Toggles between the whole run and the range around the selected moment. */
export function toggleWholeRun(): void {
  if (isWholeRunShown.value) showAround(shownMoment.value);
  else showWholeRun();
}

function showAround(moment: number): void {
  chosenSteps.value = null;
  begin.value = scale.value.positionOf(moment) - readableSteps.value / 2;
}

/** Selects the moment and its server, and shows its surroundings with all labels. */
export function lookAt(moment: number): void {
  selectStep(moment);
  showAround(moment);
}

/** The whole run stays visible until the user zooms in. */
export const showWholeRun = () => showRange(0, Number.POSITIVE_INFINITY);

/** Resets the zoom to as many steps as have enough space for their labels. */
export function showReadableSteps(): void {
  chosenSteps.value = null;
}

export function panBy(steps: number): void {
  const { from, to } = range.value;
  begin.value = from + steps;
  // A run that is completely visible cannot move.
  if (Math.abs(range.value.from - from) > MIN_PAN * (to - from)) stopFollowing();
}

/** The user has scrolled away, so playback stops. Otherwise the next moment would move the range back. */
function stopFollowing(): void {
  if (view.value !== 'time') return;
  isPlaying.value = false;
  if (source.value?.kind === 'live') isFollowing.value = false;
}

/** A factor above 1 shows more of the run. The position `fixed` stays where it is. */
export function zoom(factor: number, fixed = scale.value.positionOf(shownMoment.value)): void {
  const { from, to } = range.value;
  showRange(fixed - (fixed - from) * factor, fixed + (to - fixed) * factor);
}

let revealed: unknown = null;

/** Scrolls to the selected moment when it changes. Until then, the user may scroll elsewhere. */
effect(() => {
  const position = scale.value.positionOf(shownMoment.value);
  const isEmpty = timeline.value.last < 0;
  const key = `${shownMoment.value} ${isIdleTimeFolded.value} ${readableSteps.value} ${isEmpty}`;
  if (key === revealed) return;
  revealed = key;
  const { from, to } = range.peek();
  const steps = to - from;
  const edge = EDGE * steps;
  if (position < from || position > to) begin.value = position - steps / 2;
  else if (position < from + edge) begin.value = position - edge;
  else if (position > to - edge) begin.value = position + edge - steps;
});
