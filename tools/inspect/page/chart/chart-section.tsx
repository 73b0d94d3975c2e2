/** The chart of the selected actor: four roles for a Raft server, nested boxes for any other XState actor. */

import { useState } from 'preact/hooks';
import { Button } from '../button.tsx';
import { lazyComponent } from '../lazy-component.tsx';
import { isProgram, shownMoment, timeline, view } from '../view-state.ts';
import { explainedActor } from '../why/explained-moment.ts';
import { RoleChart } from './role-chart.tsx';

const AllTransitions = lazyComponent(async () => (await import('./all-transitions.tsx')).AllTransitions);
const ShownChart = lazyComponent(async () => (await import('../program/program-view.tsx')).ShownChart);

export function ChartSection() {
  const [isWhole, setWhole] = useState(false);
  const id = explainedActor.value;
  // The Now view already shows a non-Raft actor's chart in place of the cluster, so do not repeat it here.
  if (id === null || (isProgram(id) && view.value === 'now')) return null;
  const isKnown = timeline.value.snapshotAt(id, shownMoment.value)?.view != null;
  return (
    <section class="chart-section" aria-label={`Chart of ${id}`}>
      <header class="heading">
        <h2>Chart of {id}</h2>
        {isKnown && (
          <Button class="text-button" onClick={() => setWhole(true)}>
            all transitions
          </Button>
        )}
      </header>
      {isProgram(id) ? <ShownChart id={id} /> : <RoleChart server={id} />}
      {isWhole && <AllTransitions server={id} onClose={() => setWhole(false)} />}
    </section>
  );
}
