/** The client beside the cluster, with its last request and then the response. */

import './client.css';
import { computed } from '@preact/signals';
import type { ClientRequest } from '../../run/what-happened.ts';
import { run } from '../run-state.ts';
import { shownMoment, source } from '../view-state.ts';
import { cluster } from './cluster-now.ts';
import { pathOf, positionOf, stage, styleAt } from './stage.ts';

export function Client() {
  const { client, isSlim } = stage.value;
  const { server, text, isWaiting } = clientNow.value ?? {};
  if (cluster.value.servers.every(({ view }) => view === null)) return null;
  const asked = server === undefined ? client : positionOf(server);
  // The link goes around the servers on the left side.
  const corner = { x: isSlim && server !== undefined ? client.x - 16 : client.x, y: asked.y };
  return (
    <>
      <svg class="lines" aria-hidden="true">
        <path d={pathOf([client, corner, asked])} stroke={isWaiting ? 'var(--edge)' : undefined} />
      </svg>
      <div class="client" style={styleAt(client)}>
        client
        {/* The text goes above the box if the link to a lower server would cross it below. */}
        <small style={{ [asked.y > client.y + 1 ? 'bottom' : 'top']: '100%' }}>{text}</small>
      </div>
    </>
  );
}

/** How long a response stays visible, in the run's time. */
const shownMs = { simulated: 400, real: 5000 };

/** The last request of any client: its server and description. Null if its response is old. */
const clientNow = computed(() => {
  const moment = shownMoment.value;
  const own = run.value.ownRequestAt(moment);
  const traced = run.value.requests.findLast(({ kind, arrivedIn }) => kind !== 'read' && arrivedIn <= moment);
  const isTracedNewer =
    traced !== undefined && (own === null || traced.arrivedIn > (own.respondedIn ?? moment));
  const request = isTracedNewer ? { ...traced, text: tracedText(traced, moment) } : own;
  if (request === null) return null;
  const { server, text, respondedIn } = request;
  if (respondedIn === null || respondedIn > moment) return { server, text, isWaiting: true };
  const ageMs = run.value.timeAt(moment) - run.value.timeAt(respondedIn);
  if (ageMs > (source.value?.playground == null ? shownMs.real : shownMs.simulated)) return null;
  return { server, text, isWaiting: false };
});

/** A trace shows whether a command was committed, but not the result that its client received. */
const outcomes = { done: 'committed', refused: 'not accepted', unknown: 'outcome unknown' } as const;

function tracedText({ server, kind, text, outcome, respondedIn }: ClientRequest, moment: number): string {
  if (outcome === null || (respondedIn ?? moment) > moment) return `${text} on ${server}: waiting`;
  return `${text} on ${server}: ${kind === 'other' && outcome === 'done' ? 'done' : outcomes[outcome]}`;
}
