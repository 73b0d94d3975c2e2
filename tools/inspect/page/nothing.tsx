/** The empty state, which tells the user what to do. */

import { Button } from './button.tsx';
import { run } from './run-state.ts';
import { openRunningCluster } from './sources/open-simulation.ts';
import { loading, source, timeline } from './view-state.ts';

export function Nothing() {
  const emptiness = source.value === null ? 'Nothing is open yet' : 'This trace has no events';
  if (source.value?.kind !== 'live')
    return (
      <main class="nothing">
        <h2>{loading.value === null ? emptiness : 'Loading the trace…'}</h2>
        {loading.value === null && <p>Open a trace, or choose a tour or a simulation.</p>}
      </main>
    );
  const reasons = run.value.eventsBetween(timeline.value.first, timeline.value.last, 'step');
  return (
    <main class="nothing">
      <h2>No server is connected yet</h2>
      <p>
        Servers appear here when they start. <code>npm start</code> starts three of them, and others need the
        flag <code>--watchable</code>. Hosts with many groups have only the Health view.
      </p>
      {reasons.map(({ moment, text }) => (
        <p key={moment}>{text}.</p>
      ))}
      <Button onClick={openRunningCluster}>Show a simulation instead</Button>
    </main>
  );
}
