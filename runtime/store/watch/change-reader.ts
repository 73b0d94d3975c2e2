/** Reads the changes to a key range from the store's history: whole revisions, or a large one in pieces. */

import { defined } from '../../base/assert.ts';
import { type ByteString, keyAfter } from '../byte-string.ts';
import type { ChangeCursor, MatchCursor } from '../change-history.ts';
import type { ChangeFilter } from '../change-index.ts';
import { DiskValues } from '../disk-values.ts';
import type { KeyVersion } from '../key-record.ts';
import type { KeyValueStore } from '../key-value-store.ts';
import { endOf } from '../range-arrangement.ts';
import type { KeyRange } from '../requests.ts';
import type { KeyValue } from '../results.ts';
import { byKey, sortInSlices } from '../sort-in-slices.ts';
import type { Steps, WorkMeter } from '../work-meter.ts';

/** A batch ends after the revision that reaches one of these limits. */
const BATCH_EVENTS = 1000;
const BATCH_BYTES = 512 * 1024;
/** A piece of a large revision ends with the event that reaches one of these limits. */
const PIECE_EVENTS = 500;
const PIECE_BYTES = 64 * 1024;
/**
 * The cost, in WorkMeter units, of reading a value from a spill file. Files are in key order, so consecutive
 * changes rarely share a block.
 */
const DISK_UNITS = 20;
const NOTHING = new Uint8Array(0);

/** A change of one key. */
export interface KeyEvent {
  readonly kind: 'put' | 'delete';
  /** For a deletion, only the key and the revision are set. */
  readonly pair: KeyValue;
  /** The previous pair, if it was requested and existed. */
  readonly previous: KeyValue | undefined;
}

export interface WatchedRange extends KeyRange {
  /** Add the previous pair to each event. An event whose previous pair is compacted counts as compacted. */
  readonly prevKv: boolean;
  readonly withoutPuts: boolean;
  readonly withoutDeletions: boolean;
  /** Allows starting at the compacted revision, even though this server may not have its deletions. */
  readonly mayMissDeletions?: boolean;
  /**
   * Delivers the events of a revision in the order of its operations, as etcd does. They then need no sort,
   * so a revision that alone exceeds a batch is left to a {@link LargeRevision}. Default: key order.
   */
  readonly inOperationOrder?: boolean;
}

/** What a watcher reads next. */
export interface NextEvents {
  readonly range: WatchedRange;
  readonly from: number;
  /** The last revision to read. Reading also stops at the store's latest revision. */
  readonly until: number;
  /** True if the watcher has not read anything yet. */
  readonly isStart: boolean;
  /** False if `from` was compacted before the watcher was opened. It may not read retained history. */
  readonly wasWatchable: boolean;
}

export interface EventBatch {
  /** Ordered by revision. A revision is never split across batches. */
  readonly events: readonly KeyEvent[];
  /** Every event up to this revision is in this batch or in an earlier one. */
  readonly through: number;
  /** True if the batch is empty because the revision after `through` must be read in pieces. */
  readonly isLargeNext?: boolean;
}

/**
 * Yields whenever the meter is spent. Returns undefined if the changes at `from` have been compacted. Memory
 * use is bounded by the batch limits plus one revision, or with `inOperationOrder` by twice those limits.
 */
export function* readEvents(
  store: KeyValueStore,
  next: NextEvents,
  meter: WorkMeter,
): Steps<EventBatch | undefined> {
  const { range, from, until, isStart, wasWatchable } = next;
  const { revision: latest, compactRevision } = store.readView;
  const now = Math.min(latest, until);
  if (from > now) return { events: [], through: from - 1 };
  const isAllowed = isStart && range.mayMissDeletions === true && store.mayStartAt(from);
  const isCompacted = (revision: number) =>
    revision < store.firstWatchable &&
    !(wasWatchable && revision > store.freeableRevision) &&
    !(isAllowed && revision === from && store.compactRevision === compactRevision);
  if (isCompacted(from)) return undefined;
  const batch = new BatchBuilder(store, range, from);
  const changes = store.matchesFrom(filterOf(range), from);
  for (; changes.revision <= now; changes.step(meter)) {
    if (changes.revision !== batch.revision) yield* batch.sortRevision(meter);
    if (!batch.advanceTo(changes.revision)) return batch.finish();
    if (meter.isSpent) yield;
    if (isCompacted(changes.revision)) return batch.finishCompacted();
    const outcome = batch.add(changes, meter);
    if (outcome === 'compacted') return batch.finishCompacted();
    if (outcome === 'large') return batch.finishBeforeLarge();
  }
  yield* batch.sortRevision(meter);
  batch.advanceTo(now + 1);
  return batch.finish();
}

