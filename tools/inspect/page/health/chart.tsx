/** The rows and charts of the Health view, which share one time axis. */

import type { ComponentChildren } from 'preact';
import { fractionOf, gapsIn } from '../../health/health-timelines.ts';
import type { HealthSample } from '../../health/sample.ts';
import { period, samples } from './health-state.ts';

interface RowProps {
  /** A CSS class that sets the height. */
  readonly kind: string;
  readonly name?: string;
  readonly about: ComponentChildren;
  /** What is drawn over the period. */
  readonly children: ComponentChildren;
  /** The latest value, and a note about it. */
  readonly now?: ComponentChildren;
  readonly note?: string;
  readonly 'data-member'?: string;
}

export function Row({ kind, name, about, children, now, note, ...marks }: RowProps) {
  return (
    <div class={`health-row ${kind}`} {...marks}>
      <div class="name">
        {name === undefined ? null : <strong>{name}</strong>}
        <span class="quiet">{about}</span>
      </div>
      <div class="track">
        {children}
        {gapsIn(samples.value, period.value).map(({ fromMs, toMs }) => (
          <span key={fromMs} class="gap" title="No data for this period" style={spanStyle(fromMs, toMs)} />
        ))}
      </div>
      <div class="now">
        {now ?? <span />}
        {note === undefined ? null : <span class="quiet">{note}</span>}
      </div>
    </div>
  );
}

/** The CSS position of a time span within the period. `minWidth` is a fraction of the period. */
export function spanStyle(fromMs: number, toMs: number, minWidth = 0) {
  const from = Math.max(0, fractionOf(period.value, fromMs));
  const width = Math.max(minWidth, fractionOf(period.value, toMs) - from);
  return { left: `${100 * from}%`, width: `${100 * width}%` };
}

/** The width of a curve's viewBox, which is stretched to fit. */
const WIDTH = 1000;
/** Values that are further apart are not joined by a line. */
const JOINED_MS = 11_000;
export const HEIGHT = 60;

/** From 0 to 1. Logarithmic, from a tenth of a millisecond to ten seconds. */
export const heightOfMs = (ms: number | null) =>
  ms === null ? null : (Math.log10(Math.max(0.1, ms)) + 1) / 5;

interface CurveProps {
  /** From 0 to 1; null without a value. */
  readonly heightOf: (sample: HealthSample) => number | null;
  /** From 0 to 1: drawn as a dashed line. */
  readonly limit?: number | null;
}

export function Curve({ heightOf, limit = null }: CurveProps) {
  const y = (height: number) => (HEIGHT - 2) * (1 - Math.min(1, Math.max(0, height))) + 1;
  let lastMs = Number.NEGATIVE_INFINITY;
  const points = samples.value.map((sample) => {
    const height = heightOf(sample);
    if (height === null) return '';
    const isJoined = sample.timeMs - lastMs <= JOINED_MS;
    lastMs = sample.timeMs;
    return `${isJoined ? 'L' : 'M'}${WIDTH * fractionOf(period.value, sample.timeMs)} ${y(height)}`;
  });
  return (
    <svg
      fill="none"
      stroke="var(--ink)"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {limit === null ? null : <path stroke-dasharray="3" d={`M0 ${y(limit)}H${WIDTH}`} />}
      <path stroke-width="1.6" d={points.join('')} />
    </svg>
  );
}
