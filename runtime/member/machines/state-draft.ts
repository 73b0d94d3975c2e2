/** The state that a command or query sees. Changes stay in the draft until the command has returned. */

import type { ByteString } from '../../store/byte-string.ts';
import type { KeyRange } from '../../store/requests.ts';
import { checkName, type EntryRange, keyRangeOf, keysWith, keyUnder, textUnder } from '../store-keys.ts';
import { decodePlain, deepFreeze, encodePlain } from './plain-json.ts';
import { ReadValues } from './read-values.ts';

/** A map of a machine's state, as a query sees it. It is sorted by the UTF-8 bytes of its keys. */
export interface ReadonlyStateMap<Value> extends Iterable<[string, Value]> {
  readonly size: number;
  /** Changing the value in place refuses the call. `set` a changed copy. */
  get(key: string): Value | undefined;
  has(key: string): boolean;
  /** All entries, or one page of them. The server does nothing else meanwhile, so page a large map. */
  entries(range?: EntryRange): [string, Value][];
  keys(range?: EntryRange): string[];
  values(range?: EntryRange): Value[];
}

/** A map of a machine's state, as a command sees it. A key has 1 to 1,024 bytes of UTF-8. */
export interface StateMap<Value> extends ReadonlyStateMap<Value> {
  /** Changing the value in place afterwards refuses the call, unless it is set again. */
  set(key: string, value: Value): void;
  /** Returns true if the key existed. */
  delete(key: string): boolean;
}

/** The state before the command. */
export interface StoredState {
  get(key: ByteString): Uint8Array | undefined;
  /** The first `limit` keys of the range, in order. */
  keys(range: KeyRange, limit: number): readonly ByteString[];
  count(range: KeyRange): number;
}

/** A state, with changes that have not been written to it. */
export class ChangedState implements StoredState {
  /** The new value of each changed key; undefined for a deletion. */
  readonly changes: Map<ByteString, Uint8Array | undefined>;
  readonly stored: StoredState;

  constructor(stored: StoredState, changes: ChangedState['changes']) {
    this.stored = stored;
    this.changes = changes;
  }

  get sortedChanges(): [ByteString, Uint8Array | undefined][] {
    return [...this.changes].sort(([one], [other]) => (one < other ? -1 : 1));
  }

  get(key: ByteString): Uint8Array | undefined {
    return this.changes.has(key) ? this.changes.get(key) : this.stored.get(key);
  }

  keys(range: KeyRange, limit: number): readonly ByteString[] {
    const { stored, changes } = this;
    const changed = this.#changedIn(range);
    // Each change can hide one stored key, so read that many more.
    const kept = stored.keys(range, limit + changed.length).filter((key) => !changes.has(key));
    const written = changed.filter((key) => changes.get(key) !== undefined);
    return [...kept, ...written].sort().slice(0, limit);
  }

  count(range: KeyRange): number {
    const { stored, changes } = this;
    let count = stored.count(range);
    for (const key of this.#changedIn(range))
      count += Number(changes.get(key) !== undefined) - Number(stored.get(key) !== undefined);
    return count;
  }

  #changedIn({ key: start, rangeEnd }: KeyRange): readonly ByteString[] {
    return [...this.changes.keys()].filter((key) => key >= start && key < rangeEnd);
  }
}

export class StateDraft extends ChangedState {
  access: 'write' | 'read' | 'ended';

  /**
   * Null for a logged call, which gets frozen values instead, as it did when it was first run. `ReadValues`
   * could refuse a call that succeeded then, and the replay would diverge.
   */
  readonly readValues: ReadValues | null;

  constructor(stored: StoredState, access: 'write' | 'read', isLogged = false) {
    super(stored, new Map());
    this.access = access;
    this.readValues = isLogged ? null : new ReadValues(access);
  }

  /** By how many bytes the changes would grow the keys and values. Negative if they would shrink. */
  get growthBytes(): number {
    const sizeOf = (key: ByteString, value: Uint8Array | undefined) =>
      value ? key.length + value.length : 0;
    let bytes = 0;
    for (const [key, value] of this.changes) bytes += sizeOf(key, value) - sizeOf(key, this.stored.get(key));
    return bytes;
  }
}

export class DraftMap implements StateMap<unknown> {
  readonly #draft: StateDraft;
  readonly #name: string;
  readonly #prefix: ByteString;

  constructor(draft: StateDraft, name: string, prefix: ByteString) {
    this.#draft = draft;
    this.#name = name;
    this.#prefix = prefix;
  }

  get size(): number {
    return this.#open().count(keysWith(this.#prefix));
  }

  get(key: string): unknown {
    return this.#valueAt(this.#keyOf(key));
  }

  has(key: string): boolean {
    return this.#bytesAt(this.#keyOf(key)) !== undefined;
  }

  set(key: string, value: unknown): void {
    if (value === undefined)
      throw new TypeError(`Cannot store undefined in ${this.#name}. Call delete() to remove a key.`);
    this.#change(key, value);
  }

  delete(key: string): boolean {
    const existed = this.has(key);
    this.#change(key, undefined);
    return existed;
  }

  entries(range?: EntryRange): [string, unknown][] {
    return this.#keysIn(range).map((key) => [this.#textOf(key), this.#valueAt(key)]);
  }

  keys(range?: EntryRange): string[] {
    return this.#keysIn(range).map((key) => this.#textOf(key));
  }

  values(range?: EntryRange): unknown[] {
    return this.#keysIn(range).map((key) => this.#valueAt(key));
  }

  [Symbol.iterator](): Iterator<[string, unknown]> {
    return this.entries().values();
  }

  /** A callback that outlives its command would read a stale state, and its writes would be lost. */
  #open(): StateDraft {
    if (this.#draft.access !== 'ended') return this.#draft;
    throw new TypeError(`Cannot use ${this.#name} after the command or query has returned.`);
  }

  #change(key: string, value: unknown): void {
    const bytes = value === undefined ? undefined : encodePlain(value, `The value for ${this.#name}`);
    const { access, changes, readValues } = this.#open();
    if (access === 'read') throw new TypeError(`Cannot change ${this.#name} in a query. Use a command.`);
    const storedKey = this.#keyOf(key);
    readValues?.set(this.#name, storedKey, value);
    changes.set(storedKey, bytes);
  }

  #keysIn(entries: EntryRange = {}): readonly ByteString[] {
    const draft = this.#open();
    const { limit, ...range } = keyRangeOf(this.#prefix, entries);
    return draft.keys(range, limit);
  }

  #bytesAt(key: ByteString): Uint8Array | undefined {
    return this.#open().get(key);
  }

  #valueAt(key: ByteString): unknown {
    const bytes = this.#bytesAt(key);
    const value = bytes && decodePlain(bytes);
    const { readValues } = this.#draft;
    if (readValues === null) return deepFreeze(value);
    // The command would get the value without that change, even if it sets it again later.
    readValues.throwIfChangedAfterSet(key);
    readValues.add(this.#name, value);
    return value;
  }

  #keyOf(key: string): ByteString {
    checkName(`a key of ${this.#name}`, key);
    return keyUnder(this.#prefix, key);
  }

  #textOf(key: ByteString): string {
    return textUnder(this.#prefix, key);
  }
}
