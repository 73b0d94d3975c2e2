/** The client beside the cluster, with its last request and then the response. */

import './client.css';
import { computed } from '@preact/signals';
import { entryText } from '../../run/entry-text.ts';
import type { ClientRequest } from '../../run/what-happened.ts';
import { lastEntries } from '../../timeline/traced-log.ts';
import { run } from '../run-state.ts';
import { shownMoment, source, timeline } from '../view-state.ts';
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

/**
 * The client's last request: its server and description. Null if there is none, or if its response is old.
 */
export const clientNow = computed(() => {
  const moment = shownMoment.value;
  const request = run.value.requests.findLast(({ arrivedIn }) => arrivedIn <= moment);
  if (request === undefined) return null;
  const { server, respondedIn } = request;
  if (respondedIn === null || respondedIn > moment) {
    const isWaiting = timeline.value.isRunningAt(server, moment);
    return { server, text: `${requestText(request)}, ${isWaiting ? 'waits' : 'no response'}`, isWaiting };
  }
  const ageMs = run.value.timeAt(moment) - run.value.timeAt(respondedIn);
  if (ageMs > (source.value?.playground == null ? shownMs.real : shownMs.simulated)) return null;
  return { server, text: responseText(request), isWaiting: false };
});

const requestText = ({ kind, text }: ClientRequest) =>
  kind === 'read' ? 'wants to read' : `has ${kind === 'put' ? 'put' : 'asked to'} ${text}`;

const MAX_KEYS = 3;

function responseText({ server, kind, outcome, text, respondedIn }: ClientRequest): string {
  const name = kind === 'read' ? 'the read' : text;
  const [response] = timeline.value.moment(respondedIn ?? -1)?.facts?.responses ?? [];
  if (outcome === 'refused' && response?.reason === 'notLeader') return `${name} needs the leader`;
  if (outcome === 'refused') return `${name} is refused`;
  if (outcome === 'unknown') return `${name}: the outcome is unknown`;
  if (kind !== 'read') return `${name}: done`;
  const values = appliedValues(server, respondedIn ?? 0).slice(0, MAX_KEYS);
  return values.length === 0 ? 'has read: no values yet' : `has read ${values.reverse().join(' ')}`;
}

/** How many entries to search: enough to find the last value of as many keys as fit on screen. */
const READ_ENTRIES = 60;

/** The last values that the server had applied, the newest first: 'x=9', 'y=2'. */
export function appliedValues(server: string, moment: number): string[] {
  const applied = timeline.value.snapshotAt(server, moment)?.view?.lastApplied ?? 0;
  const values = new Map<string, string>();
  for (const entry of lastEntries(timeline.value.logAt(server, moment), READ_ENTRIES).toReversed()) {
    const text = entryText(entry);
    const [key = ''] = text.split('=');
    if (entry.index <= applied && entry.kind === 'command' && !values.has(key)) values.set(key, text);
  }
  return [...values.values()];
}
