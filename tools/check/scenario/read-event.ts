/** Reads an event of a scenario. The decoder of traces needs zod, which is too large for the inspector. */

import { eventFields, type Fields, type FieldType } from '../../../generated/event-fields.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import { bytesOf } from '../../trace/base64.ts';

/** `json` has the fields, as in a trace. If they do not fit, the result describes those that would. */
export function readEvent(type: string, json: string): ServerEvent | string {
  const fields = eventFields[type] ?? {};
  const usage = `{${Object.entries(fields)
    .map(([name, { kind }]) => `"${name}": ${kind}`)
    .join(', ')}}`;
  try {
    const given = JSON.parse(json, (_, value) =>
      value?.base64 === undefined ? value : bytesOf(value.base64),
    );
    return hasFields(given, fields) ? { type, ...given } : usage;
  } catch {
    return usage;
  }
}

function hasFields(value: unknown, fields: Fields): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const isKnown = Object.keys(value).every((name) => name in fields);
  return isKnown && Object.entries(fields).every(([name, type]) => fits(Reflect.get(value, name), type));
}

function fits(value: unknown, type: FieldType): boolean {
  if (type.kind === 'record') return hasFields(value, type.fields);
  if (type.kind === 'list') return Array.isArray(value) && value.every((item) => fits(item, type.item));
  if (type.kind === 'choice') return type.values.includes(value as string);
  if ('item' in type)
    return value === (type.kind === 'nullable' ? null : undefined) || fits(value, type.item);
  return type.kind === 'bytes' ? value instanceof Uint8Array : typeof value === type.kind;
}
