/** Serializes plain data so that no two values that a chart can tell apart look alike, and renames actors. */

import type { Names } from '../../verification/explore/engine/canonical-form.ts';

/** Preserves the order of keys, maps and sets, because a chart can iterate over them. */
export const exactForm = (value: unknown): string => formOf(value, (parts) => parts);

/** Equal for values that differ at most in the order of keys, maps and sets. */
export const unorderedForm = (value: unknown): string => formOf(value, (parts) => parts.sort());

/** Different symbols may have the same description. */
const symbols = new Map<symbol, number>();

function formOf(value: unknown, arranged: (parts: string[]) => readonly string[]): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'symbol')
    return `Symbol(${symbols.get(value) ?? symbols.set(value, symbols.size).get(value)})`;
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
  const inner = (part: unknown) => formOf(part, arranged);
  // An array may have holes, or named fields, as the result of `match()` has.
  if (Array.isArray(value))
    return Object.keys(value).length === value.length
      ? `[${value.map(inner).join()}]`
      : `Array(${value.length})${inner({ ...value })}`;
  if (value instanceof Date) return `Date(${value.getTime()})`;
  if (value instanceof Set) return `Set(${arranged([...value].map(inner)).join()})`;
  if (value instanceof Map) return `Map(${arranged([...value].map(inner)).join()})`;
  const fields = Object.entries(value).map(([key, part]) => `${JSON.stringify(key)}:${inner(part)}`);
  const kind = value instanceof Error ? inner(hiddenPartsOf(value)) : '';
  return `${value instanceof Uint8Array ? 'Bytes' : kind}{${arranged(fields).join()}}`;
}

const hiddenPartsOf = ({ constructor: type, name, message, cause, errors }: Error & { errors?: unknown }) => [
  type.name,
  name,
  message,
  cause,
  errors,
];

/** Replaces actor names, also where they are keys. Nothing is reordered. */
export function renamed<Value>(value: Value, names: Names): Value {
  if (typeof value === 'string') return (names.get(value) ?? value) as Value;
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Date || value instanceof Error || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((item) => renamed(item, names)) as Value;
  if (value instanceof Set) return new Set(renamed([...value], names)) as Value;
  if (value instanceof Map) return new Map(renamed([...value], names)) as Value;
  return Object.fromEntries(renamed(Object.entries(value), names)) as Value;
}
