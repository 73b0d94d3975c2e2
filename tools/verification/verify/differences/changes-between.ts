/** Finds the values in which an actual result differs from an expected one. */

import type { Configuration, LogEntry } from '../../../../spec/vocabulary.ts';
import { formatConfiguration, formatEntry } from '../../../trace/format-message.ts';
import type { Change } from './difference.ts';

interface Comparison {
  readonly name: string;
  readonly expected: unknown;
  readonly actual: unknown;
}

/**
 * Compares objects of the same type by their expected fields, and arrays of equal length element by element.
 * `name` is the prefix of the reported paths.
 */
export function changesBetween(comparison: Comparison): readonly Change[] {
  const { name, expected, actual } = comparison;
  if (Object.is(expected, actual)) return [];
  if (isMatcher(expected) && expected.asymmetricMatch(actual)) return [];
  const items = itemsOf(comparison) ?? fieldsOf(comparison);
  if (items !== null) return items.flatMap(changesBetween);
  const [before, after] = [formatValue(expected), formatValue(actual)];
  return before === after ? [] : [{ name, before, after }];
}

/** True for vitest's asymmetric matchers, such as `expect.stringContaining`. */
function isMatcher(value: unknown): value is { asymmetricMatch(actual: unknown): boolean } {
  return typeof value === 'object' && value !== null && 'asymmetricMatch' in value;
}

/**
 * Splits a comparison of two arrays into one comparison per element. Returns null if the lengths differ, or
 * if the expected array holds only primitives, which are easier to read as a whole.
 */
function itemsOf({ name, expected, actual }: Comparison): readonly Comparison[] | null {
  if (!Array.isArray(expected) || !Array.isArray(actual) || expected.length !== actual.length) return null;
  if (!expected.some((item) => typeof item === 'object' && item !== null)) return null;
  return expected.map((item: unknown, index) => ({
    name: `${name}[${index}]`,
    expected: item,
    actual: actual[index] as unknown,
  }));
}

/**
 * Splits a comparison of two objects into one comparison per expected field. Returns null for values that are
 * reported as a whole: non-objects, messages of different types, and values that `notationOf` formats.
 */
function fieldsOf({ name, expected, actual }: Comparison): readonly Comparison[] | null {
  if (!isFields(expected) || !isFields(actual) || notationOf(expected) !== null) return null;
  if ('type' in expected && expected.type !== actual.type) return null;
  return Object.keys(expected).map((field) => ({
    name: name === '' ? field : `${name}.${field}`,
    expected: expected[field],
    actual: actual[field],
  }));
}

type Fields = Readonly<Record<string, unknown>>;

/** True for objects other than iterables and asymmetric matchers. */
function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !isList(value) && !('asymmetricMatch' in value);
}

function isList(value: object): value is Iterable<unknown> & object {
  return Symbol.iterator in value;
}

const has = (value: Fields, ...names: readonly string[]) => names.every((name) => name in value);

/** Formats a value on one line: `leader`, `2@1`, `{n1 n2 n3}`, `RequestVoteRequest { term: 3 }`. */
function formatValue(value: unknown): string {
  if (value === undefined) return 'absent';
  if (value === null) return 'none';
  if (typeof value === 'string') return value.replaceAll('\n', ' ') || '""';
  if (value instanceof Uint8Array) return `bytes ${[...value].join(' ')}`;
  if (typeof value !== 'object') return String(value);
  if (value instanceof Map) return formatFields(Object.fromEntries(value) as Fields);
  if (isList(value)) return [...value].map(formatNested).join(', ') || 'none';
  if (!isFields(value)) return String(value);
  return notationOf(value) ?? formatFields(value);
}

/**
 * Formats a log entry or a configuration in the notation of the scenarios; null for other values. The command
 * of an entry is omitted, because tests use arbitrary commands.
 */
function notationOf(value: Fields): string | null {
  if (has(value, 'voters', 'oldVoters', 'learners', 'futureVoters'))
    return formatConfiguration(value as unknown as Configuration);
  if (!has(value, 'index', 'term', 'kind', 'command', 'configuration')) return null;
  const entry = value as unknown as LogEntry;
  return entry.kind === 'command' ? `${entry.index}@${entry.term}` : formatEntry(entry);
}

function formatFields({ type, ...fields }: Fields): string {
  const formatted = Object.entries(fields).map(([name, value]) => `${name}: ${formatNested(value)}`);
  const all = formatted.length === 0 ? '{}' : `{ ${formatted.join(', ')} }`;
  return typeof type === 'string' ? `${type} ${all}` : all;
}

function formatNested(value: unknown): string {
  const isNestedList = typeof value === 'object' && value !== null && isList(value);
  return isNestedList ? `[${formatValue(value)}]` : formatValue(value);
}
