/**
 * Generates events and messages from their types, so that the tools pick up additions to spec/events.ts and
 * spec/messages.ts without being edited.
 */

import { chartEvents, eventFields, messageTypes } from '../../../generated/event-fields.ts';
import { refusePeerMessage } from '../../../generated/messages/refuse-messages.ts';
import type { NodeId, PeerMessage, ServerEvent, ServerState } from '../../../generated/vocabulary.ts';
import { objectsWith } from './field-values.ts';

type AnyEvent = ServerEvent | PeerMessage;
type OfType<Type> = Extract<AnyEvent, { readonly type: Type }>;

export interface Receiver {
  /** The state of the server that handles the events. It is only read. */
  readonly state: Readonly<ServerState>;
  /** All servers of the cluster, the receiver included. */
  readonly servers: readonly NodeId[];
}

/**
 * Generates events of one type for the path tests and the fuzzer. The samples cover each server; older,
 * current and newer terms; indexes from 0 to one past the last entry; every literal; both booleans; and small
 * numbers. They are combined exhaustively, or pairwise if there are many, which usually gives 10 to 250
 * events. Some contradict the server's state. Messages are well formed and come from other servers.
 *
 * ```ts
 * sampleEvents('RequestVoteResponse', { state, servers }) // from n2 and n3, in three terms, granted or not
 * ```
 */
export function sampleEvents<Type extends AnyEvent['type']>(
  type: Type,
  { state, servers }: Receiver,
): readonly OfType<Type>[] {
  const fields = eventFields[type] ?? {};
  const eventOf = (values: object) => ({ type, ...values }) as unknown as OfType<Type>;
  if (!messageTypes.includes(type))
    return objectsWith(fields, { state, servers, from: null, mayContradict: true }).map(eventOf);
  const senders = servers.filter((id) => id !== state.id);
  return senders.flatMap((from) => {
    const context = { state, servers, from, mayContradict: true };
    return objectsWith(fields, context, (values) => refusePeerMessage(eventOf(values)) === null).map(eventOf);
  });
}

/**
 * Generates events for the simulator and the model checker, which must be consistent with the server's state.
 * It covers the types that these tools do not model themselves, and assumes that each can occur at any time,
 * like a client request. An event field with the same name as a field of the server's state takes the value
 * from that state, and server ids are those of the cluster. Messages are excluded, because only servers send
 * them. The result is empty unless an event has been added to spec/events.ts.
 */
export function otherLocalEvents({ state, servers }: Receiver): readonly ServerEvent[] {
  return otherLocalTypes.flatMap((type) =>
    objectsWith(eventFields[type] ?? {}, { state, servers, from: null, mayContradict: false }).map(
      (values) => ({ type, ...values }) as ServerEvent,
    ),
  );
}

/**
 * Events that the simulator and the model checker model explicitly. Most report a fact about the disk, the
 * state machine, a timer or a connection, and would be invalid at an arbitrary time.
 */
const typesWithRules: ReadonlySet<string> = new Set<ServerEvent['type']>([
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
  'SnapshotSaved',
  'SnapshotFailed',
  'CompactionRequested',
  'ElectionRequested',
  'HeartbeatRequested',
  'PeerUnreachable',
  'PeerGone',
  'FollowerTimeout',
]);

/** The types of `otherLocalEvents`. */
export const otherLocalTypes: readonly string[] = chartEvents.server.filter(
  (type) => !messageTypes.includes(type) && !typesWithRules.has(type),
);
