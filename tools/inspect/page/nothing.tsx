/** The page while there is no event: says what to do. */

import './nothing.css';
import { Button } from './button.tsx';
import { run } from './run-state.ts';
import { openRunningCluster } from './sources/simulation.ts';
import { loading, source, timeline } from './view-state.ts';

export function Nothing() {
  if (source.value?.kind === 'live') return <NoServer />;
  if (loading.value !== null)
    return (
      <main class="nothing">
        <h2>Loading the trace…</h2>
      </main>
    );
  return (
    <main class="nothing">
      <h2>This trace has no events</h2>
      <p>Open another one, or choose a tour or a simulation.</p>
    </main>
  );
}

function NoServer() {
  const { first, last } = timeline.value;
  const reasons = run.value.eventsBetween(first, last, 'step');
  return (
    <main class="nothing">
      <h2>No server is connected yet</h2>
      <p>
        Servers appear here when they start. <code>npm start</code> starts three of them, and others need the
        flag <code>--watchable</code>. Hosts with many groups have only the view Health.
      </p>
      {reasons.map(({ moment, text }) => (
        <p key={moment}>{text}.</p>
      ))}
      <Button onClick={() => void openRunningCluster()}>Show a simulation instead</Button>
    </main>
  );
}
