/**
 * A history is one line of development of a cluster's data. Two clusters can share their token and the names
 * of their founders, but never the id of their history. See README.md.
 */

import { formatValue } from '../../base/format-value.ts';

const ORIGINS = ['founded', 'restored', 'forced'] as const;

/** Stored and sent as JSON, so the field names are fixed. */
export interface History {
  readonly id: string;
  readonly origin: (typeof ORIGINS)[number];
  /** Unix time. */
  readonly beganMs: number;
  /** The digest of the initial voters, for the peers that do not know the id yet. Empty if it is unknown. */
  readonly founders: string;
  /** The points at which this history has left earlier ones, the latest first. */
  readonly ancestors: readonly Point[];
}

/** A point in a history. A coordinate that does not apply is 0. */
export interface Point {
  readonly id: string;
  readonly term: number;
  readonly index: number;
  /** Unix time. Only for tables, whose rows change while the log of the directory stands still. */
  readonly atMs: number;
  /** Identifies the file of a table that an earlier release has written, which has no coordinates. */
  readonly checksum?: number | undefined;
}

/** Stands for the history of a cluster before it had an id. */
export const NO_ID = '';

/** So that a history fits into a handshake. */
const MAX_ANCESTORS = 8;

export function newHistory(
  randomBytes: (count: number) => Buffer,
  { origin, beganMs, founders, ancestors }: Omit<History, 'id'>,
): History {
  const id = randomBytes(8).toString('hex');
  return { id, origin, beganMs: Math.floor(beganMs), founders, ancestors: ancestors.slice(0, MAX_ANCESTORS) };
}

/** The ancestors of a history that continues `history` from this point. */
export function leaving(history: History | null | undefined, at: Omit<Point, 'id'>): readonly Point[] {
  const { term, index, atMs, checksum } = at;
  return [{ id: history?.id ?? NO_ID, term, index, atMs, checksum }, ...(history?.ancestors ?? [])];
}

export const descendsFrom = (history: History | null | undefined, id: string): boolean =>
  history?.ancestors.some((ancestor) => ancestor.id === id) === true;

/** Null for anything else. */
export function asHistory(value: unknown): History | null {
  const { id, origin, beganMs, founders, ancestors } = Object(value);
  const isValid =
    typeof id === 'string' &&
    ORIGINS.includes(origin) &&
    !Number.isNaN(new Date(beganMs).getTime()) &&
    typeof founders === 'string' &&
    Array.isArray(ancestors) &&
    ancestors.every((ancestor) => typeof ancestor?.id === 'string');
  return isValid ? { id, origin, beganMs, founders, ancestors } : null;
}

export function describeHistory(history: History | null | undefined): string {
  if (history == null) return 'a history without an id';
  return `the history ${formatValue(history.id)} (${history.origin} at ${new Date(history.beganMs).toISOString()})`;
}
