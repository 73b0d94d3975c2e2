/** A map that is replicated to all processes of a cluster. Keys are strings; values are stored as JSON. */

import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../raft/option-checks.ts';
import { kindOf } from '../../raft/value-kinds.ts';
import { deletion, ifAbsent, ifEqual, onlyKey, put, range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyRange, KvCommand } from '../../store/requests.ts';
import type { KvResult } from '../../store/results.ts';
import { abortable, type CallOptions } from '../abort.ts';
import type { RangeReader } from '../range-follower.ts';
import { type SharedStore, throwIfRejected } from '../shared-store.ts';
import {
  checkName,
  type EntryRange,
  keyOfText,
  keyRangeOf,
  keysWith,
  prefixOf,
  textOfKey,
} from '../store-keys.ts';
import { MapChanges } from './map-changes.ts';
import { MapUpdates } from './map-updates.ts';
import { decode, encode } from './map-values.ts';

/** The subset of SharedStore that maps use. A node in a worker thread provides it, too. */
export interface MapStore extends Pick<SharedStore, 'read' | 'change'>, Partial<Pick<SharedStore, 'mapsOf'>> {
  follow(range: KeyRange, reader: RangeReader): { close(): void };
}

/** The subset of a node that maps use. */
export interface NodeWithStore {
  readonly sharedStore: MapStore;
}

export interface MapChange<Value> {
  readonly key: string;
  /** Undefined if the key was deleted. */
  readonly value: Value | undefined;
}

/** Computes the new value from the current one. `undefined` stands for a key that does not exist. */
export type MapUpdate<Value> = (
  value: Value | undefined,
) => Value | undefined | PromiseLike<Value | undefined>;

export interface MapWatchOptions {
  /** Ends the iteration, without an error. */
  readonly signal?: AbortSignal;
  /** Watches only this key. */
  readonly key?: string | undefined;
  /** Watches only the keys that start with this string. */
  readonly prefix?: string | undefined;
}

const watchOptions: TypesOf<MapWatchOptions> = { signal: 'any', key: 'any', prefix: 'any' };

/**
 * Returns the map with this name (1 to 1,024 bytes of UTF-8). A map exists on every server, and need not be
 * created or closed. Throws InvalidOptionsError if an argument is invalid. See docs/library/maps.md.
 */
export function openMap<Value>(node: NodeWithStore, name: string): SharedMap<Value> {
  checkName('the name of a map', name);
  if (node?.sharedStore === undefined)
    throw invalidArgument(
      `Cannot open the map "${name}": the node is ${kindOf(node)}. Pass the result of await openNode().`,
    );
  return new SharedMap(node.sharedStore, name);
}

/**
 * All methods except `watch` are linearizable, and each change is applied exactly once. A key has 1 to 1,024
 * bytes of UTF-8, and a change is limited to 4 MiB. The methods reject with InvalidOptionsError for an
 * invalid argument, and with the errors of the node's `propose` and `read`, whose `outcome` says whether a
 * retry is safe. Their last argument can have a `signal`.
 */
export class SharedMap<Value> {
  readonly name: string;
  readonly #store: MapStore;
  readonly #prefix: ByteString;
  readonly #updates: MapUpdates;

  constructor(store: MapStore, name: string, prefix = prefixOf('map', name)) {
    this.name = name;
    this.#store = store;
    this.#prefix = prefix;
    this.#updates = MapUpdates.of(store);
  }

