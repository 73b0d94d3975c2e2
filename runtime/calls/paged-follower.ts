/** Lists a key range in pages, and then reports its changes. Members and clients differ only in the reads. */

import type { Clock } from '../raft/clock/clock.ts';
import { range as readRange } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { KeyRange, RangeRequest } from '../store/requests.ts';
import type { KeyValue, RangeResult } from '../store/results.ts';
import type { KeyEvent } from '../store/watch/change-reader.ts';

const PAIRS_PER_PAGE = 1000;
/** The most that is held during a listing. Later changes are dropped; the next listing has their result. */
const MAX_HELD_BYTES = 32 * 1024 * 1024;
/** The approximate memory usage of an event without its key and value. */
const EVENT_OVERHEAD_BYTES = 256;

/** Returns the local value of a key, or undefined if the key has changed since `revision`. */
export type ReadValue = (key: ByteString, revision: number) => Uint8Array | undefined;

export interface RangeReader {
  /** True if the listing must not begin before a restarted server has reapplied its log. */
  readonly waitsForReplay?: boolean;
  /**
   * A full listing starts. Called again if changes were lost before they could be delivered. Only a source
   * with a local replica passes `readValue`. `clock` is that of the source.
   */
  begin(readValue?: ReadValue, clock?: Clock): void;
  /** True if the reader would discard the values of the next page, and get them from `readValue` later. */
  readonly readsValuesLater?: boolean;
  /** Receives a page of the listing. `keysOnly` is set only if `readsValuesLater` was. */
  pairs(pairs: readonly KeyValue[], keysOnly?: boolean): void;
  /** The listing is complete. No change comes before this. */
  end(): void;
  changes(events: readonly KeyEvent[]): void;
  /** Backpressure: resolves when the reader can take more. A source without a local replica waits for it. */
  room?(): Promise<void>;
  /** No further calls follow: the node or client has stopped, or a member has rejected it with `error`. */
  stopped?(error?: unknown): void;
}

export interface FollowerDependencies {
  readonly clock: Clock;
  readonly range: KeyRange;
  readonly reader: RangeReader;
  readonly onClosed: () => void;
}

/**
 * Passes a listing of the range to a reader, and then its changes. Each page is read at the latest revision,
 * so that neither a compaction nor a failover invalidates it. The reader gets the keys that existed at the
 * first page and still do at their own. The changes since the first page are pulled meanwhile, before they
 * are compacted, and are held until the reader has the last page.
 */
export abstract class PagedFollower<Dependencies extends FollowerDependencies> {
  protected readonly dependencies: Dependencies;
  protected readonly readValue?: ReadValue;
  protected isClosed = false;
  /** Set if changes were lost. Another listing must follow, but this one is finished first, or none might. */
  protected hasMissed = false;
  /** Makes `pull` check whether it should go on. */
  protected interrupt = () => {};
  /** The request for the next page: null after the last one, and undefined before the start. */
  #nextPage: RangeRequest | null | undefined;
  /** The revision of the first page. */
  #start = 0;
  /** The first key and the revision of each page that the changes have not passed yet. Both ascend. */
  #pages: { readonly key: ByteString; readonly revision: number }[] = [];
  readonly #held: (readonly KeyEvent[])[] = [];
  #heldBytes = 0;
  #pulling: Promise<void> | undefined;

  constructor(dependencies: Dependencies) {
    this.dependencies = dependencies;
  }

  /** Whether the reader has received the listing, and the changes that were held during it. */
  get hasReadPairs(): boolean {
    return this.#nextPage === null && this.#held.length === 0;
  }

  /** Starts the listing. Further calls do nothing. */
  start(): void {
    if (this.#nextPage === undefined) void this.#run();
  }

  close(): void {
    this.isClosed = true;
    this.interrupt();
    this.dependencies.onClosed();
  }

  /** Closes the follower, and tells the reader that no further calls follow. */
  stop(error?: unknown): void {
    this.close();
    this.dependencies.reader.stopped?.(error);
  }

  /** Reads a page and passes it to `addPage`. If it does not, it is called again. */
  protected abstract readPage(request: RangeRequest): Promise<void> | void;
  /** Passes the changes after `revision` to `addChanges`, until `isClosed` or `hasMissed` is set. */
  protected abstract pull(revision: number): Promise<void>;

  protected addPage(request: RangeRequest, { kvs, more, revision }: RangeResult): void {
    const { reader } = this.dependencies;
    if (this.#pulling === undefined) this.#start = revision;
    this.#pages.push({ key: request.key, revision });
    // A newer key comes with the changes. Here it could overtake an older one, such as a lock request.
    const existing = kvs.filter(({ createRevision }) => createRevision <= this.#start);
    reader.pairs(existing, request.keysOnly);
    if (!more) reader.end();
    this.#nextPage = more ? { ...request, key: `${kvs.at(-1)?.key}\0` as ByteString } : null;
    this.#pulling ??= this.pull(revision);
  }

  /** Delivers the changes, or holds them during a listing. `events` is undefined if they were compacted. */
  protected addChanges(events: readonly KeyEvent[] | undefined): void {
    if (events === undefined || this.#heldBytes > MAX_HELD_BYTES) this.hasMissed = true;
    else if (this.hasReadPairs) this.#deliver(events);
    else if (events.length > 0) this.#held.push(events.map((event) => this.#copy(event)));
  }

  async #run(): Promise<void> {
    const { clock, range, reader } = this.dependencies;
    while (!this.isClosed) {
      this.#nextPage = readRange(range, { limit: PAIRS_PER_PAGE });
      reader.begin(this.readValue, clock);
      while (!this.isClosed && !this.hasReadPairs) {
        if (this.#nextPage !== null) await this.readPage(this.#nextPage);
        // Two batches, because each turn may add one.
        else for (const events of this.#held.splice(0, 2)) this.#deliver(events);
        if (this.hasReadPairs) break;
        // With a local replica, a reader that is full keeps only the keys, and reads the values later.
        if (this.readValue === undefined) await reader.room?.();
        await new Promise<void>((resolve) => clock.defer(resolve));
      }
      this.#heldBytes = 0;
      await this.#pulling;
      this.#pulling = undefined;
      this.#pages = [];
      this.hasMissed = false;
    }
  }

  /** Copies an event that is to be held, because the store may reuse the buffer of its value. */
  #copy({ pair, ...event }: KeyEvent): KeyEvent {
    this.#heldBytes += EVENT_OVERHEAD_BYTES + pair.key.length + pair.value.length;
    return { ...event, pair: { ...pair, value: pair.value.slice() } };
  }

  #deliver(events: readonly KeyEvent[]): void {
    const news = events.filter((event) => !this.#isListed(event));
    // After a failover, held changes may be of another history than the later pages.
    if (news.length > 0 && !this.hasMissed) this.dependencies.reader.changes(news);
  }

  /** Whether a page has shown the result of this put or of a later change, so that the put would go back. */
  #isListed({ kind, pair }: KeyEvent): boolean {
    while (this.#pages[0] !== undefined && this.#pages[0].revision < pair.modRevision) this.#pages.shift();
    const [page] = this.#pages;
    return page !== undefined && page.key <= pair.key && kind === 'put' && pair.createRevision <= this.#start;
  }
}
