/** The state of each server at the selected moment, beside its lane. */

import { entryText } from '../../run/entry-text.ts';
import { lastEntries } from '../../timeline/traced-log.ts';
import { Button, setting } from '../button.tsx';
import { laneOf } from '../lanes/frame.ts';
import { pixels } from '../lanes/pixels.ts';
import { entryMark } from '../lanes/rows.tsx';
import { shownDrawing } from '../lanes/shown-drawing.ts';
import { type ServerNow, serverNow } from '../now/cluster-now.ts';
import { run } from '../run-state.ts';
import { chosenActor, shownMoment } from '../view-state.ts';

export const StateEdge = () => (
  <div class="state-edge">{shownDrawing.value.layout.servers.map(serverNow).map(stateOf)}</div>
);

function stateOf(server: ServerNow) {
  // Without a view, the actor is not a Raft server, or has not started.
  const { id, view, term, role, isPaused } = server;
  const isChosen = chosenActor.value === id;
  const top = laneOf(shownDrawing.value.layout, id) ?? 0;
  return (
    <section key={id} class="server-state" style={pixels({ top })} aria-label={`State of ${id}`}>
      <header>
        <Button class="bare" aria-pressed={isChosen} onClick={setting(chosenActor, isChosen ? null : id)}>
          {id}
        </Button>
        {view !== null && <span>{isPaused ? 'paused' : role}</span>}
        {view !== null && <small>{`term ${term}`}</small>}
      </header>
      {view !== null && logEndOf(server)}
      {view !== null && (
        <p>
          <small>applied</small>
          <span>{view.lastApplied === 0 ? 'nothing' : `up to ${view.lastApplied.toLocaleString('en')}`}</span>
          <small>{`vote: ${view.votedFor ?? 'none'}`}</small>
        </p>
      )}
    </section>
  );
}

/** At most this many entries fit. */
const SHOWN_ENTRIES = 8;

/** Newest first: the style sheet reverses the row, and hides the oldest entries if they do not fit. */
function logEndOf({ last, lastIndex }: ServerNow) {
  const marks = lastEntries(last, SHOWN_ENTRIES).map((entry) => {
    const isCommitted = (run.value.commitOf(entry) ?? Number.POSITIVE_INFINITY) <= shownMoment.value;
    return entryMark({ ...entry, text: entryText(entry) }, isCommitted);
  });
  return (
    <p>
      <small>{lastIndex === 0 ? 'log empty' : `log ${lastIndex.toLocaleString('en')}`}</small>
      <span class="log-end">{marks.reverse()}</span>
    </p>
  );
}
