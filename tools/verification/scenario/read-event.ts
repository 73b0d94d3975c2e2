/** Reads an event of a scenario. The decoder of traces needs zod, which is too large for the inspector. */

import { eventFields, type Fields, type FieldType } from '../../../generated/event-fields.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import { bytesOf } from '../../trace/base64.ts';

/** `json` has the fields, as in a trace. If they do not fit, the result describes those that would. */
export function readEvent(type: string, json: string): ServerEvent | string {
  const fields = eventFields[type] ?? {};
  const usage = usageOf({ kind: 'record', fields });
  try {
    const { type: named = type, ...given } = JSON.parse(json, (_, value) =>
      value?.base64 === undefined ? value : bytesOf(value.base64),
    );
    return named === type && hasFields(given, fields) ? { type, ...given } : usage;
  } catch {
    return usage;
  }
}

function usageOf(type: FieldType): string {
  if (type.kind === 'choice') return type.values.map((value) => `"${value}"`).join('|');
  if (type.kind === 'list') return `[${usageOf(type.item)}]`;
  if ('item' in type) return `${type.kind} ${usageOf(type.item)}`;
  if (type.kind !== 'record') return type.kind;
  const fields = Object.entries(type.fields).map(([name, field]) => `"${name}": ${usageOf(field)}`);
  return `{${fields.join(', ')}}`;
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
