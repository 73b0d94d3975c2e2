/**
 * The overview of the whole run, in its leaders' colours, with a window over the range that the lanes show.
 */

import { useRef } from 'preact/hooks';
import { termStyle } from '../palette.ts';
import { run } from '../run-state.ts';
import { laneIds, panBy, range, scale, showRange, wholeRun } from '../time/range.ts';
import { useSize } from '../use-size.ts';
import { goTo, shownMoment } from '../view-state.ts';
import { Frame } from './frame.ts';
import { pixels } from './pixels.ts';

export function WholeRun() {
  const element = useRef<HTMLDivElement>(null);
  const { width } = useSize(element).value;
  const frame = new Frame(scale.value, wholeRun.value, Math.max(1, width));
  const { from, to } = range.value;
  const [left, right] = [Math.max(0, frame.ofPosition(from)), Math.max(0, width - frame.ofPosition(to))];
  const showAround = ({ offsetX, target }: MouseEvent) => {
    if (target !== element.current) return;
    const position = frame.positionAt(offsetX);
    showRange(position - (to - from) / 2, position + (to - from) / 2);
    goTo(scale.value.closestTo(position));
  };
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents lint/a11y/noStaticElementInteractions: The ends of the window have keys.
    <div class="whole-run" ref={element} onClick={showAround}>
      <Leaderships frame={frame} />
      <i class="selected-line" style={pixels({ left: frame.of(shownMoment.value) })} />
      <div class="window" style={pixels({ left, right })} {...dragging(frame, panBy)}>
        {handleOf(frame, 'from')}
        {handleOf(frame, 'to')}
      </div>
    </div>
  );
}

/** An arrow key moves an edge of the window by this fraction of its width. */
const KEY_PART = 0.1;

function handleOf(frame: Frame, end: 'from' | 'to') {
  const move = (steps: number) => {
    const { from, to } = range.value;
    if (end === 'from') showRange(from + steps, to);
    else showRange(from, to + steps);
  };
  return (
    <div
      class={`handle ${end}`}
      role="slider"
      tabIndex={0}
      aria-label={end === 'from' ? 'Start of the visible range' : 'End of the visible range'}
      aria-valuemin={0}
      aria-valuemax={Math.round(wholeRun.value.to)}
      aria-valuenow={Math.round(range.value[end])}
      onKeyDown={(event) => {
        const direction = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 }[event.key];
        if (direction === undefined) return;
        event.preventDefault();
        event.stopPropagation();
        move(direction * KEY_PART * (range.value.to - range.value.from));
      }}
      {...dragging(frame, move)}
    />
  );
}

let lastX = 0;

/** The handlers for an element that can be dragged along the time axis. */
const dragging = (frame: Frame, move: (steps: number) => void) => ({
  onPointerDown({ target, pointerId, clientX }: PointerEvent): void {
    (target as Element).setPointerCapture(pointerId);
    lastX = clientX;
  },
  onPointerMove({ currentTarget, pointerId, clientX }: PointerEvent): void {
    if (!(currentTarget as Element).hasPointerCapture(pointerId)) return;
    move((clientX - lastX) / frame.pixelsPerStep);
    lastX = clientX;
  },
});

/** One bar per leadership. In the gaps, there was no leader. */
export function Leaderships({ frame }: { readonly frame: Frame }) {
  return run.value.leaderships.map(({ leader, term, since, until }) => {
    const left = frame.limited(since);
    const width = frame.limited(until) - left;
    const lane = (laneIds.value.indexOf(leader) + 0.5) / laneIds.value.length;
    const style = { ...pixels({ left, width }), ...termStyle(term), '--lane': lane };
    return width <= 0 ? null : (
      <div key={`${term} ${since}`} class="leadership" style={style}>
        <span>{`term ${term}: ${leader} leads`}</span>
      </div>
    );
  });
}
