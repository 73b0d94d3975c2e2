/**
 * Events generated from their types, to cover whatever the lists in this folder miss. A new message type
 * therefore needs no list.
 */

import { chartEvents } from '../../../generated/event-fields.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import type { ServerState } from '../../../spec/state.ts';
import { sampleEvents } from '../../chart/sample-events.ts';
import { serversOf } from './event-draft.ts';
import type { ServerGraph } from './graphs.ts';

type EventType = ServerEvent['type'];

const allTypes = chartEvents.server as readonly EventType[];

/** The event types that the lists cover. */
const listedTypes: ReadonlySet<EventType> = new Set<EventType>([
  'PreVoteRequest',
  'PreVoteResponse',
  'RequestVoteRequest',
  'RequestVoteResponse',
  'AppendEntriesRequest',
  'AppendEntriesResponse',
  'TimeoutNowRequest',
  'InstallSnapshotRequest',
  'InstallSnapshotResponse',
  'SnapshotSaved',
  'SnapshotFailed',
  'ClientProposal',
  'ClientRead',
  'ReconfigurationRequested',
  'TransferRequested',
  'EntriesSaved',
  'EntriesApplied',
  'DiskFilled',
  'DiskFreed',
  'CompactionRequested',
  'ElectionRequested',
  'HeartbeatRequested',
  'PeerUnreachable',
  'FollowerTimeout',
]);

/** Types that an edit of the specification has added. */
export const newTypes = allTypes.filter((type) => !listedTypes.has(type));

/**
 * The event types that may trigger transitions on these events. Timeouts and eventless transitions have no
 * type, so if no other type matches and none is new, all types are tried.
 */
export function typesFor(events: readonly string[]): readonly EventType[] {
  const types = allTypes.filter((type) => events.includes(type) || newTypes.includes(type));
  return types.length === 0 ? allTypes : types;
}

/** The same graph with samples of these types in every state. */
export function withSamples({ name, model, bounds }: ServerGraph, types: readonly EventType[]): ServerGraph {
  const eventsIn = (role: string, state: ServerState) => {
    const events = model.eventsIn(role, state);
    if (bounds.isPassing?.(state) === true) return events;
    const servers = serversOf(state);
    return [...events, ...types.flatMap((type) => sampleEvents(type, { state, servers }))];
  };
  const title = types.length === allTypes.length ? 'all events' : types.join(', ');
  return { name: `${name}, with samples of ${title}`, model: { ...model, eventsIn }, bounds };
}
