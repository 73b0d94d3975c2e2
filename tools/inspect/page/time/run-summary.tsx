/** The summary of a long run when zoomed out: its leader changes. */

import './run-summary.css';
import type { LeaderChange, RunEvent } from '../../run/what-happened.ts';
import { Button } from '../button.tsx';
import { run } from '../run-state.ts';
import { timeline } from '../view-state.ts';
import { timeTextOf } from './moment-output.tsx';
import { hasClients, isWholeRunShown, isZoomedOut, lookAt, range, scale } from './range.ts';
import { durationText, lengthText } from './time-text.ts';

/** The summary replaces the explanation, because single steps are not visible at this zoom level. */
export function RunSummary() {
  // Another program has no leader.
  if (!isZoomedOut.value || !hasClients.value) return null;
  const [first, last] = isWholeRunShown.value
    ? [timeline.value.first, timeline.value.last]
    : [scale.value.firstFrom(range.value.from), scale.value.momentAt(range.value.to)];
  const changes = run.value.leaderChanges.filter(
    ({ cause, result }) => cause.moment <= last && (result === null || result.moment >= first),
  );
  const length = lengthText(run.value.timeAt(last) - run.value.timeAt(first));
  return (
    <section class="run-summary" aria-label="Changes of leadership">
      <header>
        <h2>{`${changes.length || 'No'} ${changes.length > 1 ? 'changes' : 'change'} of leader`}</h2>
        <p class="quiet">{isWholeRunShown.value ? 'in the whole run' : 'in the visible range'}</p>
        <p class="quiet">{`${length}, ${(last - first + 1).toLocaleString('en')} steps`}</p>
      </header>
      <div class="leader-table">
        {changes.length === 0 ? <p>{steadyText(last)}</p> : <LeaderTable changes={changes} />}
      </div>
    </section>
  );
}

function steadyText(last: number): string {
  const leadership = leaderBefore(last + 1);
  if (leadership === null) return 'No server leads.';
  return `${leadership.leader} leads term ${leadership.term} throughout.`;
}

const leaderBefore = (moment: number) =>
  run.value.leaderships.findLast(({ since }) => since < moment) ?? null;

const LeaderTable = ({ changes }: { readonly changes: readonly LeaderChange[] }) => (
  <table>
    <thead>
      <tr>
        {['at', 'old leader', 'what happened', 'new leader', 'without a leader'].map((name) => (
          <th key={name}>{name}</th>
        ))}
      </tr>
    </thead>
    <tbody>
      {changes.map(({ cause, result, withoutLeaderMs }) => (
        <tr key={cause.moment}>
          <td>{timeTextOf(cause.moment, 100)}</td>
          <td>{leaderBefore(result?.moment ?? Number.POSITIVE_INFINITY)?.leader}</td>
          <td>{linkTo(cause)}</td>
          <td>{result === null ? 'none yet' : linkTo(result)}</td>
          <td>{durationText(withoutLeaderMs, 10)}</td>
        </tr>
      ))}
    </tbody>
  </table>
);

const linkTo = ({ moment, text }: RunEvent) => (
  <Button class="text-button" title="Show this moment" onClick={() => lookAt(moment)}>
    {text}
  </Button>
);
