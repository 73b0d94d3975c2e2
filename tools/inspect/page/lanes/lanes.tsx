/** Draws a run over time: one lane per server, with an SVG layer under the labels. */

import './lanes.css';
import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { axisLabels, timeText } from '../time/time-text.ts';
import { type Drawing, laneOf } from './frame.ts';
import { Marks } from './marks.tsx';
import { pixels } from './pixels.ts';
import { Rows } from './rows.tsx';

interface Props extends MomentProps {
  readonly label: string;
  /** The server that took the step at the selected moment, or null. */
  readonly server: string | null;
  /** Attributes for the element that spans the time axis. */
  readonly area?: JSX.IntrinsicElements['section'];
  /** SVG paths, drawn under the labels. */
  readonly paths?: ComponentChildren;
  /** Drawn on top of the lanes. */
  readonly children?: ComponentChildren;
}

export function Lanes({ drawing, label, moment, server, area, paths, children }: Props) {
  const { frame, layout } = drawing;
  // Selecting a moment must not draw everything again.
  const marks = useMemo(() => <Marks drawing={drawing} />, [drawing]);
  const rows = useMemo(() => <Rows drawing={drawing} />, [drawing]);
  const [left, top] = [frame.of(moment), laneOf(layout, server ?? '')];
  return (
    <section
      class={layout.log === 0 ? 'lanes low' : 'lanes'}
      style={pixels({ minHeight: layout.height, '--log': layout.log })}
      aria-label={label}
      {...area}
    >
      <svg aria-hidden="true">
        {marks}
        {paths}
      </svg>
      <Axis drawing={drawing} moment={moment} />
      {rows}
      <Violations {...drawing} />
      {frame.isVisible(moment) && <i class="selected-line" style={pixels({ left })} />}
      {frame.isVisible(moment) && top !== null && <i class="selected-step" style={pixels({ left, top })} />}
      {children}
    </section>
  );
}

interface MomentProps {
  readonly drawing: Drawing;
  /** The selected moment. */
  readonly moment: number;
}

const HALF_LABEL_PIXELS = 30;

/** The label of the selected time hides the axis labels next to it. */
function Axis({ drawing: { frame, layout, history }, moment }: MomentProps) {
  const isCompact = layout.log === 0;
  const isShown = !isCompact && frame.isVisible(moment);
  const selected = Math.max(HALF_LABEL_PIXELS, Math.min(frame.of(moment), frame.width - HALF_LABEL_PIXELS));
  const labels = axisLabels(frame, isCompact ? 100 : 70).filter(
    ({ along }) => !isShown || Math.abs(along - selected) > 2 * HALF_LABEL_PIXELS,
  );
  const time = timeText(frame.scale, history.timeAt(moment) - frame.scale.timeAt(0));
  return [...labels, ...(isShown ? [{ along: selected, text: time }] : [])].map(({ along, text }) => (
    <time class={along === selected && isShown ? 'selected-time' : ''} style={pixels({ left: along })}>
      {text}
    </time>
  ));
}

const MAX_VIOLATIONS = 200;

/** Marks the moments at which an invariant was violated. */
function Violations({ frame, timeline, history }: Drawing) {
  const visible = timeline.violations.filter((moment) => frame.isVisible(moment));
  return visible.slice(0, MAX_VIOLATIONS).map((moment) => (
    <span
      key={moment}
      class="violation"
      title={history.eventAt(moment)?.text}
      style={pixels({ left: frame.of(moment) })}
    >
      ✗
    </span>
  ));
}
