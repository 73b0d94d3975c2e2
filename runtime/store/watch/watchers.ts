/** Tracks the watchers of a store, and wakes those that have events to read. */

import type { Clock } from '../../raft/clock/clock.ts';
import type { ChangeCursor } from '../change-history.ts';
import type { KeyValueStore } from '../key-value-store.ts';
import type { Steps, WorkMeter } from '../work-meter.ts';
import {
  type EventBatch,
  LargeRevision,
  type NextEvents,
  readEvents,
  type WatchedRange,
} from './change-reader.ts';
import { HistoryRetention, type LaggingWatcher, RETENTION_CHECK_MS } from './history-retention.ts';
import { type WatcherGroup, WatcherIndex } from './watcher-index.ts';

/** How many changes to dispatch per batch, which takes less than a millisecond. */
const DISPATCH_BATCH = 1000;

const never = (): boolean => false;

interface WatchersOptions {
  /** Returns the current store, which a restore replaces. */
  readonly store: () => KeyValueStore;
  /** Schedules low-priority work. If undefined, all work is done synchronously. */
  readonly later: ((work: () => void) => void) | undefined;
}

/**
 * A watcher is a range and a revision, without a queue: it reads events from the store's history when its
 * client is ready for them. So a slow client costs no memory, and misses nothing that is not compacted.
 * Watchers that have caught up wait in an index by key and range.
 */
export class Watchers {
  /** @internal Limits the time of {@link retainHistory}. Without it, no history is retained. */
  clock: Clock | undefined;
  readonly #options: WatchersOptions;
  readonly #index = new WatcherIndex<Watcher>();
  readonly #reader = new SharedReader();
  /** The next change to dispatch. Created lazily, and reset when the last watcher is closed. */
  #changes: ChangeCursor | undefined;
  #through: number;
  #isBehind = false;
  /** The compacted revision at the last {@link hurry}. */
  #urgentUpTo = 0;

  constructor(options: WatchersOptions) {
    this.#options = options;
    this.#through = options.store().readView.revision;
  }

  /** The number of open watchers. */
  get count(): number {
    return this.#index.size;
  }

