/** The state that a command or query sees. Changes stay in the draft until the command has returned. */

import { refuseExtraArguments, validateOptions } from '../../base/option-checks.ts';
import type { StateMap } from '../../calls/machines/machine-signatures.ts';
import { decodePlain, deepFreeze, encodePlain } from '../../calls/machines/plain-json.ts';
import {
  checkName,
  type EntryRange,
  keyRangeOf,
  keyUnder,
  scanOptions,
  textUnder,
} from '../../calls/store-keys.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { ChangedState, type StoredState } from './changed-state.ts';
import { ReadValues } from './read-values.ts';

/** A logged call is replayed with the checks that it has passed when it was first run. */
const loggedScanOptions = { ...scanOptions, from: 'text', to: 'text', signal: 'unlisted' } as const;

export class StateDraft extends ChangedState {
  access: 'write' | 'read' | 'ended';

  /**
   * Null for a logged call, which gets frozen values instead, as it did when it was first run. `ReadValues`
   * could refuse a call that succeeded then, and the replay would diverge.
   */
  readonly readValues: ReadValues | null;

  constructor(stored: StoredState, access: 'write' | 'read', isLogged = false) {
    super(stored);
    this.access = access;
    this.readValues = isLogged ? null : new ReadValues(access);
  }
}

/** A method gets `list` if it is a callback, as in `keys.forEach(jobs.delete, jobs)`. */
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
    return this.#open().count(this.#prefix);
  }

  get(key: string, extra?: unknown, list?: unknown): unknown {
    if (!Array.isArray(list)) this.#refuse('get', extra);
    return this.#valueAt(this.#keyOf(key));
  }

  has(key: string, extra?: unknown, list?: unknown): boolean {
    if (!Array.isArray(list)) this.#refuse('has', extra);
    return this.#bytesAt(this.#keyOf(key)) !== undefined;
  }

  set(key: string, value: unknown, extra?: unknown): void {
    this.#refuse('set', extra);
    if (value === undefined)
      throw new TypeError(`Cannot store undefined in ${this.#name}. Call delete() to remove a key.`);
    this.#change(key, value);
  }

  delete(key: string, extra?: unknown, list?: unknown): boolean {
    if (!Array.isArray(list)) this.#refuse('delete', extra);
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

  /** A logged call has ignored such an argument, and so must its replay. */
  #refuse(method: string, extra: unknown): void {
    if (extra !== undefined && this.#draft.readValues !== null)
      refuseExtraArguments(`${this.#name}.${method}`, [extra]);
  }

  #change(key: string, value: unknown): void {
    const bytes = value === undefined ? undefined : encodePlain(value, `The value for ${this.#name}`);
    const { access, readValues } = this.#open();
    if (access === 'read') throw new TypeError(`Cannot change ${this.#name} in a query. Use a command.`);
    const storedKey = this.#keyOf(key);
    readValues?.set(this.#name, storedKey, value);
    this.#draft.set(storedKey, bytes);
  }

  #keysIn(entries: EntryRange = {}): readonly ByteString[] {
    const draft = this.#open();
    validateOptions('entries', entries, draft.readValues === null ? loggedScanOptions : scanOptions);
    const { limit = Number.POSITIVE_INFINITY, reverse } = entries;
    return draft.keys(keyRangeOf(this.#prefix, entries), limit, reverse === true);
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
