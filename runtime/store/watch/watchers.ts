/** The watchers of a store, and which of them have events to read. */
import type { ChangeCursor } from '../change-history.ts';
import type { KeyValueStore } from '../key-value-store.ts';
import type { Steps, WorkMeter } from '../work-meter.ts';
import { type EventBatch, readEvents, type WatchedRange } from './change-reader.ts';
import { type WatcherGroup, WatcherIndex } from './watcher-index.ts';

/** The number of changes to pass on at a time, which takes less than a millisecond. */
const CHANGES_AT_A_TIME = 1000;

export interface WatchersOptions {
  /** The present store. A restored snapshot replaces it. */
  readonly store: () => KeyValueStore;
  /** Calls `work` soon, after more urgent work. Undefined: all work is done at once. */
  readonly later: ((work: () => void) => void) | undefined;
}

/**
 * A watcher is a range and a revision, and has no queue: it reads its events from the history of the store
 * when its client can take them. So a slow client costs no memory, and misses nothing that is not compacted.
 * Watchers that have read everything wait in an index, by key and range.
 */
export class Watchers {
  readonly #options: WatchersOptions;
  readonly #index = new WatcherIndex<Watcher>();
  /** The next change to pass on; undefined before the first one after all watchers were closed. */
  #changes: ChangeCursor | undefined;
  #through: number;
  #isBehind = false;

  constructor(options: WatchersOptions) {
    this.#options = options;
    this.#through = options.store().moment.revision;
  }

  /** The number of open watchers. */
  get count(): number {
    return this.#index.size;
  }

  /** Each watcher that waits has read every event up to this revision. */
  get through(): number {
    if (this.#index.size === 0) this.#through = this.#options.store().moment.revision;
    return this.#through;
  }

  /** The revision of the store. {@link through} reaches it soon. */
  get latest(): number {
    return this.#options.store().moment.revision;
  }

  /** The first revision with all its changes: earlier ones were compacted. */
  get firstWatchable(): number {
    return this.#options.store().firstWatchable;
  }

  /**
   * Opens a watcher that begins with the changes of a revision, in the past or in the future.
   *
   * @param onEvents Called when the watcher waits and a key of its range has changed. It must not read at
   *   once.
   */
  open(range: WatchedRange, from: number, onEvents: (watcher: Watcher) => void): Watcher {
    // The first watcher need not be told about earlier changes.
    this.#through = this.through;
    return new Watcher({ ...this.#options, index: this.#index, range, from, onEvents });
  }

  /** To be called after each command. */
  advance(): void {
    if (this.#index.size === 0) this.#changes = undefined;
    else if (!this.#isBehind) this.#passOn();
  }

  /** To be called when another state has replaced the store. */
  restart(): void {
    const next = this.#through + 1;
    this.#changes = undefined;
    this.#through = this.#options.store().moment.revision;
    this.#index.takeAll((watcher) => watcher.wake(next));
  }

  #passOn(): void {
    const store = this.#options.store();
    const { revision: now } = store.moment;
    if (now === this.#through) return;
    this.#changes ??= store.changesFrom(this.#through + 1);
    const changes = this.#changes;
    const { later } = this.#options;
    for (let left = CHANGES_AT_A_TIME; changes.revision <= now; changes.advance()) {
      const { revision } = changes;
      this.#through = revision - 1;
      left -= 1;
      if (left < 0 && later !== undefined) {
        this.#isBehind = true;
        return later(() => this.#continue());
      }
      this.#index.take(changes.record.key, (watcher) => watcher.wake(revision));
    }
    this.#through = now;
  }

  #continue(): void {
    this.#isBehind = false;
    this.advance();
  }
}

interface WatcherOptions extends WatchersOptions {
  readonly index: WatcherIndex<Watcher>;
  readonly range: WatchedRange;
  readonly from: number;
  readonly onEvents: (watcher: Watcher) => void;
}

export class Watcher {
  readonly #options: WatcherOptions;
  readonly #group: WatcherGroup<Watcher>;
  /** The first revision whose events were not read yet. */
  #next: number;
  #hasRead = false;
  #isWaiting = false;
  #isClosed = false;

  constructor(options: WatcherOptions) {
    this.#options = options;
    this.#next = options.from;
    this.#group = options.index.open(options.range);
  }

  /** True if there is nothing to read until `onEvents` is called. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** The first revision whose events were not read yet. */
  get next(): number {
    return this.#next;
  }

  /**
   * Reads the next events. Yields whenever the meter is spent. Returns undefined if events were compacted
   * before they were read: the watcher must then be closed.
   *
   * @param until The last revision to read.
   */
  *read(meter: WorkMeter, until = Number.POSITIVE_INFINITY): Steps<EventBatch | undefined> {
    const store = this.#options.store();
    const next = { range: this.#options.range, from: this.#next, until, isStart: !this.#hasRead };
    const batch = yield* readEvents(store, next, meter);
    this.#hasRead = true;
    if (batch === undefined || this.#isClosed) return batch;
    this.#next = batch.through + 1;
    this.#isWaiting = store === this.#options.store() && batch.through >= store.moment.revision;
    if (this.#isWaiting) this.#group.waiting.add(this);
    return batch;
  }

  /** Called by {@link Watchers} when a waiting watcher may have events from `revision` on. */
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
