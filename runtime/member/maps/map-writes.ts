/** Turns the writes of all maps of one process into commands, and keeps those to one key in order. */

import { type RaftError, RequestTooLargeError } from '../../base/errors.ts';
import { ignoreRejection } from '../../raft/effects/machine-result.ts';
import type { JobOutcome } from '../../raft/leadership/job-run.ts';
import { deletion, ifAbsent, ifEqual, ifUnchanged, onlyKey, put, range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KvCommand } from '../../store/requests.ts';
import type { Abort } from '../abort.ts';
import { isOutage, refusalAfter } from '../call-window.ts';
import { type SharedStore, throwIfRejected } from '../shared-store.ts';
import { decode, encode, isSame, updatedValue } from './map-values.ts';

export type Requests = Pick<SharedStore, 'read' | 'change'>;

/** Computes the new value from the current one. `undefined` stands for a key that does not exist. */
export type MapUpdate<Value> = (
  value: Value | undefined,
) => Value | undefined | PromiseLike<Value | undefined>;

/** A `set`, `delete` or `compareAndSet`. Undefined bytes stand for a key that does not exist. */
export interface Write {
  readonly key: ByteString;
  readonly next: Uint8Array | undefined;
  readonly condition: 'none' | 'exists' | { readonly expected: Uint8Array | undefined };
}

export const bytesOf = (value: unknown): Uint8Array | undefined =>
  value === undefined ? undefined : encode(value);

function commandOf({ key, next, condition }: Write): KvCommand {
  const operation = next === undefined ? deletion(key) : put(key, next);
  if (typeof condition === 'string') return operation;
  const { expected } = condition;
  return expected === undefined ? ifAbsent(onlyKey(key), operation) : ifEqual(key, expected, operation);
}

/** A write that waits for the updates before it. */
interface HeldWrite {
  readonly send: () => void;
  readonly reject: (error: unknown) => void;
}

interface Update {
  readonly change: MapUpdate<unknown>;
  readonly abort: Abort | undefined;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** The stored value of a key and its revision; undefined and 0 if the key does not exist. */
interface Found {
  readonly bytes: Uint8Array | undefined;
  readonly revision: number;
}

/** One call of an update function, with its argument and its result. */
interface Call {
  readonly found: Found;
  readonly value: unknown;
  readonly result: unknown;
}

/** A batch of updates, whose functions are called in sequence. */
interface Batch {
  readonly updates: readonly Update[];
  readonly found: Found;
  /** The result or error of each update. Omits updates whose function returned a promise. */
  readonly outcomes: Map<Update, JobOutcome>;
}

/**
 * Implements `SharedMap.update` as a compare-and-swap loop. Concurrent updates of one key in this process are
 * batched: each function gets the result of the previous one, and one command writes the final value.
 *
 * An update reads before it writes, so other writes to its key would pass it. So it begins when the earlier
 * ones have ended, and later ones are held until it has.
 */
export class MapWrites {
  readonly #store: Requests;
  /** The queued calls by key. A key has an entry while its updates are being processed. */
  readonly #waiting = new Map<ByteString, (Update | HeldWrite)[]>();
  /** By key, the writes that were passed to the window, and have not ended. */
  readonly #commands = new Map<ByteString, { count: number; onEnded?: () => void }>();

  constructor(store: Requests) {
    this.#store = store;
  }

