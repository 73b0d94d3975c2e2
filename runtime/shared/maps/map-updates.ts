/**
 * Carries out the updates of maps. Those of one key that wait in this process at the same time take effect
 * together: each function gets the result of the one before. So many callers need few commands.
 */

import { RequestTooLargeError } from '../../raft/errors.ts';
import type { JobOutcome } from '../../raft/leadership/job-run.ts';
import { deletion, ifUnchanged, onlyKey, put, range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { revisionOf } from '../shared-store.ts';
import { decode, isSame, updatedValue } from './map-values.ts';
import type { MapStore, MapUpdate } from './shared-map.ts';

interface Update {
  readonly change: MapUpdate<unknown>;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** The value of a key in the map; no bytes and revision 0 if there is no such key. */
interface Found {
  readonly bytes: Uint8Array | undefined;
  readonly revision: number;
}

/** The call of a function with a value of the map. */
interface Call {
  readonly found: Found;
  readonly value: unknown;
  readonly result: unknown;
}

/** The functions that were called one after the other. */
interface Round {
  readonly updates: readonly Update[];
  readonly found: Found;
  /** Without those of functions that have returned a promise. */
  readonly outcomes: Map<Update, JobOutcome>;
}

const updatesByStore = new WeakMap<MapStore, MapUpdates>();

export class MapUpdates {
  readonly #store: MapStore;
  /** By key, while updates of the key are carried out. */
  readonly #waiting = new Map<ByteString, Update[]>();

  private constructor(store: MapStore) {
    this.#store = store;
  }

  /** All maps of a node share one object. */
  static of(store: MapStore): MapUpdates {
    const updates = updatesByStore.get(store) ?? new MapUpdates(store);
    updatesByStore.set(store, updates);
    return updates;
  }

  /** Settles as `update` of SharedMap does. */
  run(key: ByteString, change: MapUpdate<unknown>): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const update = { change, resolve, reject };
      const waiting = this.#waiting.get(key);
      if (waiting === undefined) void this.#runAll(key, [update]);
      else waiting.push(update);
    });
  }

  async #runAll(key: ByteString, waiting: Update[]): Promise<void> {
    this.#waiting.set(key, waiting);
    let updates: readonly Update[] = [];
    while (updates.length + waiting.length > 0) {
      // An update must see every change that was answered before its call, so the value is read after it.
      updates = [...updates, ...waiting.splice(0)];
      const outcomes = new Map<Update, JobOutcome>();
      try {
        const found = await this.#read(key);
        const bytes = this.#callAll(key, { updates, found, outcomes });
        updates = [...outcomes.keys()];
        if (!(await this.#replace(key, found, bytes))) continue;
        for (const [update, outcome] of outcomes) settle(update, outcome);
      } catch (error) {
        this.#fail(key, { updates, outcomes }, error);
      }
      updates = [];
    }
    this.#waiting.delete(key);
  }

  /**
   * Returns the value after all functions. A function that throws has no effect. Its error counts only if the
   * results of the others do, because it may follow from them.
   */
  #callAll(key: ByteString, { updates, found, outcomes }: Round): Uint8Array | undefined {
    let { bytes } = found;
    for (const update of updates) {
      try {
        const call = callWith({ ...found, bytes }, update.change);
        if (isPromise(call.result)) this.#runLater(key, update, bytes === found.bytes ? call : undefined);
        else {
          bytes = updatedValue(bytes, call.value, call.result);
          outcomes.set(update, { result: call.result });
        }
      } catch (error) {
        outcomes.set(update, { error });
      }
    }
    return bytes;
  }

  /**
   * A value may be too large because of one of the functions. And a function that has thrown had no part in
   * the command, so its outcome is not unknown. Both are called again alone.
   */
  #fail(key: ByteString, { updates, outcomes }: Omit<Round, 'found'>, error: unknown): void {
    const isShared = error instanceof RequestTooLargeError && updates.length > 1;
    for (const update of updates) {
      if (isShared || 'error' in (outcomes.get(update) ?? {})) this.#runLater(key, update);
      else update.reject(error);
    }
  }

  /** The others do not wait for a function that returns a promise, because it may wait for them. */
  #runLater(key: ByteString, update: Update, call?: Call): void {
    this.#repeat(key, update.change, call).then(update.resolve, update.reject);
  }

  async #repeat(key: ByteString, change: MapUpdate<unknown>, first?: Call): Promise<unknown> {
    for (let call = first; ; call = undefined) {
      const { found, value, result } = call ?? callWith(await this.#read(key), change);
      const next = await result;
      if (await this.#replace(key, found, updatedValue(found.bytes, value, next))) return next;
    }
  }

  async #read(key: ByteString): Promise<Found> {
    const answer = await this.#store.read(range(onlyKey(key)));
    revisionOf(answer);
    const pair = answer.kind === 'range' ? answer.kvs[0] : undefined;
    return { bytes: pair?.value, revision: pair?.modRevision ?? 0 };
  }

  /** Resolves with false if the key was changed meanwhile. */
  async #replace(key: ByteString, found: Found, bytes: Uint8Array | undefined): Promise<boolean> {
    if (isSame(found.bytes, bytes)) return true;
    const operation = bytes === undefined ? deletion(key) : put(key, bytes);
    const answer = await this.#store.change(ifUnchanged(key, found.revision, operation));
    revisionOf(answer);
    return answer.kind === 'txn' && answer.succeeded;
  }
}

function settle({ resolve, reject }: Update, outcome: JobOutcome): void {
  if ('error' in outcome) reject(outcome.error);
  else resolve(outcome.result);
}

function callWith(found: Found, change: MapUpdate<unknown>): Call {
  const value = found.bytes && decode(found.bytes);
  return { found, value, result: change(value) };
}

function isPromise(result: unknown): result is PromiseLike<unknown> {
  return typeof (result as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}
