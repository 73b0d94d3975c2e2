/** Formats times, and computes the labels of the time axis. */

import type { TimeScale } from '../../timeline/time-scale.ts';
import type { Frame } from '../lanes/frame.ts';

const MINUTE_MS = 60_000;
/** The times of longer runs are in minutes. */
const LONG_MS = 3 * MINUTE_MS;

/** '1.762 s'. `precisionMs` is the smallest difference that must be visible. */
export const durationText = (ms: number, precisionMs = 1): string =>
  `${(ms / 1000).toFixed(digitsFor(precisionMs))} s`;

const digitsFor = (precisionMs: number) =>
  Math.max(0, Math.min(3, Math.ceil(-Math.log10(precisionMs / 1000) - 1e-9)));

/** A time since the beginning of the run: '1.762 s', and in a long run '41:07.250'. */
export function timeText(scale: TimeScale, ms: number, precisionMs = 1): string {
  return scale.timeAt(scale.end) - scale.timeAt(0) < LONG_MS
    ? durationText(ms, precisionMs)
    : clockText(ms, precisionMs);
}

/** '41:07.250', '3:20:05' */
function clockText(ms: number, precisionMs: number): string {
  const digits = digitsFor(precisionMs);
  const unit = 10 ** digits;
  const rounded = Math.round((ms / 1000) * unit) / unit;
  const seconds = (rounded % 60).toFixed(digits).padStart(digits === 0 ? 2 : digits + 3, '0');
  const minutes = Math.floor(rounded / 60);
  if (minutes < 60) return `${minutes}:${seconds}`;
  return `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, '0')}:${seconds}`;
}

const HALF_LABEL_PIXELS = 22;
/** A label can displace the next one, so a few labels before the visible range are laid out too. */
const HIDDEN_LABELS = 4;
const ROUND_MS = [
  1,
  2,
  5,
  10,
  20,
  50,
  100,
  200,
  500,
  1000,
  2000,
  5000,
  10_000,
  ...[0.5, 1, 2, 5, 10, 30, 60, 120, 360, 1440].map((minutes) => minutes * MINUTE_MS),
];

/**
 * Round times, at most one per interval of `distance` pixels. On a folded scale, the intervals differ in
 * duration. They are anchored to the scale, not the visible range, so that the labels move with the lanes.
 */
export function axisLabels(frame: Frame, distance: number) {
  const { scale, width, range } = frame;
  const startMs = scale.timeAt(0);
  const steps = distance / frame.pixelsPerStep;
  const labels: { readonly along: number; readonly text: string }[] = [];
  for (
    let interval = Math.floor(range.from / steps) - HIDDEN_LABELS;
    interval * steps < range.to;
    interval += 1
  ) {
    const [fromMs = 0, toMs = 0] = [interval, interval + 1].map(
      (edge) => scale.timeAt(edge * steps) - startMs,
    );
    const roundMs = ROUND_MS.find((ms) => ms >= toMs - fromMs) ?? toMs - fromMs;
    const timeMs = Math.ceil(fromMs / roundMs) * roundMs;
    const along = frame.ofPosition(scale.positionOfTime(startMs + timeMs));
    const isFree = along - (labels.at(-1)?.along ?? Number.NEGATIVE_INFINITY) > 0.7 * distance;
    const precisionMs = [1000, 100, 10].find((ms) => timeMs % ms === 0);
    if (timeMs < toMs && isFree) labels.push({ along, text: timeText(scale, timeMs, precisionMs) });
  }
  return labels.filter(({ along }) => along >= HALF_LABEL_PIXELS && along <= width - HALF_LABEL_PIXELS);
}

/** '41 minutes', '2 h 5 min' */
export function lengthText(ms: number): string {
  const minutes = Math.round(ms / MINUTE_MS);
  if (ms < LONG_MS) return `${Math.round(ms / 1000)} seconds`;
  return minutes < 120 ? `${minutes} minutes` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
