/**
 * Fills in missing event fields from their types, so that the event lists in this folder keep working when a
 * field is added to the spec.
 */

import { eventFields } from '../../../generated/event-fields.ts';
import { refusePeerMessage } from '../../../generated/messages/refuse-messages.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import { membersOf } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { valuesOf } from '../../lib/chart/field-values.ts';

/** An event that may lack fields. */
export type Draft<Event extends ServerEvent = ServerEvent> = Event extends unknown
  ? Pick<Event, 'type'> & Partial<Event>
  : never;

export type Drafts = (role: string, state: ServerState) => readonly Draft[];

/** Completes the drafts, and drops malformed messages. */
export function completed(drafts: readonly Draft[], state: ServerState): readonly ServerEvent[] {
  const events = drafts.map((draft) => complete(draft, state));
  return events.filter((event) => !('from' in event) || refusePeerMessage(event) === null);
}

const neededFields = new Map(
  Object.entries(eventFields).map(([type, fields]) => {
    return [type, Object.entries(fields).filter(([, { kind }]) => kind !== 'optional')];
  }),
);

function complete(draft: Draft, state: ServerState): ServerEvent {
  const missing = neededFields.get(draft.type)?.filter(([name]) => !(name in draft)) ?? [];
  if (missing.length === 0) return draft as ServerEvent;
  const from = 'from' in draft ? (draft.from as NodeId) : null;
  const context = { state, servers: serversOf(state), from, mayContradict: false };
  const values = missing.map(([name, type]) => [name, valuesOf(name, type, context)[0]]);
  return { ...draft, ...Object.fromEntries(values) } as ServerEvent;
}

/** The members, and the server itself. */
export function serversOf(state: ServerState): readonly NodeId[] {
  return [...new Set([state.id, ...membersOf(state.configuration)])];
}