  /** Resolves with the key's value, or undefined. Reflects every change acknowledged before this call. */
  async get(key: string, options?: CallOptions): Promise<Value | undefined> {
    const request = range(onlyKey(this.#keyOf(key)));
    const response = await abortable('get', options, (abort) => this.#store.read(request, abort));
    return this.#entriesIn(response).get(key);
  }

  /** A consistent snapshot of all entries, or of one page of them, sorted by key. */
  async entries(options: EntryRange & CallOptions = {}): Promise<Map<string, Value>> {
    const request = range(keyRangeOf(this.#prefix, options), { limit: options.limit ?? 0 });
    const { signal } = options;
    return this.#entriesIn(
      await abortable('entries', { signal }, (abort) => this.#store.read(request, abort)),
    );
  }

  /** Creates or overwrites the key. Rejects with InvalidOptionsError if JSON cannot represent the value. */
  async set(key: string, value: Value, options?: CallOptions): Promise<void> {
    throwIfRejected(await this.#change('set', put(this.#keyOf(key), encode(value)), options));
  }

  /** Resolves with true if the key existed. */
  async delete(key: string, options?: CallOptions): Promise<boolean> {
    const response = await this.#change('delete', deletion(this.#keyOf(key)), options);
    throwIfRejected(response);
    return response.kind === 'deleteRange' && response.deleted > 0;
  }

  /**
   * Sets the key to `next` if its value is `expected`, and resolves with whether it did. In both arguments,
   * `undefined` means that the key does not exist. Values are compared as JSON strings, so pass what `get`
   * returned, or an object with its properties in the same order.
   */
  async compareAndSet(
    key: string,
    expected: Value | undefined,
    next: Value | undefined,
    options?: CallOptions,
  ): Promise<boolean> {
    const name = this.#keyOf(key);
    const operation = next === undefined ? deletion(name) : put(name, encode(next));
    const command =
      expected === undefined
        ? ifAbsent(onlyKey(name), operation)
        : ifEqual(name, encode(expected), operation);
    const response = await this.#change('compareAndSet', command, options);
    throwIfRejected(response);
    return response.kind === 'txn' && response.succeeded;
  }

  /**
   * Atomically replaces the key's value with the result of `change`, and resolves with that result. As
   * argument and as result, `undefined` means that the key does not exist. If another process changes the key
   * concurrently, `change` is called again with the new value, so it should have no side effects. It may
   * return a promise. If it throws, the map is unchanged and the call rejects with the same error.
   */
  async update(key: string, change: MapUpdate<Value>, options?: CallOptions): Promise<Value | undefined> {
    const name = this.#keyOf(key);
    if (typeof change !== 'function')
      throw invalidArgument(
        `Cannot update the key "${key}": the change is ${kindOf(change)}. Pass a function that returns the new value.`,
      );
    const updating = abortable('update', options, (abort) =>
      this.#updates.run(name, change as MapUpdate<unknown>, abort),
    );
    return (await updating) as Value | undefined;
  }

  /**
   * Yields the entries of the local replica, and then each change. A slow reader may miss intermediate values
   * of a key, but never the latest one. Ends when `signal` is aborted or the node is stopped.
   */
  async *watch(options: MapWatchOptions = {}): AsyncGenerator<MapChange<Value>, void, undefined> {
    validateOptions('watch', options, watchOptions);
    const { signal } = options;
    validateSignal('watch', signal);
    const changes = new MapChanges();
    const follower = this.#store.follow(this.#watchedKeys(options), changes);
    // After an abort the caller may never resume the generator, in which case `finally` would not run.
    const end = () => {
      changes.stopped();
      follower.close();
    };
    signal?.addEventListener('abort', end);
    if (signal?.aborted) end();
    try {
      for await (const { key, value } of changes) {
        const text = textOfKey(key.slice(this.#prefix.length) as ByteString);
        yield { key: text, value: value === null ? undefined : decode(value) };
      }
    } finally {
      signal?.removeEventListener('abort', end);
      follower.close();
    }
  }

  #change(call: string, command: KvCommand, options: CallOptions | undefined): Promise<KvResult> {
    return abortable(call, options, (abort) => this.#store.change(command, abort));
  }

  #watchedKeys({ key, prefix = '' }: MapWatchOptions): KeyRange {
    if (key === undefined) return keysWith(prefix === '' ? this.#prefix : this.#keyOf(prefix));
    if (prefix !== '') throw invalidArgument('Cannot watch both a key and a prefix. Pass one of them.');
    return { key: this.#keyOf(key), rangeEnd: `${this.#keyOf(key)}\0` as ByteString };
  }

  #keyOf(key: string): ByteString {
    checkName(`a key of the map "${this.name}"`, key);
    return (this.#prefix + keyOfText(key)) as ByteString;
  }

  #entriesIn(response: KvResult): Map<string, Value> {
    throwIfRejected(response);
    const pairs = response.kind === 'range' ? response.kvs : [];
    return new Map(
      pairs.map(({ key, value }) => [
        textOfKey(key.slice(this.#prefix.length) as ByteString),
        decode<Value>(value),
      ]),
    );
  }
}
