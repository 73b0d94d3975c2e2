/** Validates and decodes the event in a trace line. */

import { z } from 'zod';
import {
  chartEvents,
  eventFields,
  type Fields,
  type FieldType,
  messageTypes,
} from '../../generated/event-fields.ts';
import { refusePeerMessage } from '../../generated/messages/refuse-messages.ts';
import type { Timeout } from '../../generated/server/role.ts';
import type { ServerEvent } from '../../generated/vocabulary.ts';
import { revive } from './decode-line.ts';
import { fieldError, MalformedTrace } from './malformed.ts';

/** The first event after a server starts. */
export interface Booted {
  readonly type: 'Booted';
}

/** The schemas of local events. Messages are checked by the codec's own function. */
const localEvents = new Map<string, z.ZodType>([
  ['Booted', schemaOfEvent('Booted', {})],
  ['Timeout', schemaOfEvent('Timeout', { timer: { kind: 'string' } })],
  ...chartEvents.server
    .filter((type) => !messageTypes.includes(type))
    .map((type) => [type, schemaOfEvent(type, eventFields[type] ?? {})] as const),
]);

/** Throws MalformedTrace. */
export function decodeEvent(given: { readonly type: string }): ServerEvent | Timeout | Booted {
  const event = revive(given, []);
  const schema = localEvents.get(given.type);
  if (schema !== undefined) {
    const { success, error } = schema.safeParse(event);
    if (success) return event as ServerEvent | Timeout | Booted;
    throw invalidEvent(`${given.type}: ${fieldError(error, event)}`);
  }
  const rejection = refusePeerMessage(event);
  if (rejection !== null) throw invalidEvent(`${given.type}: ${rejection.field} ${rejection.detail}`);
  return event as ServerEvent;
}

function invalidEvent(detail: string): MalformedTrace {
  return new MalformedTrace(`this is not a valid server event (${detail}).`);
}

/** The schema of an event with these fields. It rejects unknown fields. */
function schemaOfEvent(type: string, fields: Fields): z.ZodType {
  return z.strictObject({ type: z.literal(type), ...schemasOf(fields) });
}

function schemasOf(fields: Fields) {
  return Object.fromEntries(Object.entries(fields).map(([name, type]) => [name, schemaOf(type)]));
}

function schemaOf(type: FieldType): z.ZodType {
  switch (type.kind) {
    case 'boolean':
      return z.boolean();
    case 'number': {
      const number = z.number().min(type.minimum ?? 0);
      // Terms and indexes are integers. A time may have a fraction.
      return type.name === undefined ? number : number.int();
    }
    case 'string':
      return z.string();
    case 'bytes':
      return z.instanceof(Uint8Array);
    case 'choice':
      return z.enum(type.values);
    case 'list':
      return z.array(schemaOf(type.item)).min(type.minItems ?? 0);
    case 'nullable':
      return schemaOf(type.item).nullable();
    case 'optional':
      return schemaOf(type.item).optional();
    case 'record':
      return z.strictObject(schemasOf(type.fields));
  }
}
