/** The request whose path through the cluster is highlighted, in both sizes of the timeline. */

import { computed, signal } from '@preact/signals';
import type { ClientRequest, LoggedEntry } from '../../run/what-happened.ts';
import { firstFrom } from '../../timeline/sorted.ts';
import { run } from '../run-state.ts';
import { source, timeline } from '../view-state.ts';

const chosen = signal<ClientRequest | null>(null);

/** Null if none is chosen, or if the chosen one belongs to another run or was dropped. */
export const followed = computed(() =>
  chosen.value !== null && run.value.requests.includes(chosen.value) ? chosen.value : null,
);

/** Starts or stops following the last attempt of the request. */
export function toggleFollowed(request: ClientRequest): void {
  const next = nextAttempt(request);
  if (next === null) chosen.value = chosen.value === request ? null : request;
  else toggleFollowed(next);
}

/** The request that a moment belongs to: its arrival, its entry on one server, or its response. */
export function requestAt(moment: number): ClientRequest | null {
  const { requests } = run.value;
  const own = requests.find(({ arrivedIn, respondedIn }) => arrivedIn === moment || respondedIn === moment);
  if (own !== undefined) return own;
  const server = timeline.value.moment(moment)?.actor ?? '';
  const entry = run.value
    .logAt(server, moment, READ_ENTRIES)
    .findLast(({ appendedIn, committedIn }) => appendedIn === moment || committedIn === moment);
  return entry === undefined ? null : requestOf(entry);
}

/** A step rarely changes more entries than this. */
const READ_ENTRIES = 20;

/** Null: no client has sent this entry. */
export function requestOf({ index, term }: Pick<LoggedEntry, 'index' | 'term'>): ClientRequest | null {
  return run.value.requests.find((one) => one.index === index && one.term === term) ?? null;
}

/** How many later requests are searched for a retry. */
const NEXT_REQUESTS = 50;

/** The retry of a rejected request, or null. */
export function nextAttempt({ text, outcome, respondedIn }: ClientRequest): ClientRequest | null {
  // The client of a simulation does not retry.
  if (outcome !== 'refused' || respondedIn === null || source.value?.playground != null) return null;
  const { requests } = run.value;
  const start = firstFrom(requests, respondedIn, ({ arrivedIn }) => arrivedIn);
  return requests.slice(start, start + NEXT_REQUESTS).find((other) => other.text === text) ?? null;
}
