/** A map that is replicated to all processes of a cluster. Keys are strings; values are stored as JSON. */

import { inCallersContext } from '../../base/async-context.ts';
import {
  invalidArgument,
  refuseExtraArguments,
  type TypesOf,
  validateOptions,
} from '../../base/option-checks.ts';
import { kindOf } from '../../base/value-kinds.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import type { PendingWrites } from '../../raft/requests/pending-writes.ts';
import { onlyKey, range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { Comparison, KeyRange, KvCommand, KvQuery, Operation } from '../../store/requests.ts';
import type { KeyValue, KvResult } from '../../store/results.ts';
import { abortable, type CallOptions, onAbort, refuseNumber } from '../abort.ts';
import { CallWindows } from '../call-window.ts';
import { KeyQueues } from '../key-queues.ts';
import { conditionHeld, type Write, writeInOrder } from '../key-writes.ts';
import type { RangeReader } from '../paged-follower.ts';
import { type SharedStore, throwIfRejected } from '../shared-store.ts';
import {
  abortableScanOptions,
  checkName,
  type EntryRange,
  keyRangeOf,
  keysWith,
  keyUnder,
  prefixOf,
  textUnder,
} from '../store-keys.ts';
import { bytesOf, decode, encode } from '../stored-values.ts';
import { END_OF_LISTING, MapChanges } from './map-changes.ts';
import { isPromise, type MapKeyspace, type MapUpdate, MapUpdates } from './map-updates.ts';

/** The subset of SharedStore that maps use. A node in a worker thread provides it, too. */
export interface MapStore extends Pick<SharedStore, 'read' | 'change'> {
  /** The maps of a typed machine. Only a member knows them. */
  mapsOf?(machine: string): readonly string[];
  /** @internal */
  readonly windows?: CallWindows;
  follow(range: KeyRange, reader: RangeReader): { close(): void };
}

/** The store's windows, or new ones for a stand-in that has none, as in a test. */
export const windowsOf = ({ windows }: MapStore): CallWindows =>
  windows ?? new CallWindows({ defer: (task) => void Promise.resolve().then(task), nowMs: () => 0 });

type Requests = Pick<SharedStore, 'read' | 'change'>;

/** The `MapUpdates` of each store. All its maps share that instance, and so its queues. */
const updatesByStore = new WeakMap<MapStore, MapUpdates>();

/** Wraps the store, so that the reads of all maps wait in one window, and their writes in another. */
function throughWindows(store: MapStore): Requests {
  const windows = windowsOf(store);
  const reads = windows.open<KvQuery, KvResult>('map reads', () => ({
    send: async (query, abort) => ({ result: await store.read(query, abort) }),
  }));
  const writes = windows.open<KvCommand, KvResult>('map writes', () => ({
    send: async (command, abort) => ({ result: await store.change(command, abort) }),
  }));
  return {
    read: (query, abort) => reads.run(query, sizeOf(query), abort),
    change: (command, abort) => writes.run(command, sizeOf(command), abort),
  };
}

function keyspaceOf({ read, change }: Requests, windows: CallWindows): MapKeyspace {
  return {
    queues: new KeyQueues(windows),
    prefix: '',
    change: (_key, command, abort) => change(command as KvCommand, abort).then(conditionHeldInStore),
    read: async (key, abort) => pairsIn(await read(range(onlyKey(key)), abort))[0],
  };
}

function conditionHeldInStore(response: KvResult): boolean {
  throwIfRejected(response);
  return conditionHeld(response);
}

function pairsIn(response: KvResult): readonly KeyValue[] {
  throwIfRejected(response);
  return response.kind === 'range' ? response.kvs : [];
}

/** The bytes of the keys and values. */
function sizeOf(request: KvCommand | KvQuery | Operation | Comparison): number {
  if ('success' in request)
    return [...request.comparisons, ...request.success].reduce((sum, part) => sum + sizeOf(part), 0);
  const value = 'value' in request && typeof request.value === 'object' ? request.value.length : 0;
  return value + ('key' in request ? request.key.length : 0);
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

export interface MapWatchOptions {
  /** Ends the iteration, without an error. */
  readonly signal?: AbortSignal;
  /** Watches only this key. */
  readonly key?: string | undefined;
  /** Watches only the keys that start with this string. */
  readonly prefix?: string | undefined;
  /** Called once, when the loop has taken all entries that the watch began with, even if there were none. */
  readonly onListed?: (() => void) | undefined;
}

const watchOptions: TypesOf<MapWatchOptions> = {
  signal: 'any',
  key: 'any',
  prefix: 'any',
  onListed: 'function',
};

/**
 * Returns the map with this name (1 to 1,024 bytes of UTF-8). A map exists on every server, and need not be
 * created or closed. Throws InvalidOptionsError if an argument is invalid. See docs/library/maps.md.
 */
export function openMap<Value>(node: NodeWithStore, name: string, ...extra: never[]): SharedMap<Value> {
  refuseExtraArguments('openMap', extra);
  checkName('the name of a map', name);
  if (node?.sharedStore === undefined)
    throw invalidArgument(
      `Cannot open the map "${name}": the node is ${kindOf(node)}. Pass the result of await openNode().`,
    );
  return new SharedMap(node.sharedStore, name);
}

/**
 * A replicated map. All methods except `watch` are linearizable, and each change is applied exactly once. A
 * key has 1 to 1,024 bytes of UTF-8, and a change is limited to 4 MiB. The methods reject with
 * InvalidOptionsError for an invalid argument, and with the errors of the node's `propose` and `read`, whose
 * `outcome` says whether a retry is safe. Their last argument can have a `signal`.
 */
export class SharedMap<Value> {
  readonly name: string;
  readonly #store: MapStore;
  readonly #requests: Requests;
  readonly #prefix: ByteString;
  readonly #updates: MapUpdates;
  readonly #writes: PendingWrites;

  constructor(store: MapStore, name: string, prefix = prefixOf('map', name)) {
    this.name = name;
    this.#store = store;
    this.#requests = throughWindows(store);
    this.#prefix = prefix;
    this.#updates = updatesByStore.get(store) ?? new MapUpdates(keyspaceOf(this.#requests, windowsOf(store)));
    updatesByStore.set(store, this.#updates);
    this.#writes = windowsOf(store).writes;
  }

  /** Resolves with the key's value, or undefined. Reflects every change acknowledged before this call. */
  async get(key: string, options?: CallOptions): Promise<Value | undefined> {
    const request = range(onlyKey(this.#keyOf(key)));
    const response = await abortable('get', options, (abort) => this.#requests.read(request, abort));
    return this.#entriesIn(response).get(key);
  }

  /** A consistent snapshot of all entries, or of one page of them, sorted by key. */
  async entries(options: EntryRange & CallOptions = {}): Promise<Map<string, Value>> {
    validateOptions('entries', options, abortableScanOptions);
    const { limit = 0, reverse, signal } = options;
    const sortOrder = reverse ? 'descend' : 'none';
    const request = range(keyRangeOf(this.#prefix, options), { limit, sortOrder });
    return this.#entriesIn(
      await abortable('entries', { signal }, (abort) => this.#requests.read(request, abort)),
    );
  }

  /** Creates or overwrites the key. Rejects with InvalidOptionsError if JSON cannot represent the value. */
  async set(key: string, value: Value, options?: CallOptions): Promise<void> {
    refuseNumber('set', options);
    await this.#write('set', { key: this.#keyOf(key), next: encode(value), condition: 'none' }, options);
  }

  /** Deletes the key, and resolves with true if it existed. */
  async delete(key: string, options?: CallOptions): Promise<boolean> {
    return await this.#write(
      'delete',
      { key: this.#keyOf(key), next: undefined, condition: 'exists' },
      options,
    );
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
    refuseNumber('compareAndSet', options);
    const write = { key: this.#keyOf(key), next: bytesOf(next), condition: { expected: bytesOf(expected) } };
    return await this.#write('compareAndSet', write, options);
  }

  /**
   * Atomically replaces the key's value with the result of `change`, and resolves with that result. As
   * argument and as result, `undefined` means that the key does not exist. If another process changes the key
   * concurrently, `change` is called again with the new value, so it should have no side effects. It may
   * return a promise. If it throws, the map is unchanged and the call rejects with the same error.
   * After a request timeout of conflicts, it is refused with RequestTimeoutError.
   */
  async update(key: string, change: MapUpdate<Value>, options?: CallOptions): Promise<Value | undefined> {
    refuseNumber('update', options);
    const name = this.#keyOf(key);
    if (typeof change !== 'function')
      throw invalidArgument(
        `Cannot update the key "${key}": the change is ${kindOf(change)}. Pass a function that returns the new value.`,
      );
    const inContext = inCallersContext(change as MapUpdate<unknown>);
    let releaseLocks = () => {};
    const run = (value: unknown) => {
      const result = inContext(value);
      // The function may now await a lock, so no lock may wait for it.
      if (isPromise(result)) releaseLocks();
      return result;
    };
    const updating = abortable('update', options, (abort) => this.#updates.update(name, run, abort));
    void this.#writes.track(new Promise<void>((resolve) => (releaseLocks = resolve)));
    return (await this.#writes.trackForClose(updating).finally(releaseLocks)) as Value | undefined;
  }

  /**
   * Yields the entries of the local replica, once that has reapplied its log, and then each change. A slow
   * reader may miss intermediate values of a key, but never the latest one. Ends when `signal` is aborted or
   * the node is stopped.
   */
  async *watch(options: MapWatchOptions = {}): AsyncGenerator<MapChange<Value>, void, undefined> {
    validateOptions('watch', options, watchOptions);
    const { signal, onListed } = options;
    validateSignal('watch', signal);
    const changes = new MapChanges({ marksListing: true });
    const follower = this.#store.follow(this.#watchedKeys(options), changes);
    // After an abort the caller may never resume the generator, in which case `finally` would not run.
    const end = () => {
      changes.stopped();
      follower.close();
    };
    const stopListening = onAbort(signal, end);
    if (signal?.aborted) end();
    const rejections: unknown[] = [];
    const fail = (error: unknown) => {
      rejections.push(error);
      end();
    };
    try {
      for await (const { key, value } of changes) {
        const text = textUnder(this.#prefix, key);
        // Not awaited, because the callback may wait for a change that this watch yields.
        if (key === END_OF_LISTING) Promise.resolve(onListed?.()).catch(fail);
        else yield { key: text, value: value === null ? undefined : decode(value) };
      }
      if (rejections.length > 0) throw rejections[0];
    } finally {
      stopListening();
      follower.close();
    }
  }

  #write(call: string, write: Write, options: CallOptions | undefined): Promise<boolean> {
    const { keyspace } = this.#updates;
    return this.#writes.track(abortable(call, options, (abort) => writeInOrder(keyspace, write, abort)));
  }

  #watchedKeys({ key, prefix = '' }: MapWatchOptions): KeyRange {
    if (key === undefined) return keysWith(prefix === '' ? this.#prefix : this.#keyOf(prefix));
    if (prefix !== '') throw invalidArgument('Cannot watch both a key and a prefix. Pass one of them.');
    return { key: this.#keyOf(key), rangeEnd: `${this.#keyOf(key)}\0` as ByteString };
  }

  #keyOf(key: string): ByteString {
    checkName(`a key of the map "${this.name}"`, key);
    return keyUnder(this.#prefix, key);
  }

  #entriesIn(response: KvResult): Map<string, Value> {
    const pairs = pairsIn(response);
    return new Map(pairs.map(({ key, value }) => [textUnder(this.#prefix, key), decode<Value>(value)]));
  }
}