  /** Every waiting watcher has read all its events up to this revision. */
  get through(): number {
    if (this.#index.size === 0) this.#through = this.#options.store().readView.revision;
    return this.#through;
  }

  /** The latest revision of the store. {@link through} lags behind it while changes are being dispatched. */
  get latest(): number {
    return this.#options.store().readView.revision;
  }

  /** The first revision whose changes are all available. Earlier ones are compacted. */
  get firstWatchable(): number {
    return this.#options.store().firstWatchable;
  }

  /**
   * Opens a watcher that starts at the revision `from`, which may be in the past or the future.
   *
   * @param onEvents Called when a key in the range of a waiting watcher changes. It must not read
   *   synchronously.
   * @param isQueued See {@link LaggingWatcher.isQueued}.
   */
  open(range: WatchedRange, from: number, onEvents: (watcher: Watcher) => void, isQueued = never): Watcher {
    // Changes are not dispatched while there are no watchers. So when the first watcher opens, the `through`
    // getter skips ahead to the current revision.
    this.#through = this.through;
    const wasWatchable = from >= this.firstWatchable || from > this.#through;
    // A spread here would make V8 create a hidden class for each watcher, which is slow.
    const { store } = this.#options;
    return new Watcher({
      store,
      index: this.#index,
      reader: this.#reader,
      range,
      from,
      wasWatchable,
      onEvents,
      isQueued,
    });
  }

  /**
   * @internal Call this before a compaction. Pins the history until the open watchers have read it. A watcher
   * reads its events a turn after they are applied, and a follower may apply them together with their
   * compaction. In etcd such a watcher misses nothing, because it gets each event when that is applied.
   */
  retainHistory(revision: number, onReleased: (store: KeyValueStore) => void): void {
    const { clock } = this;
    const store = this.#options.store();
    if (clock === undefined || revision <= store.compactRevision || revision > store.revision) return;
    const hold = store.hold();
    const retention = new HistoryRetention();
    const check = (): void => {
      // Watchers that wait are not known to lag before the dispatch has reached them.
      const isDispatching = this.through < Math.min(revision, this.latest);
      if (isDispatching || retention.goesOn(this.#watchersBehind(revision), revision <= this.#urgentUpTo))
        return void clock.startTimer(RETENTION_CHECK_MS, check);
      store.release(hold);
      onReleased(store);
    };
    check();
  }

  /** @internal Shortens the retention of the history that is compacted now, because its memory is awaited. */
  hurry(): void {
    this.#urgentUpTo = this.#options.store().compactRevision;
  }

  /** Call this after each command. */
  advance(): void {
    this.#reader.forget();
    if (this.#index.size === 0) this.#changes = undefined;
    else if (!this.#isBehind) this.#dispatch();
    // A cursor keeps its changes. Without one, a compaction could drop them before the dispatch continues.
    else this.#changes ??= this.#options.store().changesFrom(this.#through + 1);
  }

  /**
   * Call this when a restore has replaced the store. Wakes all watchers, which continue in the history of the
   * new store.
   */
  restart(): void {
    const next = this.#through + 1;
    this.#reader.forget();
    this.#changes = undefined;
    this.#through = this.#options.store().readView.revision;
    this.#index.takeAll((watcher) => watcher.wake(next));
  }

  /** Those that have yet to read up to `revision`, unless their next events are already lost. */
  #watchersBehind(revision: number): Watcher[] {
    const { freeableRevision } = this.#options.store();
    return [...this.#index.watchers].filter(
      ({ isWaiting, next }) => !isWaiting && next >= freeableRevision && next <= revision,
    );
  }

  #dispatch(): void {
    const store = this.#options.store();
    const { revision: now } = store.readView;
    if (now === this.#through) return;
    this.#changes ??= store.changesFrom(this.#through + 1);
    const changes = this.#changes;
    const { later } = this.#options;
    for (let left = DISPATCH_BATCH; changes.revision <= now; changes.advance()) {
      const { revision } = changes;
      this.#through = revision - 1;
      left -= 1;
      if (left < 0 && later !== undefined) {
        this.#isBehind = true;
        return later(() => this.#continue());
      }
      this.#index.take(changes, (watcher) => watcher.wake(revision));
    }
    this.#through = now;
  }

  #continue(): void {
    this.#isBehind = false;
    this.advance();
  }
}

/**
 * Remembers the last batch, because a change wakes all watchers of a range together. They then share one list
 * of events, which their transport can also encode once.
 */
class SharedReader {
  #last: { readonly next: NextEvents; readonly batch: EventBatch } | undefined;

  find(next: NextEvents): EventBatch | undefined {
    return this.#last !== undefined && isSameRead(this.#last.next, next) ? this.#last.batch : undefined;
  }

  *read(store: KeyValueStore, next: NextEvents, meter: WorkMeter): Steps<EventBatch | undefined> {
    const steps = readEvents(store, next, meter);
    const { done, value: batch } = steps.next();
    if (done !== true) {
      // A batch of several slices is not shared: a compaction may run in between.
      yield;
      return yield* steps;
    }
    // A large revision can be lost without a command, when a hold ends. The next read must find that out.
    this.#last = batch === undefined || batch.isLargeNext === true ? undefined : { next, batch };
    return batch;
  }

  /** Call this whenever the store changes. */
  forget(): void {
    this.#last = undefined;
  }
}

function isSameRead(one: NextEvents, other: NextEvents): boolean {
  const { range } = one;
  return (
    one.from === other.from &&
    one.until === other.until &&
    one.isStart === other.isStart &&
    one.wasWatchable === other.wasWatchable &&
    range.key === other.range.key &&
    range.rangeEnd === other.range.rangeEnd &&
    range.prevKv === other.range.prevKv &&
    range.withoutPuts === other.range.withoutPuts &&
    range.withoutDeletions === other.range.withoutDeletions &&
    range.mayMissDeletions === other.range.mayMissDeletions &&
    range.inOperationOrder === other.range.inOperationOrder
  );
}

interface WatcherOptions extends Pick<WatchersOptions, 'store'> {
  readonly index: WatcherIndex<Watcher>;
  readonly reader: SharedReader;
  readonly range: WatchedRange;
  readonly from: number;
  readonly wasWatchable: boolean;
  readonly onEvents: (watcher: Watcher) => void;
  readonly isQueued: () => boolean;
}

export class Watcher implements LaggingWatcher {
  readonly #options: WatcherOptions;
  readonly #group: WatcherGroup<Watcher>;
  /** The first revision whose events were not read yet. */
  #next: number;
  #large: LargeRevision | undefined;
  #hasRead = false;
  #isWaiting = false;
  #isClosed = false;

  constructor(options: WatcherOptions) {
    this.#options = options;
    this.#next = options.from;
    this.#group = options.index.open(options.range, this);
  }

  /** True if there is nothing to read until `onEvents` is called. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  get next(): number {
    return this.#next;
  }

  get pieceCount(): number {
    return this.#large?.pieceCount ?? 0;
  }

  get isQueued(): boolean {
    return this.#options.isQueued();
  }

  /**
   * Reads the next events. Yields whenever the meter is spent. Returns undefined if events were compacted
   * before they were read; the watcher must then be closed.
   *
   * @param until The last revision to read.
   */
  *read(meter: WorkMeter, until = Number.POSITIVE_INFINITY): Steps<EventBatch | undefined> {
    const store = this.#options.store();
    const { reader, range } = this.#options;
    const wasWatchable = this.#options.wasWatchable || this.#hasRead;
    const next = { range, from: this.#next, until, isStart: !this.#hasRead, wasWatchable };
    const batch = reader.find(next) ?? (yield* reader.read(store, next, meter));
    // `readLarge` would read another store than the one in which the large revision was found.
    if (batch?.isLargeNext === true && store !== this.#options.store()) return yield* this.read(meter, until);
    this.#hasRead = true;
    if (batch === undefined || this.#isClosed) return batch;
    this.#next = batch.through + 1;
    // A command or a restore may have run between two slices. Wait only if the batch reaches the latest
    // revision of the current store, or the wakeup for that change would be lost.
    this.#isWaiting = store === this.#options.store() && batch.through >= store.readView.revision;
    if (this.#isWaiting) this.#group.index.wait(this.#group, this);
    return batch;
  }

  /** Call it directly after a read that has ended with `isLargeNext`. */
  readLarge(): LargeRevision {
    this.#large = new LargeRevision(this.#options.store, this.#options.range, this.#next);
    return this.#large;
  }

  /** Continues after a large revision. Until then it counts as unread, so that a compaction waits for it. */
  pass({ revision }: LargeRevision): void {
    this.#large = undefined;
    this.#next = revision + 1;
  }

  /** Called by {@link Watchers} when a waiting watcher may have events at or after `revision`. */
  wake(revision: number): void {
    this.#isWaiting = false;
    this.#next = Math.max(this.#next, revision);
    this.#options.onEvents(this);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#options.index.close(this.#group, this);
  }
}
