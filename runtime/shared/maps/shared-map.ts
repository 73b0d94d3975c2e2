/** A map that the processes of a cluster share. Keys are texts, and values are what JSON can express. */

import { formatValue } from '../../raft/format-value.ts';
import { refuseSignal } from '../../raft/leadership/job-arguments.ts';
import { invalidArgument, refuseOptions, type TypesOf } from '../../raft/option-checks.ts';
import { kindOf } from '../../raft/value-kinds.ts';
import type { KvAnswer } from '../../store/answers.ts';
import { deletion, ifAbsent, ifEqual, onlyKey, put, range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyRange } from '../../store/requests.ts';
import type { RangeFollower, RangeReader } from '../range-follower.ts';
import { revisionOf, type SharedStore } from '../shared-store.ts';
import { isName, keyOfText, keysWith, MAX_NAME_BYTES, prefixOf, textOfKey } from '../store-keys.ts';
import { MapChanges } from './map-changes.ts';
import { MapUpdates } from './map-updates.ts';
import { decode, encode } from './map-values.ts';

/** The part of the store that maps need. A node in another thread has it, too. */
export interface MapStore extends Pick<SharedStore, 'read' | 'change'> {
  follow(range: KeyRange, reader: RangeReader): { close(): void; valueAt?: RangeFollower['valueAt'] };
}

/** The part of a node that maps need. */
export interface NodeWithStore {
  readonly sharedStore: MapStore;
}

export interface MapChange<Value> {
  readonly key: string;
  /** Undefined if the key was deleted. */
  readonly value: Value | undefined;
}

/** Returns the new value for the present one. */
export type MapUpdate<Value> = (
  value: Value | undefined,
) => Value | undefined | PromiseLike<Value | undefined>;

export interface MapWatchOptions {
  /** Ends the loop. */
  readonly signal?: AbortSignal;
}

const watchOptions: TypesOf<MapWatchOptions> = { signal: 'any' };

/**
 * Opens the map with this name. It exists on every server, and need not be created or closed. Throws
 * InvalidOptionsError. See maps/README.md.
 */
export function openMap<Value>(node: NodeWithStore, name: string): SharedMap<Value> {
  refuseText('the name of a map', name);
  if (node?.sharedStore === undefined)
    throw invalidArgument(
      `Cannot open the map "${name}": the node is ${kindOf(node)}. Pass what openNode() has resolved with.`,
    );
  return new SharedMap(node.sharedStore, name);
}

/**
 * Each change takes effect once, on all servers. All methods reject as `propose` and `read` of the node do, and
 * with InvalidOptionsError.
 */
export class SharedMap<Value> {
  readonly name: string;
  readonly #store: MapStore;
  readonly #prefix: ByteString;
  readonly #updates: MapUpdates;

  constructor(store: MapStore, name: string) {
    this.name = name;
    this.#store = store;
    this.#prefix = prefixOf('map', name);
    this.#updates = MapUpdates.of(store);
  }

  /** Undefined if there is no such key. Reflects every change that was answered before this call. */
  async get(key: string): Promise<Value | undefined> {
    const answer = await this.#store.read(range(onlyKey(this.#keyOf(key))));
    return this.#entriesIn(answer).get(key);
  }

  /** All entries at one moment, in the order of their keys. */
  async entries(): Promise<Map<string, Value>> {
    return this.#entriesIn(await this.#store.read(range(keysWith(this.#prefix))));
  }

  async set(key: string, value: Value): Promise<void> {
    revisionOf(await this.#store.change(put(this.#keyOf(key), encode(value))));
  }

  /** Resolves with true if the key existed. */
  async delete(key: string): Promise<boolean> {
    const answer = await this.#store.change(deletion(this.#keyOf(key)));
    revisionOf(answer);
    return answer.kind === 'deleteRange' && answer.deleted > 0;
  }

  /**
   * Sets the key to `next` if its value is `expected`; `undefined` stands for a key that does not exist.
   * Resolves with true if it did. Values are equal if their JSON texts are: pass what `get` has returned, or an
   * object with its properties in the same order.
   */
  async compareAndSet(key: string, expected: Value | undefined, next: Value | undefined): Promise<boolean> {
    const name = this.#keyOf(key);
    const operation = next === undefined ? deletion(name) : put(name, encode(next));
    const command =
      expected === undefined
        ? ifAbsent(onlyKey(name), operation)
        : ifEqual(name, encode(expected), operation);
    const answer = await this.#store.change(command);
    revisionOf(answer);
    return answer.kind === 'txn' && answer.succeeded;
  }

  /**
   * Sets the key to what `change` returns for its present value, and resolves with that. `undefined` stands for
   * a key that does not exist, also as a result. If another process changes the key meanwhile, `change` is
   * called again with the new value, so it should do nothing else. It may return a promise. If it throws, the
   * map stays as it is, and the call rejects with the same error.
   */
  async update(key: string, change: MapUpdate<Value>): Promise<Value | undefined> {
    const name = this.#keyOf(key);
    if (typeof change !== 'function')
      throw invalidArgument(
        `Cannot update the key "${key}": the change is ${kindOf(change)}. Pass a function that returns the new value.`,
      );
    return (await this.#updates.run(name, change as MapUpdate<unknown>)) as Value | undefined;
  }

  /**
   * The entries of this server, and then each change. A slow reader misses intermediate values of a key, but
   * never the latest one. Ends when the node is stopped.
   */
  async *watch(options: MapWatchOptions = {}): AsyncGenerator<MapChange<Value>, void, undefined> {
    refuseOptions('watch', options, watchOptions);
    const { signal } = options;
    refuseSignal('watch', signal);
    const changes = new MapChanges((key, revision) => follower.valueAt?.(key, revision));
    const follower = this.#store.follow(keysWith(this.#prefix), changes);
    // After an abort the reader may never ask again, and then `finally` does not run.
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

  #keyOf(key: string): ByteString {
    refuseText(`a key of the map "${this.name}"`, key);
    return (this.#prefix + keyOfText(key)) as ByteString;
  }

  #entriesIn(answer: KvAnswer): Map<string, Value> {
    revisionOf(answer);
    const pairs = answer.kind === 'range' ? answer.kvs : [];
    return new Map(
      pairs.map(({ key, value }) => [
        textOfKey(key.slice(this.#prefix.length) as ByteString),
        decode<Value>(value),
      ]),
    );
  }
}

function refuseText(what: string, text: unknown): void {
  if (isName(text)) return;
  throw invalidArgument(
    `Cannot use ${formatValue(text)} as ${what}: it is a text of 1 to ${MAX_NAME_BYTES} bytes. Correct it.`,
  );
}
