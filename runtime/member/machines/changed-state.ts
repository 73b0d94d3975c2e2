/** A state with changes laid over it. The cost of a scan or a count does not grow with the changes. */

import { defined } from '../../base/assert.ts';
import { rangeAfter } from '../../store/build-requests.ts';
import { type ByteString, keyAfter } from '../../store/byte-string.ts';
import { mergeKeys, OrderedKeys } from '../../store/ordered-keys.ts';
import type { KeyRange } from '../../store/requests.ts';

export interface StoredState {
  get(key: ByteString): Uint8Array | undefined;
  /** The first `limit` keys of the range; with `reverse`, the last ones in descending order. */
  keys(range: KeyRange, limit: number, reverse: boolean): readonly ByteString[];
  /** The number of keys with this prefix. */
  count(prefix: ByteString): number;
}

export const EMPTY_STATE: StoredState = { get: () => undefined, keys: () => [], count: () => 0 };

/** Limits the stored keys that a scan reads in vain when it jumps over changed ones. */
const MAX_KEYS_AT_A_TIME = 128;

/** For a stored key that was changed, a later one in a scan's order, up to which all were changed. */
type Jumps = Map<ByteString, ByteString>;

/** The indexes are built on first use, because most commands neither scan nor count. */
export class ChangedState implements StoredState {
  readonly #changes = new Map<ByteString, Uint8Array | undefined>();
  #stored: StoredState;
  /** The changed keys that have a value. */
  #written: OrderedKeys | undefined;
  /** By prefix. Like the jumps, they hold only until the stored state changes. */
  #counts: Map<ByteString, number> | undefined;
  #jumps: { readonly up: Jumps; readonly down: Jumps } | undefined;

  constructor(stored: StoredState) {
    this.#stored = stored;
  }

  /** The new value of each changed key; undefined for a deletion. */
  get changes(): ReadonlyMap<ByteString, Uint8Array | undefined> {
    return this.#changes;
  }

  get sortedChanges(): [ByteString, Uint8Array | undefined][] {
    return [...this.#changes].sort(([one], [other]) => (one < other ? -1 : 1));
  }

  /** By how many bytes the changes would grow the keys and values. Negative if they would shrink. */
  get growthBytes(): number {
    const sizeOf = (key: ByteString, value: Uint8Array | undefined) =>
      value ? key.length + value.length : 0;
    let bytes = 0;
    for (const [key, value] of this.#changes)
      bytes += sizeOf(key, value) - sizeOf(key, this.#stored.get(key));
    return bytes;
  }

  /** Lays the changes over another state. Call it before a read if the stored state may have changed. */
  rebase(stored: StoredState): void {
    this.#stored = stored;
    this.#counts = undefined;
    this.#jumps = undefined;
  }

  /** Undefined deletes the key. */
  set(key: ByteString, value: Uint8Array | undefined): void {
    if (this.#counts !== undefined)
      for (const [prefix, count] of this.#counts)
        if (key.startsWith(prefix)) this.#counts.set(prefix, count + countOf(value) - countOf(this.get(key)));
    if (value === undefined) this.#written?.remove(key, keyAfter(key));
    else if (this.#written !== undefined && this.#changes.get(key) === undefined) this.#written.insert(key);
    this.#changes.set(key, value);
  }

  /** Drops a change that the stored state now has. Call `rebase` before the next read. */
  forget(key: ByteString): void {
    this.#written?.remove(key, keyAfter(key));
    this.#changes.delete(key);
  }

  get(key: ByteString): Uint8Array | undefined {
    return this.#changes.has(key) ? this.#changes.get(key) : this.#stored.get(key);
  }

  keys(range: KeyRange, limit: number, reverse: boolean): readonly ByteString[] {
    if (this.#changes.size === 0) return this.#stored.keys(range, limit, reverse);
    if (this.#written === undefined) {
      this.#written = new OrderedKeys();
      for (const [key, value] of this.#changes) if (value !== undefined) this.#written.insert(key);
    }
    const written = this.#written.scan(range.key, range.rangeEnd, limit, reverse);
    const kept = this.#unchangedKeys(range, limit, reverse);
    if (!reverse) return mergeKeys(kept, written, limit);
    return mergeKeys(kept.reverse(), written.reverse()).slice(-limit).reverse();
  }

  count(prefix: ByteString): number {
    this.#counts ??= new Map();
    let count = this.#counts.get(prefix);
    if (count !== undefined) return count;
    count = this.#stored.count(prefix);
    for (const [key, value] of this.#changes)
      if (key.startsWith(prefix)) count += countOf(value) - countOf(this.#stored.get(key));
    this.#counts.set(prefix, count);
    return count;
  }

  /**
   * The first stored keys without a change. Later scans jump over each run of changed keys that this one has
   * passed. Otherwise a loop that deletes the first key would pass all that it has deleted, every time.
   */
  #unchangedKeys(range: KeyRange, limit: number, reverse: boolean): ByteString[] {
    this.#jumps ??= { up: new Map(), down: new Map() };
    const jumps = reverse ? this.#jumps.down : this.#jumps.up;
    const kept: ByteString[] = [];
    // The changed keys since the last unchanged one, and the key up to which the scan has got.
    const run: ByteString[] = [];
    let last: ByteString | undefined;
    const endRun = () => {
      while (run.length > 0) jumps.set(defined(run.pop()), defined(last));
    };
    const visit = (key: ByteString) => {
      if (last !== undefined && (reverse ? key >= last : key <= last)) return;
      if (this.#changes.has(key)) run.push(key);
      else {
        endRun();
        kept.push(key);
      }
      last = jumps.get(key) ?? key;
    };
    for (let wanted = limit; kept.length < limit; wanted *= 2) {
      const count = Math.min(wanted, MAX_KEYS_AT_A_TIME);
      const keys = this.#stored.keys(last ? rangeAfter(range, last, reverse) : range, count, reverse);
      for (const key of keys) if (kept.length < limit) visit(key);
      if (keys.length < count) break;
    }
    endRun();
    return kept;
  }
}

const countOf = (value: Uint8Array | undefined) => (value === undefined ? 0 : 1);
