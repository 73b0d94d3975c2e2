/**
 * The servers: a filled circle is a leader, a ring a follower, a dashed ring a candidate, a dotted one down.
 */

import './servers.css';
import { Button } from '../button.tsx';
import { marked, toggleMark } from '../controls/marked.ts';
import { termStyle } from '../palette.ts';
import { actorInView, chosenActor, explainedServer, source, timeline } from '../view-state.ts';
import { cluster, roleWords, type ServerNow, voteWords } from './cluster-now.ts';
import { moveWithin } from './roving.ts';
import { positionOf, stage, styleAt } from './stage.ts';

export function Servers() {
  return cluster.value.servers.filter(({ isKnown }) => isKnown).map(buttonOf);
}

function buttonOf(server: ServerNow) {
  const { id, role, isPaused, term, view } = server;
  const isChosen = id === actorInView.value;
  const timer = role === 'down' ? null : electionTimerFraction(id);
  const words = `${id}, ${roleWords(server)}`;
  return (
    <Button
      key={id}
      class={marked.value.includes(id) ? 'server marked' : 'server'}
      data-server={id}
      data-role={role}
      data-paused={isPaused}
      data-about={timer === null ? role : `${role} timer`}
      data-roving="servers"
      tabIndex={isChosen ? 0 : -1}
      style={{
        ...styleAt(positionOf(id)),
        ...termStyle(term),
        '--timer': timer ?? 0,
        '--letters': id.length,
      }}
      aria-label={view === null ? words : `${words}, term ${term}, ${voteWords(server)}`}
      aria-pressed={isChosen}
      onClick={({ shiftKey }) => (shiftKey ? toggleMark(id) : choose(id))}
      onKeyDown={(event) => {
        const next = moveWithin('servers', event)?.dataset.server;
        if (next !== undefined) choose(next);
      }}
    >
      <b>{shortName(id)}</b>
    </Button>
  );
}

function choose(id: string): void {
  chosenActor.value = id;
  explainedServer.value = id;
}

/** Abbreviates a long name. The full name is shown beside the log. */
function shortName(id: string): string {
  const max = Math.floor(stage.value.radius / 4);
  // Names often differ only at their ends.
  const end = Math.floor((max - 1) / 2);
  return id.length > max ? `${id.slice(0, max - 1 - end)}…${id.slice(-end)}` : id;
}

/** The assumed election timeout until a longer one is observed, because traces do not record its duration. */
const USUAL_MS = 300;

/** From 1 (just started) to 0 (expires now). Null if the timer is not running. */
function electionTimerFraction(id: string): number | null {
  const { moment } = cluster.value;
  const sinceMs = timeline.value.timersAt(id, moment).get('electionTimeout');
  if (sinceMs === undefined) return null;
  const wholeMs = Math.max(timeline.value.longestRunMs('electionTimeout'), USUAL_MS);
  const passedMs = (timeline.value.moment(moment)?.timeMs ?? sinceMs) - sinceMs;
  // A simulation knows when its present timers expire.
  const simulated = moment < timeline.value.last ? [] : source.value?.playground?.servers;
  const exact = simulated
    ?.find((one) => one.id === id)
    ?.timers.find(({ timer }) => timer === 'electionTimeout');
  return Math.max(0, Math.min(1, (exact?.remainingMs ?? wholeMs - passedMs) / wholeMs));
}
