/**
 * Filters, sorts and limits the pairs of a range exactly as etcd does (`server/etcdserver/apply.go`,
 * `Range`).
 */

import { type ByteString, compareBytes } from './byte-string.ts';
import type { RangeRequest, SortTarget } from './requests.ts';
import type { KeyValue, VersionFields } from './results.ts';

const EMPTY = new Uint8Array(0);
const EVERYTHING_FROM = '\0';

type Comparison = (left: KeyValue, right: KeyValue) => number;

/** The comparator for each sort target. Ties stay in key order. */
const COMPARISONS: Readonly<Record<Exclude<SortTarget, 'key'>, Comparison>> = {
  version: (left, right) => left.version - right.version,
  create: (left, right) => left.createRevision - right.createRevision,
  mod: (left, right) => left.modRevision - right.modRevision,
  value: (left, right) => compareBytes(left.value, right.value),
};

/** The exclusive end of a multi-key range, or undefined if it is unbounded. */
export function endOf(rangeEnd: ByteString): ByteString | undefined {
  return rangeEnd === EVERYTHING_FROM ? undefined : rangeEnd;
}

/**
 * The number of keys to read: all, if they are sorted or filtered by revision, otherwise one more than the
 * limit, to know whether there are more. As in etcd, a request with the order 'none' and a sort target other
 * than the key sorts only the first `limit + 1` keys.
 */
export function fetchLimit(request: RangeRequest): number {
  const needsAll = request.sortOrder !== 'none' || isFiltered(request);
  return needsAll || request.limit <= 0 ? Number.POSITIVE_INFINITY : request.limit + 1;
}

export const isFiltered = (request: RangeRequest): boolean =>
  request.minModRevision !== 0 ||
  request.maxModRevision !== 0 ||
  request.minCreateRevision !== 0 ||
  request.maxCreateRevision !== 0;

/** Whether the pairs are wanted in the descending order of their keys. */
export const isDescending = ({ sortTarget, sortOrder }: RangeRequest): boolean =>
  sortTarget === 'key' && sortOrder === 'descend';

/** Filters, sorts and limits the pairs, which must be in key order. */
export function arrangeRange(request: RangeRequest, found: KeyValue[]): { kvs: KeyValue[]; more: boolean } {
  const sorted = sort(
    request,
    found.filter((pair) => isWithinBounds(request, pair)),
  );
  const more = request.limit > 0 && sorted.length > request.limit;
  const cut = more ? sorted.slice(0, request.limit) : sorted;
  return { kvs: request.keysOnly ? cut.map((pair) => ({ ...pair, value: EMPTY })) : cut, more };
}

export function isWithinBounds(
  request: RangeRequest,
  { modRevision, createRevision }: VersionFields,
): boolean {
  if (request.maxModRevision !== 0 && modRevision > request.maxModRevision) return false;
  if (request.minModRevision !== 0 && modRevision < request.minModRevision) return false;
  if (request.maxCreateRevision !== 0 && createRevision > request.maxCreateRevision) return false;
  return request.minCreateRevision === 0 || createRevision >= request.minCreateRevision;
}

function sort(request: RangeRequest, pairs: KeyValue[]): KeyValue[] {
  if (request.sortTarget === 'key') return request.sortOrder === 'descend' ? pairs.reverse() : pairs;
  const compare = COMPARISONS[request.sortTarget];
  return pairs.sort(request.sortOrder === 'descend' ? (left, right) => compare(right, left) : compare);
}
