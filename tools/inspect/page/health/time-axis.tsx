/** The time axis that all rows share. It ends now. */

import { fractionOf, PERIODS_MS, STALE_MS } from '../../health/health-timelines.ts';
import { clockTime, duration } from '../../health/time-words.ts';
import { Button } from '../button.tsx';
import { lookAt, scale } from '../time/range.ts';
import { view } from '../view-state.ts';
import { chosenMs, nowMs, period, samples } from './health-state.ts';

interface TimeAxisProps {
  /** When the problem began; null without one. */
  readonly sinceMs: number | null;
  readonly lastMs: number;
}

const MARKS = 3;

export function TimeAxis({ sinceMs, lastMs }: TimeAxisProps) {
  const { fromMs, lengthMs } = period.value;
  const stepMs = lengthMs / MARKS;
  const times = Array.from({ length: MARKS - 1 }, (_, at) => fromMs + (at + 1) * stepMs);
  const isFree = (timeMs: number) => sinceMs === null || Math.abs(timeMs - sinceMs) > stepMs / 3;
  const left = (timeMs: number) => ({
    left: `${100 * Math.min(0.94, Math.max(0.06, fractionOf(period.value, timeMs)))}%`,
  });
  return (
    <div class="health-row times">
      <div class="name">
        <select
          aria-label="Shown period"
          value={lengthMs}
          onChange={({ currentTarget }) => {
            chosenMs.value = Number(currentTarget.value);
          }}
        >
          {PERIODS_MS.map((each) => (
            <option key={each} value={each}>
              {each / 60_000} min
            </option>
          ))}
        </select>
      </div>
      <div class="track">
        {times.filter(isFree).map((timeMs) => (
          <time key={timeMs} class="quiet" style={left(timeMs)}>
            {clockTime(timeMs)}
          </time>
        ))}
        {sinceMs === null ? null : (
          <time class="quiet is-off" style={left(sinceMs)}>
            {clockTime(sinceMs)}
          </time>
        )}
      </div>
      <div class="now">
        <strong>Now, {clockTime(nowMs.value)}</strong>
        <span class={nowMs.value - lastMs > STALE_MS ? 'quiet is-off' : 'quiet'}>
          data is {duration(Math.max(0, nowMs.value - lastMs))} old
        </span>
      </div>
    </div>
  );
}

export function TimeLink({ timeMs }: { readonly timeMs: number }) {
  // Hosts with many groups send no trace, so there is no Time view to link to.
  if (samples.value[0]?.groups !== undefined) return <span class="quiet">{clockTime(timeMs)}</span>;
  return (
    <Button class="text-button quiet" title="Show it in the Time view" onClick={() => showInTime(timeMs)}>
      {clockTime(timeMs)}
    </Button>
  );
}

function showInTime(timeMs: number): void {
  const { value } = scale;
  lookAt(value.momentAt(value.positionOfTime(timeMs)));
  view.value = 'time';
}
