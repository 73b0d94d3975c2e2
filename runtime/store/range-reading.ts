/** Reads small ranges synchronously. `sliced-range.ts` reads large ones. */

import type { ByteString } from './byte-string.ts';
import type { KeyValueStore } from './key-value-store.ts';
import { arrangeRange, endOf, fetchLimit } from './range-arrangement.ts';
import type { KeyRange, RangeRequest } from './requests.ts';
import type { KeyValue, KvResult } from './results.ts';

export function readRange(store: KeyValueStore, request: RangeRequest): KvResult {
  const { revision } = store;
  const at = request.revision <= 0 ? revision : request.revision;
  if (at > revision) return { kind: 'refused', refusal: 'futureRevision' };
  if (at < store.compactRevision) return { kind: 'refused', refusal: 'compacted' };
  if (at < revision) return readPast(store, request, at);

  const count = store.count(request);
  if (request.countOnly) return { kind: 'range', revision, kvs: [], more: false, count };
  const found = store.pairs(request, fetchLimit(request), needsValues(request));
  return { kind: 'range', revision, count, ...arrangeRange(request, found) };
}

function readPast(store: KeyValueStore, request: RangeRequest, at: number): KvResult {
  const { revision } = store;
  const found: KeyValue[] = [];
  let count = 0;
  const limit = request.countOnly ? 0 : fetchLimit(request);
  for (const key of keysWithVersions(store, request)) {
    const version = store.versionAt(key, at);
    if (version === undefined) continue;
    if (count < limit) found.push(store.pair(key, version, needsValues(request)));
    count += 1;
  }
  if (request.countOnly) return { kind: 'range', revision, kvs: [], more: false, count };
  return { kind: 'range', revision, count, ...arrangeRange(request, found) };
}

function needsValues({ keysOnly, sortTarget }: RangeRequest): boolean {
  return !keysOnly || sortTarget === 'value';
}

function keysWithVersions(store: KeyValueStore, { key, rangeEnd }: KeyRange): readonly ByteString[] {
  return rangeEnd === '' ? [key] : store.keysFrom(key, endOf(rangeEnd));
}
