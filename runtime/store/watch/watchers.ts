/** Tracks the watchers of a store, and wakes those that have events to read. */

import type { Clock } from '../../raft/clock/clock.ts';
import type { ByteString } from '../byte-string.ts';
import type { ChangeCursor } from '../change-history.ts';
import type { KeyValueStore } from '../key-value-store.ts';
import { endOf } from '../range-arrangement.ts';
import type { KeyRange } from '../requests.ts';
import type { Steps, WorkMeter } from '../work-meter.ts';
import {
  type EventBatch,
  LargeRevision,
  type NextEvents,
  readEvents,
  type WatchedRange,
} from './change-reader.ts';
import { IntervalTree } from './interval-tree.ts';

/** How many changes to dispatch per batch, which takes less than a millisecond. */
const DISPATCH_BATCH = 1000;
/**
 * Compacted history is retained for two seconds: a client that does not read must not pin it, and a physical
 * compaction should end within etcdctl's five seconds. Checks are counted instead of time, so that a pause of
 * this process does not count against the watchers.
 */
const RETENTION_CHECKS = 20;
/** A large revision takes longer, so each of its pieces starts the two seconds again, for a minute. */
const MAX_RETENTION_CHECKS = 600;
const RETENTION_CHECK_MS = 100;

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
   */
  open(range: WatchedRange, from: number, onEvents: (watcher: Watcher) => void): Watcher {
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
    let [lastCheck, lastPieces] = [RETENTION_CHECKS, 0];
    const check = (count: number): void => {
      const behind = this.#watchersBehind(revision);
      const pieces = behind.reduce((sum, { pieceCount }) => sum + pieceCount, 0);
      if (pieces !== lastPieces) lastCheck = Math.min(count + RETENTION_CHECKS, MAX_RETENTION_CHECKS);
      lastPieces = pieces;
      if (count < lastCheck && (behind.length > 0 || this.through < revision))
        return void clock.startTimer(RETENTION_CHECK_MS, () => check(count + 1));
      store.release(hold);
      onReleased(store);
    };
    check(0);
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
      this.#index.take(changes.key, (watcher) => watcher.wake(revision));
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
}

export class Watcher {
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

  /** The first revision whose events were not read yet. */
  get next(): number {
    return this.#next;
  }

  /** How many pieces of the large revision at {@link next} were read. */
  get pieceCount(): number {
    return this.#large?.pieceCount ?? 0;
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
    if (this.#isWaiting) this.#group.waiting.add(this);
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
    this.#options.index.close(this.#options.range, this.#group, this);
  }
}

/** The watchers of one range. */
interface WatcherGroup<Watcher> {
  /** The watchers that have caught up and wait for the next change. */
  readonly waiting: Set<Watcher>;
  /** The number of open watchers, waiting or not. */
  open: number;
}

/**
 * Finds the watchers that are waiting for a key to change. A group stays in the index until its last watcher
 * is closed, so that a watcher can wait again without another insertion into the tree.
 */
class WatcherIndex<Watcher> {
  /** The open watchers, waiting or not. */
  readonly watchers = new Set<Watcher>();
  readonly #byKey = new Map<ByteString, WatcherGroup<Watcher>>();
  /** The groups for multi-key ranges, keyed by both ends. */
  readonly #byRange = new Map<string, WatcherGroup<Watcher>>();
  readonly #ranges = new IntervalTree<WatcherGroup<Watcher>>();

  /** The number of open watchers. */
  get size(): number {
    return this.watchers.size;
  }

  /** Registers a new watcher and returns its group. The watcher is not waiting yet. */
  open(range: KeyRange, watcher: Watcher): WatcherGroup<Watcher> {
    const isKey = range.rangeEnd === '';
    const known = isKey ? this.#byKey.get(range.key) : this.#byRange.get(nameOf(range));
    const group = known ?? { waiting: new Set(), open: 0 };
    group.open += 1;
    this.watchers.add(watcher);
    if (known !== undefined) return group;
    if (isKey) {
      this.#byKey.set(range.key, group);
    } else {
      this.#byRange.set(nameOf(range), group);
      this.#ranges.add(range.key, endOf(range.rangeEnd), group);
    }
    return group;
  }

  /** Unregisters a watcher. `group` must be the group of `range`. */
  close(range: KeyRange, group: WatcherGroup<Watcher>, watcher: Watcher): void {
    group.waiting.delete(watcher);
    group.open -= 1;
    this.watchers.delete(watcher);
    if (group.open > 0) return;
    if (range.rangeEnd === '') {
      this.#byKey.delete(range.key);
    } else {
      this.#byRange.delete(nameOf(range));
      this.#ranges.remove(range.key, group);
    }
  }

  /** Calls `wake` for all watchers that wait for this key, and removes them from the waiting sets. */
  take(key: ByteString, wake: (watcher: Watcher) => void): void {
    const group = this.#byKey.get(key);
    if (group !== undefined) takeFrom(group, wake);
    this.#ranges.visit(key, (each) => takeFrom(each, wake));
  }

  takeAll(wake: (watcher: Watcher) => void): void {
    for (const group of this.#byKey.values()) takeFrom(group, wake);
    for (const group of this.#byRange.values()) takeFrom(group, wake);
  }
}

function takeFrom<Watcher>({ waiting }: WatcherGroup<Watcher>, wake: (watcher: Watcher) => void): void {
  if (waiting.size === 0) return;
  for (const watcher of waiting) wake(watcher);
  waiting.clear();
}

const nameOf = ({ key, rangeEnd }: KeyRange) => `${key.length}:${key}${rangeEnd}`;
