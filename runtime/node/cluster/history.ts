/** Creates, parses and describes the history of a cluster. See README.md. */

import { descendsFrom, type History, NO_ID, type Point } from '../../../generated/admission-vocabulary.ts';
import { formatValue } from '../../base/format-value.ts';
import { tokenFloorAt } from '../../calls/token-floor.ts';

export { descendsFrom, type History, NO_ID, type Point };

const ORIGINS: readonly History['origin'][] = ['founded', 'restored', 'forced'];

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

/** The fencing token that a history has reached at this log index. */
export function tokenAt(history: History | null | undefined, index: number): number {
  if (history == null || history.origin === 'founded') return index;
  const floor = tokenFloorAt(history.beganMs);
  // A restore raises the index itself, except that of a server's snapshot.
  return history.origin === 'restored' ? Math.max(index, floor) : floor + index - forcedIndexOf(history);
}

/** The last index that a forced history has taken over. */
export const forcedIndexOf = ({ ancestors }: History): number => ancestors[0]?.index ?? 0;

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
