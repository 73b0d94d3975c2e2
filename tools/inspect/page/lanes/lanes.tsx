/** A run over time: a lane for each server, with marks below the texts. */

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
  /** The server that took the step of the moment; null: none. */
  readonly server: string | null;
  /** For the element on which time runs from its left edge to its right one. */
  readonly area?: JSX.IntrinsicElements['section'];
  /** Lines below the texts. */
  readonly paths?: ComponentChildren;
  /** What lies above the lanes. */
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
  /** The selected one. */
  readonly moment: number;
}

const HALF_LABEL_PIXELS = 30;

/** The selected time takes the place of the round times beside it. */
function Axis({ drawing: { frame, layout, history }, moment }: MomentProps) {
  const isLow = layout.log === 0;
  const isShown = !isLow && frame.isVisible(moment);
  const selected = Math.max(HALF_LABEL_PIXELS, Math.min(frame.of(moment), frame.width - HALF_LABEL_PIXELS));
  const labels = axisLabels(frame, isLow ? 100 : 70).filter(
    ({ along }) => !isShown || Math.abs(along - selected) > 2 * HALF_LABEL_PIXELS,
  );
  const time = timeText(frame.scale, history.timeAt(moment) - frame.scale.timeAt(0));
  return [...labels, ...(isShown ? [{ along: selected, text: time }] : [])].map(({ along, text }) => (
    <time class={along === selected && isShown ? 'selected-time' : ''} style={pixels({ left: along })}>
      {text}
    </time>
  ));
}

const MOST_VIOLATIONS = 200;

/** Marks the moments in which an invariant was broken. */
function Violations({ frame, timeline, history }: Drawing) {
  const visible = timeline.violations.filter((moment) => frame.isVisible(moment));
  return visible.slice(0, MOST_VIOLATIONS).map((moment) => (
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
