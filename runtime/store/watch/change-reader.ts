/** Reads the changes to a key range from the store's history, always in whole revisions. */

import { defined } from '../../base/assert.ts';
import { type ByteString, keyAfter } from '../byte-string.ts';
import type { ChangeCursor } from '../change-history.ts';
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
/** The cost, in WorkMeter units, of skipping a change outside the range. */
const CHANGE_UNITS = 1 / 16;
/**
 * The cost of reading a value from a spill file. Files are in key order, so consecutive changes rarely share
 * a block.
 */
const DISK_UNITS = 20;
const NOTHING = new Uint8Array(0);

/** A change of one key. */
export interface KeyEvent {
  readonly kind: 'put' | 'delete';
  /** For a deletion, only the key and the revision are set. */
  readonly pair: KeyValue;
  /** The previous pair, if it was requested, existed, and is not compacted. */
  readonly previous: KeyValue | undefined;
}

export interface WatchedRange extends KeyRange {
  /** Add the previous pair to each event. */
  readonly prevKv: boolean;
  readonly withoutPuts: boolean;
  readonly withoutDeletions: boolean;
  /** Allows starting at the compacted revision, even though this server may not have its deletions. */
  readonly mayMissDeletions?: boolean;
  /** Delivers the events of a revision in the order of its operations, as etcd does. Default: key order. */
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
  /** Set by the read when it yields with more events than an ordinary batch has. */
  isLarge: boolean;
}

export interface EventBatch {
  /** Ordered by revision. A revision is never split across batches. */
  readonly events: readonly KeyEvent[];
  /** Every event up to this revision is in this batch or in an earlier one. */
  readonly through: number;
}

/**
 * Yields whenever the meter is spent. Returns undefined if the changes at `from` have been compacted. Memory
 * use is bounded by the batch limits plus the size of one revision.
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
  for (const changes = store.changesFrom(from); changes.revision <= now; changes.advance()) {
    if (changes.revision !== batch.revision) yield* batch.sortRevision(meter);
    if (!batch.advanceTo(changes.revision)) return batch.finish();
    if (meter.isSpent) {
      next.isLarge = batch.isFull;
      yield;
    }
    if (isCompacted(changes.revision)) return batch.finishCompacted();
    meter.countItems(CHANGE_UNITS);
    batch.add(changes, meter);
  }
  yield* batch.sortRevision(meter);
  batch.advanceTo(now + 1);
  return batch.finish();
}

class BatchBuilder {
  readonly #store: KeyValueStore;
  readonly #range: WatchedRange;
  readonly #end: ByteString | undefined;
  readonly #events: KeyEvent[] = [];
  readonly #from: number;
  /** The revision whose changes are being added, and the number of events before it. */
  #revision: number;
  #eventsBefore = 0;
  /** False if the events of the current revision are not in key order. */
  #isSorted = true;
  #bytes = 0;

  constructor(store: KeyValueStore, range: WatchedRange, from: number) {
    this.#store = store;
    this.#range = range;
    this.#end = range.rangeEnd === '' ? keyAfter(range.key) : endOf(range.rangeEnd);
    this.#from = from;
    this.#revision = from;
  }

  get revision(): number {
    return this.#revision;
  }

  get isFull(): boolean {
    return this.#events.length >= BATCH_EVENTS || this.#bytes >= BATCH_BYTES;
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
    const { isFull } = this;
    // The revisions in between have no events, so the batch covers them too.
    this.#revision = isFull ? this.#revision + 1 : revision;
    return !isFull;
  }

  add(changes: ChangeCursor, meter: WorkMeter): void {
    const { key, revision, isDeletion } = changes;
    if (key < this.#range.key || (this.#end !== undefined && key >= this.#end)) return;
    if (isDeletion ? this.#range.withoutDeletions : this.#range.withoutPuts) return;
    const version = isDeletion ? undefined : this.#store.putAt(key, revision);
    if (version === undefined && !isDeletion) return;
    const pair = version === undefined ? deletedPair(key, revision) : this.#pair(key, version, meter);
    const previous =
      version?.createRevision === revision ? undefined : this.#pairBefore(key, revision, meter);
    if (this.#events.length > this.#eventsBefore && key < defined(this.#events.at(-1)).pair.key)
      this.#isSorted = false;
    this.#events.push({ kind: isDeletion ? 'delete' : 'put', pair, previous });
    this.#bytes += key.length + pair.value.length + (previous?.value.length ?? 0);
    meter.countItems(1);
  }

  finish(): EventBatch {
    return { events: this.#events, through: this.#revision - 1 };
  }

  /** Drops the current revision: a compaction between two slices may have freed some of its changes. */
  finishCompacted(): EventBatch | undefined {
    this.#events.length = this.#eventsBefore;
    return this.#revision === this.#from ? undefined : this.finish();
  }

  #pair(key: ByteString, version: KeyVersion, meter: WorkMeter): KeyValue {
    if (version.chunk instanceof DiskValues) meter.countItems(DISK_UNITS);
    return this.#store.pair(key, version);
  }

  #pairBefore(key: ByteString, revision: number, meter: WorkMeter): KeyValue | undefined {
    if (!this.#range.prevKv || revision - 1 < this.#store.freeableRevision) return undefined;
    const version = this.#store.versionAt(key, revision - 1);
    return version === undefined ? undefined : this.#pair(key, version, meter);
  }
}

function deletedPair(key: ByteString, modRevision: number): KeyValue {
  return { key, modRevision, createRevision: 0, version: 0, lease: 0n, value: NOTHING };
}
