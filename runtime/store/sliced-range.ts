/** Reads ranges of any size in time slices. The results are byte-identical to those of `readRange`. */

import { defined } from '../base/assert.ts';
import { type ByteString, compareBytes, keyAfter } from './byte-string.ts';
import type { KeyVersion } from './key-record.ts';
import type { KeyValueStore, ReadableStore } from './key-value-store.ts';
import { fetchLimit, isWithinBounds } from './range-arrangement.ts';
import type { KeyRange, RangeRequest, SortTarget } from './requests.ts';
import { RESULT_TAG } from './result-encoding.ts';
import type { ResultWriter } from './result-writer.ts';
import type { Rejection } from './results.ts';
import { type Comparator, sortInSlices } from './sort-in-slices.ts';
import type { ReadView } from './store-holds.ts';
import type { Steps, WorkMeter } from './work-meter.ts';

const KEYS_AT_A_TIME = 256;
const EMPTY = new Uint8Array(0);

/** The context of a sliced request. */
export interface SlicedExecution {
  readonly store: KeyValueStore;
  readonly output: ResultWriter;
  readonly meter: WorkMeter;
}

/** Called for each pair of a range. Returns true to continue. */
type Visit = (key: ByteString, version: KeyVersion) => boolean;

/** Rejects a range whose revision is in the future or compacted. */
export function checkRangeRevision({ revision }: RangeRequest, now: ReadView): Rejection | undefined {
  if (revision > now.revision) return 'futureRevision';
  return revision > 0 && revision < now.compactRevision ? 'compacted' : undefined;
}

/**
 * Visits the pairs of a range at a revision, in key order. The store may change between slices, but the
 * versions of that revision stay as long as they are pinned.
 */
export function* visitPairs(
  { store, meter }: SlicedExecution,
  { key: first, rangeEnd }: KeyRange,
  revision: number,
  visit: Visit,
): Steps {
  for (let from = first; ; ) {
    const keys = store.keysAt(revision, { key: from, rangeEnd }, KEYS_AT_A_TIME);
    for (const key of keys) {
      if (meter.isSpent) yield;
      meter.countItems(1);
      const version = store.versionAt(key, revision);
      if (version !== undefined && !visit(key, version)) return;
    }
    if (keys.length < KEYS_AT_A_TIME) return;
    from = keyAfter(defined(keys.at(-1)));
  }
}

/** @param now The visible revisions. The caller has checked the request with {@link checkRangeRevision}. */
export function* writeRange(execution: SlicedExecution, request: RangeRequest, now: ReadView): Steps {
  const { store, output } = execution;
  const at = request.revision <= 0 ? now.revision : request.revision;
  output.writer.byte(RESULT_TAG.range);
  output.writer.integer(now.revision);
  const [count, more, written] = [output.reserveInteger(), output.reserveBoolean(), output.reserveInteger()];
  const range: RangeAt = { request, at, count: at === store.revision ? store.count(request) : undefined };
  const needsSorting = request.sortTarget !== 'key' || request.sortOrder === 'descend';
  const found = yield* needsSorting && !request.countOnly
    ? writeSorted(execution, range)
    : writeAsFound(execution, range);
  output.set(count, found.count);
  output.set(more, !request.countOnly && request.limit > 0 && found.within > request.limit);
  output.set(written, found.written);
}

interface RangeAt {
  readonly request: RangeRequest;
  readonly at: number;
  /** The number of keys in the range, if the store knows it without visiting each key. */
  readonly count: number | undefined;
}

interface Found {
  readonly count: number;
  /**
   * The number of keys within the revision bounds of the request. Counting may stop once it exceeds the
   * request's limit.
   */
  readonly within: number;
  readonly written: number;
}

function* writeAsFound(execution: SlicedExecution, { request, at, count }: RangeAt): Steps<Found> {
  const maxCount = maxPairs(request);
  if (count !== undefined && maxCount === 0) return { count, within: 0, written: 0 };
  const found = { count: 0, within: 0 };
  yield* visitPairs(execution, request, at, (key, version) => {
    found.count += 1;
    if (found.within <= maxCount && isWithinBounds(request, version)) {
      found.within += 1;
      if (found.within <= maxCount) writeFound(execution, request, key, version);
    }
    return count === undefined || found.within <= maxCount;
  });
  return { ...found, count: count ?? found.count, written: Math.min(found.within, maxCount) };
}

