/** The changes of a map that a reader has not seen yet: the latest one of each key. */

import type { KeyValue } from '../../store/answers.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyEvent } from '../../store/watch/change-reader.ts';
import type { RangeReader } from '../range-follower.ts';

export interface UnreadChange {
  readonly key: ByteString;
  /** Null if the key was deleted. */
  readonly value: Uint8Array | null;
}

/** The value of a key on this server; undefined if the key has changed since that revision. */
type ReadValue = (key: ByteString, revision: number) => Uint8Array | undefined;

interface Unread {
  readonly key: ByteString;
  /** Undefined if it is read from the store when the reader wants it. */
  readonly value: Uint8Array | null | undefined;
  /** True if the reader has not seen the key. */
  readonly isNew: boolean;
}

/** Beyond this size, only the keys of unread changes are kept. */
const MAX_UNREAD_BYTES = 4 * 1024 * 1024;
/** The approximate memory of a change without its key and value. */
const CHANGE_OVERHEAD_BYTES = 128;

const sizeOf = ({ key, value }: Unread) => CHANGE_OVERHEAD_BYTES + key.length + (value?.length ?? 0);

export class MapChanges implements RangeReader, AsyncIterable<UnreadChange> {
  readonly #readValue: ReadValue | undefined;
  readonly #unread = new Map<ByteString, Unread>();
  #unreadBytes = 0;
  /** The revision of each key that the reader has seen, or will see. */
  readonly #revisions = new Map<ByteString, number>();
  /** While all pairs are read again: the keys that were not among them so far. */
  #missing = new Set<ByteString>();
  #hasStopped = false;
  #wake: () => void = () => {};
  #onRoom: () => void = () => {};

  /** Without `readValue` every unread value is kept, so the source must wait for `room()`, or be bounded. */
  constructor(readValue?: ReadValue) {
    this.#readValue = readValue;
  }

  begin(): void {
    this.#missing = new Set(this.#revisions.keys());
  }

  pairs(pairs: readonly KeyValue[]): void {
    for (const pair of pairs) {
      this.#missing.delete(pair.key);
      if (this.#revisions.get(pair.key) !== pair.modRevision) this.#put(pair);
    }
    this.#wake();
  }

  end(): void {
    for (const key of this.#missing) this.#delete(key);
    this.#wake();
  }

  changes(events: readonly KeyEvent[]): void {
    for (const { kind, pair } of events) {
      if (kind === 'put') this.#put(pair);
      else this.#delete(pair.key);
    }
    this.#wake();
  }

  stopped(): void {
    this.#hasStopped = true;
    this.#wake();
  }

  room(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#isFull) this.#onRoom = resolve;
      else resolve();
    });
  }

  /** The number of changes that were not read. */
  get count(): number {
    return this.#unread.size;
  }

  /** The change that `take` returns next. */
  get next(): UnreadChange | undefined {
    for (const { key, value } of this.#unread.values()) {
      const found = value === undefined ? this.#readValue?.(key, this.#revisions.get(key) ?? 0) : value;
      if (found !== undefined) return { key, value: found };
      // The key has changed again, and that change is reported next.
      this.#forget(key);
    }
    return undefined;
  }

  /** The next change, if there is one now. */
  take(): UnreadChange | undefined {
    const change = this.next;
    if (change !== undefined) this.#forget(change.key);
    return change;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<UnreadChange, void, undefined> {
    while (!this.#hasStopped) {
      const change = this.take();
      if (change !== undefined) yield change;
      else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }

  get #isFull(): boolean {
    return this.#unreadBytes > MAX_UNREAD_BYTES;
  }

  #put({ key, value, modRevision }: KeyValue): void {
    const isNew = this.#unread.get(key)?.isNew ?? !this.#revisions.has(key);
    this.#revisions.set(key, modRevision);
    const isReadLater = this.#isFull && this.#readValue !== undefined;
    // The store may use the memory of the value again.
    this.#report({ key, value: isReadLater ? undefined : value.slice(), isNew });
  }

  #delete(key: ByteString): void {
    // The reader need not learn of a key that it has never seen.
    if (!this.#revisions.delete(key)) return;
    const isNew = this.#unread.get(key)?.isNew ?? false;
    // Keys that come and go would otherwise pile up behind a reader that has stalled.
    if (isNew && this.#isFull) this.#forget(key);
    else this.#report({ key, value: null, isNew });
  }

  /** The key keeps its position, so one that changes often does not keep the others from being read. */
  #report(change: Unread): void {
    const before = this.#unread.get(change.key);
    this.#unreadBytes += sizeOf(change) - (before === undefined ? 0 : sizeOf(before));
    this.#unread.set(change.key, change);
  }

  #forget(key: ByteString): void {
    this.#unreadBytes -= sizeOf(this.#unread.get(key) as Unread);
    this.#unread.delete(key);
    if (!this.#isFull) this.#onRoom();
  }
}
