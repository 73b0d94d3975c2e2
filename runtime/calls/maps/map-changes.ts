/** Buffers the changes that a reader has not consumed yet, keeping only the latest one for each key. */

import { defined } from '../../base/assert.ts';
import { crc32 } from '../../base/checksum.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyValue } from '../../store/results.ts';
import type { KeyEvent } from '../../store/watch/change-reader.ts';
import type { RangeReader, ReadValue } from '../paged-follower.ts';
import { keyOfText } from '../store-keys.ts';

export interface UnreadChange {
  readonly key: ByteString;
  /** Null if the key was deleted. */
  readonly value: Uint8Array | null;
}

interface Unread {
  readonly key: ByteString;
  /** Null for a deletion. Undefined if the value is not buffered, and is read from the store on demand. */
  readonly value: Uint8Array | null | undefined;
  /** True if the reader has never seen the key. */
  readonly isNew: boolean;
}

/** Above this size, only the keys of further changes are buffered. */
const MAX_UNREAD_BYTES = 4 * 1024 * 1024;
/** The approximate memory usage of a change without its key and value. */
const CHANGE_OVERHEAD_BYTES = 128;
/** How long the loop of a reader may run before the event loop gets a turn. */
const SLICE_MS = 5;

/** The key of a marker that follows the first listing, with `marksListing`. No real key is empty. */
export const END_OF_LISTING = keyOfText('');

export const sizeOf = ({ key, value }: Unread | UnreadChange) =>
  CHANGE_OVERHEAD_BYTES + key.length + (value?.length ?? 0);

export class MapChanges implements RangeReader, AsyncIterable<UnreadChange> {
  readonly waitsForReplay = true;
  #clock: Clock | undefined;
  /** When the first change of this turn of the event loop was yielded. */
  #sliceStartMs: number | undefined;
  /** Reads local values. Without it all are buffered, so the source must be bounded or await `room()`. */
  #readValue: ReadValue | undefined;
  readonly #unread = new Map<ByteString, Unread>();
  /**
   * The keys that are taken next, in reverse order. A new iterator of `#unread` for each change would take
   * quadratic time, because it first skips the slots of all deleted keys.
   */
  #order: ByteString[] = [];
  #unreadBytes = 0;
  /** The `#versionOf` each key that the reader has seen, or will see. */
  readonly #revisions = new Map<ByteString, number>();
  /**
   * While the range is being listed again: the known keys that the listing has not returned yet. Keys that
   * remain here when the listing ends were deleted.
   */
  #missing = new Set<ByteString>();
  #hasStopped = false;
  #error: unknown;
  #wake: () => void = () => {};
  #onRoom: () => void = () => {};
  #marksListing: boolean;

  constructor({ marksListing = false } = {}) {
    this.#marksListing = marksListing;
  }

  begin(readValue?: ReadValue, clock?: Clock): void {
    this.#clock = clock;
    this.#readValue = readValue;
    this.#missing = new Set(this.#revisions.keys());
  }

  get readsValuesLater(): boolean {
    return this.#isFull && this.#readValue !== undefined;
  }

  pairs(pairs: readonly KeyValue[], keysOnly = false): void {
    for (const pair of pairs) {
      this.#missing.delete(pair.key);
      if (this.#revisions.get(pair.key) !== this.#versionOf(pair)) this.#put(pair, keysOnly);
    }
    this.#wake();
  }

  end(): void {
    for (const key of this.#missing) this.#delete(key);
    if (this.#marksListing) this.#report({ key: END_OF_LISTING, value: null, isNew: true });
    this.#marksListing = false;
    this.#wake();
  }

  changes(events: readonly KeyEvent[]): void {
    for (const { kind, pair } of events) {
      if (kind === 'put') this.#put(pair);
      else this.#delete(pair.key);
    }
    this.#wake();
  }

  stopped(error?: unknown): void {
    this.#error ??= error;
    this.#hasStopped = true;
    this.#wake();
  }

  room(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isFull) this.#onRoom = resolve;
      else resolve();
    });
  }