function* writeSorted(execution: SlicedExecution, { request, at, count }: RangeAt): Steps<Found> {
  const maxFetched = fetchLimit(request);
  const ranked = new RankedKeys(execution.store, request);
  let all = 0;
  const visited = count === undefined ? request : execution.store.narrowed(request);
  yield* visitPairs(execution, visited, at, (key, version) => {
    all += 1;
    if (all <= maxFetched && isWithinBounds(request, version)) ranked.add(key, version);
    return count === undefined || all < maxFetched;
  });
  const keyAt = yield* ranked.sort(execution.meter);
  const written = Math.min(ranked.length, maxPairs(request));
  for (let position = 0; position < written; position++) {
    if (execution.meter.isSpent) yield;
    execution.meter.countItems(1);
    const key = keyAt(position);
    writeFound(execution, request, key, defined(execution.store.versionAt(key, at)));
  }
  return { count: count ?? all, within: ranked.length, written };
}

function writeFound(
  { store, output }: SlicedExecution,
  { keysOnly }: RangeRequest,
  key: ByteString,
  version: KeyVersion,
): void {
  output.pair(key, version, keysOnly ? EMPTY : store.valueOf(version));
}

function maxPairs({ countOnly, limit }: RangeRequest): number {
  if (countOnly) return 0;
  return limit <= 0 ? Number.POSITIVE_INFINITY : limit;
}

/** The number of items per block of a LongList; a power of two. */
const BLOCK_ITEMS = 8192;

/**
 * The keys of a range, with the values to sort them by. Uses parallel lists, because garbage-collecting a
 * million short-lived objects would pause the server for longer than a time slice. The sort values are
 * captured up front, since the versions may change during the sort.
 */
class RankedKeys {
  readonly #store: ReadableStore;
  readonly #target: SortTarget;
  readonly #isDescending: boolean;
  readonly #keys = new LongList<ByteString>();
  readonly #numbers = new LongList<number>();
  /** When sorting by value: the buffers that contain the values. */
  readonly #buffers = new LongList<ArrayBufferLike>();
  readonly #lengths = new LongList<number>();

  constructor(store: ReadableStore, { sortTarget, sortOrder }: RangeRequest) {
    this.#store = store;
    this.#target = sortTarget;
    this.#isDescending = sortOrder === 'descend';
  }

  get length(): number {
    return this.#keys.length;
  }

  /** Keys must be added in order. */
  add(key: ByteString, version: KeyVersion): void {
    this.#keys.push(key);
    if (this.#target === 'value') {
      const { buffer, byteOffset, length } = this.#store.valueOf(version);
      this.#buffers.push(buffer);
      this.#numbers.push(byteOffset);
      this.#lengths.push(length);
    } else if (this.#target !== 'key') {
      this.#numbers.push(numberOf(this.#target, version));
    }
  }

  /** Sorts stably, and returns a function that maps a position in the requested order to its key. */
  *sort(meter: WorkMeter): Steps<(position: number) => ByteString> {
    const keys = this.#keys;
    if (this.#target === 'key') {
      return (position) => keys.at(this.#isDescending ? keys.length - 1 - position : position);
    }
    const comparator = this.#target === 'value' ? this.#byValue() : this.#byNumber();
    const positions = yield* sortInSlices(
      keys.length,
      this.#isDescending ? reversed(comparator) : comparator,
      meter,
    );
    return (position) => keys.at(positions[position] as number);
  }

  #byNumber(): Comparator {
    const numbers = this.#numbers;
    return {
      compare: (left, right) => numbers.at(left) - numbers.at(right),
      bytesToCompare: () => 0,
    };
  }

  #byValue(): Comparator {
    const lengths = this.#lengths;
    return {
      compare: (left, right) => compareBytes(this.#valueAt(left), this.#valueAt(right)),
      bytesToCompare: (left, right) => Math.min(lengths.at(left), lengths.at(right)),
    };
  }

  #valueAt(position: number): Uint8Array {
    const [buffer, offset] = [this.#buffers.at(position), this.#numbers.at(position)];
    return new Uint8Array(buffer, offset, this.#lengths.at(position));
  }
}

function numberOf(target: SortTarget, version: KeyVersion): number {
  if (target === 'version') return version.version;
  return target === 'create' ? version.createRevision : version.modRevision;
}

function reversed({ compare, bytesToCompare }: Comparator): Comparator {
  return { compare: (left, right) => compare(right, left), bytesToCompare };
}

/**
 * An append-only list, stored in blocks. A single array of a million items is copied whenever it grows, which
 * can block the event loop for longer than a slice.
 */
class LongList<Item> {
  readonly #blocks: Item[][] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(item: Item): void {
    if (this.#length % BLOCK_ITEMS === 0) this.#blocks.push([]);
    defined(this.#blocks.at(-1)).push(item);
    this.#length += 1;
  }

  /** The item at an existing position. */
  at(position: number): Item {
    return (this.#blocks[Math.floor(position / BLOCK_ITEMS)] as Item[])[position % BLOCK_ITEMS] as Item;
  }
}
