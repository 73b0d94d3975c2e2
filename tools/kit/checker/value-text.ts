/** Formats plain data for reports and traces. JSON alone rejects a bigint, and empties maps and sets. */

import { sourceOfValue } from './plain-data.ts';

export function toJson(value: unknown): string {
  return JSON.stringify(value, (_key, part: unknown) => {
    if (typeof part === 'bigint') return `${part}n`;
    if (part instanceof Error) {
      const { name, message, cause, errors } = part as AggregateError;
      return { ...part, name, message, cause, errors };
    }
    // The result of `match()` is an array with fields.
    if (Array.isArray(part) && Object.keys(part).length > part.length) return { ...part };
    return part instanceof Map || part instanceof Set ? [...part] : part;
  });
}

export function textOfValue(value: unknown): string {
  if (typeof value === 'string' && (value === '' || value !== value.trim())) return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
  if ('$opaque' in value) return `<${value.$opaque}>`;
  if ('$actor' in value) return `<actor ${value.$actor}>`;
  // JSON omits `undefined`, or turns it into null, though it may be the very cause of a violation.
  const source = sourceOfValue(value);
  return /[:,[] undefined\b/.test(source) ? source : toJson(value);
}