  /** The number of unread changes. */
  get count(): number {
    return this.#unread.size;
  }

  /** Removes and returns the next change, if there is one. */
  take(): UnreadChange | undefined {
    const [change] = this.takeWhile(() => true);
    return change;
  }

  /** Removes and yields changes as long as they fit. */
  *takeWhile(fits: (change: UnreadChange) => boolean): Generator<UnreadChange, void, undefined> {
    while (this.#unread.size > 0) {
      if (this.#order.length === 0) this.#order = [...this.#unread.keys()].reverse();
      const key = defined(this.#order.at(-1));
      // The key may have been dropped since `#order` was filled.
      const unread = this.#unread.get(key);
      const isReadNow = unread !== undefined && unread.value === undefined;
      const value = isReadNow ? this.#readValue?.(key, this.#revisions.get(key) ?? 0) : unread?.value;
      // Without a value, the key has changed again, and that change is reported next.
      const change = value === undefined ? undefined : { key, value };
      if (change !== undefined && !fits(change)) return;
      this.#order.pop();
      if (unread !== undefined) this.#forget(key);
      if (change !== undefined) yield change;
    }
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<UnreadChange, void, undefined> {
    while (!this.#hasStopped) {
      const change = this.count > 0 && this.#hasTime() ? this.take() : undefined;
      if (change !== undefined) yield change;
      else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
    if (this.#error !== undefined) throw this.#error;
  }

  /**
   * False once the reader has used its slice of this turn; the next turn wakes it. Promises alone never let
   * timers run, so a backlog would otherwise delay heartbeats and the renewals of locks.
   */
  #hasTime(): boolean {
    if (this.#clock === undefined) return true;
    if (this.#sliceStartMs !== undefined) return this.#clock.nowMs() - this.#sliceStartMs < SLICE_MS;
    this.#sliceStartMs = this.#clock.nowMs();
    this.#clock.defer(() => {
      this.#sliceStartMs = undefined;
      this.#wake();
    });
    return true;
  }

  get #isFull(): boolean {
    return this.#unreadBytes > MAX_UNREAD_BYTES;
  }

  /**
   * The revision. A client mixes in the value, because its next listing may come from a cluster that was
   * restored or created again, and has other values at the same revisions.
   */
  #versionOf({ modRevision, value }: KeyValue): number {
    return this.#readValue === undefined
      ? modRevision + crc32(value, 0, value.length) * 2 ** 20
      : modRevision;
  }

  #put(pair: KeyValue, lacksValue = false): void {
    const { key, value } = pair;
    const isNew = this.#unread.get(key)?.isNew ?? !this.#revisions.has(key);
    this.#revisions.set(key, this.#versionOf(pair));
    const isReadLater = lacksValue || this.readsValuesLater;
    // Copy the value, because the store may reuse its buffer.
    this.#report({ key, value: isReadLater ? undefined : value.slice(), isNew });
  }

  #delete(key: ByteString): void {
    // Do not report the deletion of a key that was never reported.
    if (!this.#revisions.delete(key)) return;
    const isNew = this.#unread.get(key)?.isNew ?? false;
    // Short-lived keys would otherwise pile up behind a stalled reader.
    if (isNew && this.#isFull) this.#forget(key);
    else this.#report({ key, value: null, isNew });
  }

  /** Queues a change for the reader. A key keeps its position, so a hot key cannot starve the others. */
  #report(change: Unread): void {
    const before = this.#unread.get(change.key);
    this.#unreadBytes += sizeOf(change) - (before === undefined ? 0 : sizeOf(before));
    this.#unread.set(change.key, change);
  }

  #forget(key: ByteString): void {
    this.#unreadBytes -= sizeOf(defined(this.#unread.get(key)));
    this.#unread.delete(key);
    if (!this.#isFull) this.#onRoom();
  }
}