  /** Settles like `SharedMap.update`. */
  update(key: ByteString, change: MapUpdate<unknown>, abort?: Abort): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const update = { change, abort, resolve, reject };
      const waiting = this.#waiting.get(key);
      if (waiting === undefined) void this.#runAll(key, [update]);
      else waiting.push(update);
    });
  }

  /** Resolves with whether the condition held. */
  write(write: Write, abort?: Abort): Promise<boolean> {
    const waiting = this.#waiting.get(write.key);
    if (waiting === undefined) return this.#send(write, abort);
    return new Promise((resolve, reject) =>
      waiting.push({ send: () => resolve(this.#send(write, abort)), reject }),
    );
  }

  /** Ends the calls that have not begun. */
  refuseWaiting(error: Error): void {
    for (const waiting of this.#waiting.values()) for (const { reject } of waiting.splice(0)) reject(error);
  }

  async #send(write: Write, abort: Abort | undefined): Promise<boolean> {
    const { key } = write;
    const commands = this.#commands.get(key) ?? { count: 0 };
    this.#commands.set(key, commands);
    commands.count += 1;
    try {
      const response = await this.#store.change(commandOf(write), abort);
      throwIfRejected(response);
      return response.kind === 'txn'
        ? response.succeeded
        : response.kind !== 'deleteRange' || response.deleted > 0;
    } finally {
      commands.count -= 1;
      if (commands.count === 0 && this.#commands.delete(key)) commands.onEnded?.();
    }
  }

  async #runAll(key: ByteString, waiting: (Update | HeldWrite)[]): Promise<void> {
    this.#waiting.set(key, waiting);
    let updates: readonly Update[] = [];
    while (updates.length + waiting.length > 0) {
      const commands = this.#commands.get(key);
      if (commands !== undefined) await new Promise<void>((resolve) => (commands.onEnded = resolve));
      // An update must see every change acknowledged before its call, so it never reuses a read that started
      // before that call.
      updates = [...updates, ...takeWhile(waiting, (call) => 'change' in call)];
      const heldCount = waiting.length;
      updates = await this.#runBatch(key, updates, (outage) => {
        // They would otherwise time out one after the other.
        for (const { reject } of waiting.splice(0, heldCount)) reject(refusalAfter(outage));
      });
      if (updates.length === 0) for (const { send } of takeWhile(waiting, (call) => 'send' in call)) send();
    }
    this.#waiting.delete(key);
  }

  /** Resolves with the updates that must run again, because another process has changed the key. */
  async #runBatch(key: ByteString, batch: readonly Update[], onOutage: (cause: RaftError) => void) {
    const outcomes = new Map<Update, JobOutcome>();
    let updates = batch;
    try {
      // A request that serves several updates must outlast the abort of one.
      const abort = updates.length === 1 ? updates[0]?.abort : undefined;
      const found = await this.#read(key, abort);
      updates = updates.filter((update) => update.abort?.aborted !== true);
      const bytes = this.#callAll(key, { updates, found, outcomes });
      updates = [...outcomes.keys()];
      for (const { abort: each } of updates) if (each !== undefined && each !== abort) each.commandCount += 1;
      if (!(await this.#compareAndSwap(key, found, bytes, abort))) return updates;
      for (const [update, outcome] of outcomes) settle(update, outcome);
    } catch (error) {
      this.#fail(key, { updates, outcomes }, error);
      if (isOutage(error)) onOutage(error);
    }
    return [];
  }

  /**
   * Calls the functions in sequence and returns the final value. A function that throws has no effect. Its
   * error is reported only if the batch commits, because the error may depend on the uncommitted results of
   * earlier functions.
   */
  #callAll(key: ByteString, { updates, found, outcomes }: Batch): Uint8Array | undefined {
    let { bytes } = found;
    for (const update of updates) {
      try {
        const call = callWith({ ...found, bytes }, update.change);
        if (isPromise(call.result)) {
          // A call that saw an uncommitted value is discarded, and its rejection must not crash the process.
          const isStale = bytes !== found.bytes;
          if (isStale) ignoreRejection(call.result);
          this.#runAlone(key, update, isStale ? undefined : call);
          continue;
        }
        bytes = updatedValue(bytes, call.value, call.result);
        outcomes.set(update, { result: call.result });
      } catch (error) {
        outcomes.set(update, { error });
      }
    }
    return bytes;
  }

  /**
   * Handles a failed batch. If the value was too large, each update is retried on its own, because a single
   * one may be to blame. An update whose function threw is also retried on its own: it contributed nothing to
   * the command, so the command's error does not apply to it.
   */
  #fail(key: ByteString, { updates, outcomes }: Omit<Batch, 'found'>, error: unknown): void {
    const isShared = error instanceof RequestTooLargeError && updates.length > 1;
    for (const update of updates) {
      if (isShared || 'error' in (outcomes.get(update) ?? {})) this.#runAlone(key, update);
      else update.reject(error);
    }
  }

  /**
   * Runs an update outside the batch. A batch never awaits an asynchronous function, which could deadlock by
   * awaiting another update of the same key.
   */
  #runAlone(key: ByteString, update: Update, call?: Call): void {
    this.#retryLoop(key, update, call).then(update.resolve, update.reject);
  }

  async #retryLoop(key: ByteString, { change, abort }: Update, first?: Call): Promise<unknown> {
    for (let call = first; ; call = undefined) {
      const { found, value, result } = call ?? callWith(await this.#read(key, abort), change);
      const next = await result;
      if (await this.#compareAndSwap(key, found, updatedValue(found.bytes, value, next), abort)) return next;
    }
  }

  async #read(key: ByteString, abort?: Abort): Promise<Found> {
    const response = await this.#store.read(range(onlyKey(key)), abort);
    throwIfRejected(response);
    const pair = response.kind === 'range' ? response.kvs[0] : undefined;
    return { bytes: pair?.value, revision: pair?.modRevision ?? 0 };
  }

  /** Resolves with false if the key has changed since it was read. */
  async #compareAndSwap(
    key: ByteString,
    found: Found,
    bytes: Uint8Array | undefined,
    abort?: Abort,
  ): Promise<boolean> {
    if (isSame(found.bytes, bytes)) return true;
    const operation = bytes === undefined ? deletion(key) : put(key, bytes);
    const response = await this.#store.change(ifUnchanged(key, found.revision, operation), abort);
    throwIfRejected(response);
    return response.kind === 'txn' && response.succeeded;
  }
}

/** Removes and returns the first items. */
function takeWhile<Item, Taken extends Item>(items: Item[], fits: (item: Item) => item is Taken): Taken[] {
  const end = items.findIndex((item) => !fits(item));
  return items.splice(0, end < 0 ? items.length : end) as Taken[];
}

function settle({ resolve, reject }: Update, outcome: JobOutcome): void {
  if ('error' in outcome) reject(outcome.error);
  else resolve(outcome.result);
}

function callWith(found: Found, change: MapUpdate<unknown>): Call {
  const value = found.bytes && decode(found.bytes);
  return { found, value, result: change(value) };
}

export function isPromise(result: unknown): result is PromiseLike<unknown> {
  return typeof (result as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}
