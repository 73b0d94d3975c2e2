/** Reads the pairs of a range on this server, and then each change, without blocking the event loop. */

import type { Clock } from '../raft/clock/clock.ts';
import { decodeAnswer } from '../store/answer-encoding.ts';
import type { KeyValue } from '../store/answers.ts';
import { onlyKey, range as readRange } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { KeyValueMachine } from '../store/key-value-machine.ts';
import { DEFAULT_PAGE_BYTES, encodePage } from '../store/page-query.ts';
import { encodeRequest } from '../store/request-encoding.ts';
import type { KeyRange } from '../store/requests.ts';
import type { KeyEvent } from '../store/watch/change-reader.ts';
import type { Watcher } from '../store/watch/watchers.ts';
import { WorkMeter } from '../store/work-meter.ts';

const PAIRS_AT_A_TIME = 500;

export interface RangeReader {
  /** All pairs follow. Called again if changes were compacted before they were read. */
  begin(): void;
  pairs(pairs: readonly KeyValue[]): void;
  /** All pairs were read. */
  end(): void;
  changes(events: readonly KeyEvent[]): void;
  /** Resolves when the reader has room for more changes. A source in another thread waits for it. */
  room?(): Promise<void>;
  /** The node was stopped: nothing follows. */
  stopped?(): void;
}

export interface RangeFollowerDependencies {
  readonly localStore: KeyValueMachine;
  readonly clock: Pick<Clock, 'defer'>;
  readonly range: KeyRange;
  readonly reader: RangeReader;
  readonly onClosed: (follower: RangeFollower) => void;
}

export class RangeFollower {
  readonly #dependencies: RangeFollowerDependencies;
  #watcher: Watcher | null = null;
  #isClosed = false;

  constructor(dependencies: RangeFollowerDependencies) {
    this.#dependencies = dependencies;
    this.#begin();
  }

  /** Whether the reader has got all pairs, and now gets changes. */
  get hasReadPairs(): boolean {
    return this.#watcher !== null;
  }

  /** Whether the reader has got all pairs, and all changes up to this revision. */
  hasRead(revision: number): boolean {
    const { through } = this.#dependencies.localStore.watchers;
    return this.#watcher?.isWaiting === true && through >= revision;
  }

  /** The value of a key on this server; undefined if the key has changed since that revision. */
  valueAt(key: ByteString, revision: number): Uint8Array | undefined {
    const answer = decodeAnswer(this.#dependencies.localStore.query(encodeRequest(readRange(onlyKey(key)))));
    const pair = answer?.kind === 'range' ? answer.kvs[0] : undefined;
    return pair?.modRevision === revision ? pair.value : undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.#watcher?.close();
    this.#dependencies.onClosed(this);
  }

  /** To be called when the node has stopped. */
  stop(): void {
    this.close();
    this.#dependencies.reader.stopped?.();
  }

  #begin(): void {
    const { range, reader } = this.#dependencies;
    this.#watcher?.close();
    this.#watcher = null;
    reader.begin();
    this.#readPairs(range.key, 0);
  }

  /** Reads from `key` on, at the revision of the first part; 0 if this is the first part. */
  #readPairs(key: ByteString, revision: number): void {
    const { localStore, range, reader } = this.#dependencies;
    const request = readRange({ ...range, key }, { revision, limit: PAIRS_AT_A_TIME });
    const answer = decodeAnswer(localStore.query(encodePage(request, DEFAULT_PAGE_BYTES)));
    // The revision was compacted, or a snapshot has replaced the store.
    if (answer?.kind !== 'range') return this.#later(() => this.#begin());
    const at = revision === 0 ? answer.revision : revision;
    reader.pairs(answer.kvs);
    const last = answer.kvs.at(-1);
    if (answer.more && last !== undefined)
      return this.#later(() => this.#readPairs(`${last.key}\0` as ByteString, at));
    reader.end();
    const watched = { ...range, prevKv: false, withoutPuts: false, withoutDeletions: false };
    const onEvents = () => this.#later(() => this.#readChanges());
    this.#watcher = localStore.watchers.open(watched, at + 1, onEvents);
    this.#readChanges();
  }

  #readChanges(): void {
    const watcher = this.#watcher;
    if (watcher === null) return;
    const reading = watcher.read(new WorkMeter(Number.POSITIVE_INFINITY));
    let step = reading.next();
    while (step.done !== true) step = reading.next();
    if (step.value === undefined) return this.#begin();
    if (step.value.events.length > 0) this.#dependencies.reader.changes(step.value.events);
    if (!watcher.isWaiting) this.#later(() => this.#readChanges());
  }

  #later(work: () => void): void {
    this.#dependencies.clock.defer(() => {
      if (!this.#isClosed) work();
    });
  }
}