function filterOf({ key, rangeEnd, withoutPuts, withoutDeletions }: WatchedRange): ChangeFilter {
  return {
    start: key,
    end: rangeEnd === '' ? keyAfter(key) : endOf(rangeEnd),
    withoutPuts,
    withoutDeletions,
  };
}

class BatchBuilder {
  readonly #range: WatchedRange;
  readonly #source: EventSource;
  readonly #events: KeyEvent[] = [];
  readonly #from: number;
  /** The revision whose changes are being added, and the number of events before it. */
  #revision: number;
  #eventsBefore = 0;
  /** False if the events of the current revision are not in key order. */
  #isSorted = true;
  #bytes = 0;
  #bytesBefore = 0;

  constructor(store: KeyValueStore, range: WatchedRange, from: number) {
    this.#range = range;
    this.#source = new EventSource(store, range);
    this.#from = from;
    this.#revision = from;
  }

  get revision(): number {
    return this.#revision;
  }

  /**
   * Sorts the current revision's events by key, stably. A transaction may change keys in any order, but
   * snapshots record it only from store version 3 on. Before that, servers agree only on key order.
   */
  *sortRevision(meter: WorkMeter): Steps {
    if (this.#isSorted || this.#range.inOperationOrder === true) return;
    const events = this.#events.splice(this.#eventsBefore);
    const comparator = byKey((position) => defined(events[position]).pair.key);
    for (const position of yield* sortInSlices(events.length, comparator, meter))
      this.#events.push(defined(events[position]));
    this.#isSorted = true;
  }

  /** Returns false if the batch is full and must end before this revision. */
  advanceTo(revision: number): boolean {
    if (revision === this.#revision) return true;
    this.#eventsBefore = this.#events.length;
    this.#bytesBefore = this.#bytes;
    const isFull = fillsBatch(this.#events.length, this.#bytes);
    // The revisions in between have no events, so the batch covers them too.
    this.#revision = isFull ? this.#revision + 1 : revision;
    return !isFull;
  }

  /** Adds nothing if the current revision must be read in pieces, or a previous pair is compacted. */
  add(changes: MatchCursor, meter: WorkMeter): 'done' | 'large' | 'compacted' {
    const event = changes.isMatch ? this.#source.eventAt(changes, meter) : undefined;
    if (event === undefined) return 'done';
    const count = this.#events.length - this.#eventsBefore;
    const isLarge =
      this.#range.inOperationOrder === true && fillsBatch(count, this.#bytes - this.#bytesBefore);
    // The later events of a large revision may have previous pairs, even if this one has none.
    const mayHavePrevious = isLarge || event.pair.createRevision !== this.#revision;
    if (mayHavePrevious && this.#source.lacksPrevious(this.#revision)) return 'compacted';
    if (isLarge) return 'large';
    if (count > 0 && event.pair.key < defined(this.#events.at(-1)).pair.key) this.#isSorted = false;
    this.#events.push(event);
    this.#bytes += payloadBytes(event);
    return 'done';
  }

  finish(): EventBatch {
    return { events: this.#events, through: this.#revision - 1 };
  }

  /** Drops the current revision: a compaction may have freed some of its changes or previous pairs. */
  finishCompacted(): EventBatch | undefined {
    this.#events.length = this.#eventsBefore;
    return this.#revision === this.#from ? undefined : this.finish();
  }

  finishBeforeLarge(): EventBatch {
    this.#events.length = this.#eventsBefore;
    return { ...this.finish(), isLargeNext: this.#eventsBefore === 0 };
  }
}

const fillsBatch = (events: number, bytes: number) => events >= BATCH_EVENTS || bytes >= BATCH_BYTES;

/**
 * Reads one revision in pieces. A client may stop reading for any time, so between two pieces this holds no
 * cursor, which would keep all later changes in memory, and no store, which a restore may replace.
 */
export class LargeRevision {
  readonly revision: number;
  readonly #range: WatchedRange;
  readonly #store: WeakRef<KeyValueStore>;
  readonly #currentStore: () => KeyValueStore;
  /** How many changes of the revision are behind. */
  #position = 0;
  /** One event is kept for the next piece, so that the last piece is not empty. */
  #kept: KeyEvent[] = [];
  /** True after the last piece. */
  isRead = false;
  /** Also counts the pieces before a rewind. */
  pieceCount = 0;

  /** @param revision Its changes must be in the history now. */
  constructor(currentStore: () => KeyValueStore, range: WatchedRange, revision: number) {
    this.revision = revision;
    this.#range = range;
    this.#store = new WeakRef(currentStore());
    this.#currentStore = currentStore;
  }

  /**
   * Returns the next piece, which may be empty if the meter is spent. Returns undefined once a later revision
   * has been compacted, or a restore has replaced the store. A compaction at this very revision frees only
   * the previous pairs, so it ends only the reads that want them.
   */
  next(meter: WorkMeter): KeyEvent[] | undefined {
    const store = this.#currentStore();
    if (store !== this.#store.deref() || store.freeableRevision > this.revision) return undefined;
    const source = new EventSource(store, this.#range);
    if (source.lacksPrevious(this.revision)) return undefined;
    const changes = store.matchesFrom(filterOf(this.#range), this.revision);
    const start = changes.position;
    changes.skip(this.#position);
    const events = this.#kept;
    for (let bytes = 0; changes.revision === this.revision; ) {
      // Before the meter is checked, so that each piece gets past a match, and does not only find it again.
      if (!changes.isMatch) changes.step(meter);
      const isEvent = changes.isMatch && changes.revision === this.revision;
      const event = isEvent ? source.eventAt(changes, meter) : undefined;
      if (isEvent) changes.step(meter);
      if (event !== undefined) {
        events.push(event);
        bytes += payloadBytes(event);
      }
      if (events.length > PIECE_EVENTS || bytes >= PIECE_BYTES || meter.isSpent) break;
    }
    this.#position = changes.position - start;
    this.pieceCount += 1;
    this.isRead = changes.revision !== this.revision;
    this.#kept = this.isRead ? [] : events.splice(-1);
    return events;
  }

  /** Starts again at the first piece. Call it after the last one. */
  rewind(): void {
    this.#position = 0;
    this.isRead = false;
  }
}

/** Turns changes into events. */
class EventSource {
  readonly #store: KeyValueStore;
  readonly #range: WatchedRange;

  constructor(store: KeyValueStore, range: WatchedRange) {
    this.#store = store;
    this.#range = range;
  }

  /** Whether the watcher wants the pairs that a revision has replaced, and they may have been freed. */
  lacksPrevious(revision: number): boolean {
    return this.#range.prevKv && revision <= this.#store.freeableRevision;
  }

  eventAt({ revision, key, isDeletion }: ChangeCursor, meter: WorkMeter): KeyEvent | undefined {
    const version = isDeletion ? undefined : this.#store.putAt(key, revision);
    if (version === undefined && !isDeletion) return undefined;
    const pair = version === undefined ? deletedPair(key, revision) : this.#pair(key, version, meter);
    const previous =
      version?.createRevision === revision ? undefined : this.#pairBefore(key, revision, meter);
    meter.countItems(1);
    return { kind: isDeletion ? 'delete' : 'put', pair, previous };
  }

  #pair(key: ByteString, version: KeyVersion, meter: WorkMeter): KeyValue {
    if (version.chunk instanceof DiskValues) meter.countItems(DISK_UNITS);
    return this.#store.pair(key, version);
  }

  #pairBefore(key: ByteString, revision: number, meter: WorkMeter): KeyValue | undefined {
    if (!this.#range.prevKv || this.lacksPrevious(revision)) return undefined;
    const version = this.#store.versionAt(key, revision - 1);
    return version === undefined ? undefined : this.#pair(key, version, meter);
  }
}

const payloadBytes = ({ pair, previous }: KeyEvent) =>
  pair.key.length + pair.value.length + (previous?.value.length ?? 0);

function deletedPair(key: ByteString, modRevision: number): KeyValue {
  return { key, modRevision, createRevision: 0, version: 0, lease: 0n, value: NOTHING };
}
