/**
 * Events generated from their types, to cover whatever the hand-written event lists in this folder miss. A
 * new message type is therefore tested without a list of its own.
 */

import { chartEvents } from '../../../generated/event-fields.ts';
import type { BootImage } from '../../../spec/boot.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import type { ServerState } from '../../../spec/state.ts';
import { sampleEvents } from '../../lib/chart/sample-events.ts';
import type { Graph } from '../state-graph.ts';
import { serversOf } from './event-draft.ts';

type EventType = ServerEvent['type'];

const allTypes = chartEvents.server as readonly EventType[];

/** The event types that the hand-written lists cover. */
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
  'MachineLagChanged',
  'SaveStageChanged',
  'CampaignBarred',
  'CampaignAllowed',
  'RestoreProgressed',
  'DiskFilled',
  'DiskFreed',
  'CompactionRequested',
  'ElectionRequested',
  'HeartbeatRequested',
  'PeerUnreachable',
  'PeerGone',
  'FollowerTimeout',
]);

export type ServerGraph = Graph<ServerState, BootImage>;

/** Event types that were added to the spec, and have no hand-written list. */
export const newTypes = allTypes.filter((type) => !listedTypes.has(type));

/**
 * The event types to sample in order to reach uncovered transitions, whose triggers are `events`. Timeouts
 * and eventless transitions match no event type, so if nothing matches and no type is new, all types are
 * returned.
 */
export function typesFor(events: readonly string[]): readonly EventType[] {
  const types = allTypes.filter((type) => events.includes(type) || newTypes.includes(type));
  return types.length === 0 ? allTypes : types;
}

/**
 * Returns a copy of the graph that also offers generated events of these types in every non-transient state.
 */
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
