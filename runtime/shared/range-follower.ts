/** Lists a key range in the local store and then watches it, without blocking the event loop. */

import type { Clock } from '../raft/clock/clock.ts';
import { onlyKey, range as readRange } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { KeyValueMachine } from '../store/key-value-machine.ts';
import { DEFAULT_PAGE_BYTES, encodePage } from '../store/page-query.ts';
import { encodeRequest } from '../store/request-encoding.ts';
import type { KeyRange } from '../store/requests.ts';
import { decodeResult } from '../store/result-encoding.ts';
import type { KeyValue } from '../store/results.ts';
import type { EventBatch, KeyEvent } from '../store/watch/change-reader.ts';
import type { Watcher } from '../store/watch/watchers.ts';
import { WorkMeter } from '../store/work-meter.ts';

const PAIRS_PER_PAGE = 500;

/** Returns the local value of a key, or undefined if the key has changed since `revision`. */
export type ReadValue = (key: ByteString, revision: number) => Uint8Array | undefined;

export interface RangeReader {
  /**
   * A full listing starts. Called again if changes were compacted before they could be delivered. Only a
   * source with a local replica passes `readValue`.
   */
  begin(readValue?: ReadValue): void;
  /** True if the reader would discard the values of the next page, and get them from `readValue` later. */
  readonly readsValuesLater?: boolean;
  /** `keysOnly` is set only if `readsValuesLater` was. */
  pairs(pairs: readonly KeyValue[], keysOnly?: boolean): void;
  /** The listing is complete. */
  end(): void;
  changes(events: readonly KeyEvent[]): void;
  /** Backpressure: resolves when the reader can take more. A source in another thread waits for it. */
  room?(): Promise<void>;
  /** No further calls follow: the node or client has stopped, or a member has rejected it with `error`. */
  stopped?(error?: unknown): void;
}

export interface RangeFollowerDependencies {
  readonly localStore: KeyValueMachine;
  readonly clock: Pick<Clock, 'defer'>;
  readonly range: KeyRange;
  readonly reader: RangeReader;
  readonly onClosed: (follower: RangeFollower) => void;
}

/** Reads the watcher's next events in one time slice. Undefined if they were compacted. */
export function readBatch(watcher: Watcher): EventBatch | undefined {
  const meter = new WorkMeter(Number.POSITIVE_INFINITY);
  meter.refill();
  return watcher.read(meter).next().value as EventBatch | undefined;
}

export class RangeFollower {
  readonly #dependencies: RangeFollowerDependencies;
  #watcher: Watcher | null = null;
  #isClosed = false;

  constructor(dependencies: RangeFollowerDependencies) {
    this.#dependencies = dependencies;
    this.#begin();
  }

  /** Whether the listing is complete and the watch has started. */
  get hasReadPairs(): boolean {
    return this.#watcher !== null;
  }

  /** Whether the reader has received the listing, and all changes up to this revision. */
  hasRead(revision: number): boolean {
    const { through } = this.#dependencies.localStore.watchers;
    return this.#watcher?.isWaiting === true && through >= revision;
  }

  #valueAt(key: ByteString, revision: number): Uint8Array | undefined {
    const { localStore } = this.#dependencies;
    const { readable } = localStore;
    // A migration reads every row here, so avoid the cost of a query unless a command is partly applied.
    if (readable !== undefined) {
      const latest = readable.latest(key);
      return latest?.modRevision === revision ? readable.borrow(latest).slice() : undefined;
    }
    const response = decodeResult(localStore.query(encodeRequest(readRange(onlyKey(key)))));
    const pair = response?.kind === 'range' ? response.kvs[0] : undefined;
    return pair?.modRevision === revision ? pair.value : undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.#watcher?.close();
    this.#dependencies.onClosed(this);
  }

  /** Call when the node has stopped. */
  stop(): void {
    this.close();
    this.#dependencies.reader.stopped?.();
  }

  #begin(): void {
    const { range, reader } = this.#dependencies;
    this.#watcher?.close();
    this.#watcher = null;
    reader.begin((key, revision) => this.#valueAt(key, revision));
    this.#readPairs(range.key, 0);
  }

  /**
   * Reads the page that starts at `key`. All pages are read at the revision of the first one, for which
   * `revision` is 0 (the latest).
   */
  #readPairs(key: ByteString, revision: number): void {
    const { localStore, range, reader } = this.#dependencies;
    const keysOnly = reader.readsValuesLater === true;
    const request = readRange({ ...range, key }, { revision, limit: PAIRS_PER_PAGE, keysOnly });
    const response = decodeResult(localStore.query(encodePage(request, DEFAULT_PAGE_BYTES)));
    // The revision was compacted, or a snapshot has replaced the store.
    if (response?.kind !== 'range') return this.#later(() => this.#begin());
    const at = revision === 0 ? response.revision : revision;
    reader.pairs(response.kvs, keysOnly);
    const last = response.kvs.at(-1);
    if (response.more && last !== undefined)
      return this.#later(() => this.#readPairs(`${last.key}\0` as ByteString, at));
    reader.end();
    const watched = { ...range, prevKv: false, withoutPuts: false, withoutDeletions: false };
    const onEvents = () => this.#later(() => this.#readChanges());
    // Watch from the revision of the listing, so that no change made between its pages is missed.
    this.#watcher = localStore.watchers.open(watched, at + 1, onEvents);
    this.#readChanges();
  }

  #readChanges(): void {
    const watcher = this.#watcher;
    if (watcher === null) return;
    const batch = readBatch(watcher);
    if (batch === undefined) return this.#begin();
    if (batch.events.length > 0) this.#dependencies.reader.changes(batch.events);
    if (!watcher.isWaiting) this.#later(() => this.#readChanges());
  }

  #later(work: () => void): void {
    this.#dependencies.clock.defer(() => {
      if (!this.#isClosed) work();
    });
  }
}
