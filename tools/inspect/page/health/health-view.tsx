/**
 * The view for operators of a live cluster. From top to bottom: the overall status, client and member
 * metrics, resource usage, and recent events.
 */

import '../lanes/lanes.css';
import './health.css';
import { ClientRows } from './client-rows.tsx';
import { HealthFoot } from './health-foot.tsx';
import { period, samples, verdict } from './health-state.ts';
import { MemberRows } from './member-rows.tsx';
import { TimeAxis } from './time-axis.tsx';
import { VerdictSection } from './verdict-section.tsx';

export function HealthView() {
  const { severity, sinceMs } = verdict.value;
  const last = samples.value.at(-1);
  const { fromMs, lengthMs } = period.value;
  const since = sinceMs === null ? 1 : Math.max(0, (sinceMs - fromMs) / lengthMs);
  const states = `${sinceMs === null ? '' : ' has-problem'}${severity === 'unknown' ? ' is-late' : ''}`;
  return (
    <main class="health">
      <VerdictSection verdict={verdict.value} samples={samples.value} />
      {last === undefined ? null : (
        <>
          <section
            class={`health-rows${states}`}
            style={{ '--problem': `${100 * since}%` }}
            aria-label="Recent metrics"
          >
            <TimeAxis sinceMs={sinceMs} lastMs={last.timeMs} />
            <ClientRows last={last} />
            <MemberRows last={last} />
          </section>
          <HealthFoot last={last} />
        </>
      )}
    </main>
  );
}
