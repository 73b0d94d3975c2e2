/** The `update` of all maps of one process: a compare-and-swap loop, in order with the key's other writes. */

import { defined } from '../../base/assert.ts';
import { RequestTimeoutError } from '../../base/errors.ts';
import { ignoreRejection } from '../../raft/effects/machine-result.ts';
import type { JobOutcome } from '../../raft/leadership/job-run.ts';
import { deletion, ifUnchanged, put } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyValue } from '../../store/results.ts';
import { type Abort, sendFor } from '../abort.ts';
import type { KeyQueue, QueuedCall, Runner } from '../key-queues.ts';
import { concernsValue, type Keyspace } from '../key-writes.ts';
import { decode, isSame, updatedValue } from '../stored-values.ts';

/** A keyspace whose reads also tell the revision of a key. */
export interface MapKeyspace extends Keyspace {
  read(key: ByteString, abort?: Abort): Promise<KeyValue | undefined>;
}

/** Computes the new value from the current one. `undefined` stands for a key that does not exist. */
export type MapUpdate<Value> = (
  value: Value | undefined,
) => Value | undefined | PromiseLike<Value | undefined>;

interface Update extends QueuedCall {
  readonly key: ByteString;
  readonly change: MapUpdate<unknown>;
  readonly resolve: (result: unknown) => void;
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
  /**
   * The result or error of each update. If its function returned a promise, an update is omitted if it runs
   * already, and has null if it must wait for the batch.
   */
  readonly outcomes: Map<Update, JobOutcome | null>;
}

/**
 * Runs the updates in the queue of a key. Consecutive ones are batched: each function gets the result of the
 * previous one, and one command writes the final value.
 */
export class MapUpdates implements Runner<Update> {
  readonly maxCalls = Number.POSITIVE_INFINITY;
  readonly keyspace: MapKeyspace;
  /** By key, the updates whose function has returned a promise. */
  readonly #asyncUpdates = new Map<ByteString, { pendingCount: number; doneCount: number }>();

  constructor(keyspace: MapKeyspace) {
    this.keyspace = keyspace;
  }

  /** Queues an update behind the earlier writes of its key. Settles like `SharedMap.update`. */
  update(key: ByteString, change: MapUpdate<unknown>, abort?: Abort): Promise<unknown> {
    const { queues, prefix } = this.keyspace;
    const calledMs = this.#nowMs;
    return new Promise((resolve, reject) =>
      queues.enqueue<Update>(prefix + key, { runner: this, key, change, abort, calledMs, resolve, reject }),
    );
  }

  async run(batch: readonly Update[], queue: KeyQueue): Promise<void> {
    const { key } = defined(batch[0]);
    const beganMs = this.#nowMs;
    const outcomes = new Map<Update, JobOutcome | null>();
    let updates = batch;
    try {
      const found = await this.#read(key, updates.length === 1 ? updates[0]?.abort : undefined);
      updates = updates.filter((update) => update.abort?.aborted !== true);
      const bytes = this.#callAll(key, { updates, found, outcomes });
      updates = [...outcomes.keys()];
      const sent = updates.filter((update) => outcomes.get(update) !== null);
      if (!(await sendFor(sent, (abort) => this.#compareAndSwap(key, found, bytes, abort))))
        return this.#retryAfterConflict(queue, updates);
      queue.conflictMs = undefined;
      for (const [update, outcome] of outcomes)
        if (outcome === null) update.resolve(this.#runAsync(key, update));
        else settle(update, outcome);
    } catch (error) {
      if (updates.length > 1 && concernsValue(error)) return queue.separate(updates);
      // A function that threw or waits has contributed nothing to the command, so the error is not its own.
      const hasNoPart = (update: Update) =>
        outcomes.has(update) && !('result' in (outcomes.get(update) ?? {}));
      for (const update of updates) if (!hasNoPart(update)) update.reject(error);
      queue.refuseAfter(error, beganMs);
      queue.separate(updates.filter(hasNoPart));
    }
  }

  get #nowMs(): number {
    return this.keyspace.queues.windows.clock.nowMs();
  }

  /**
   * Puts the updates back into the queue, but rejects those that have conflicted for a request timeout. The
   * time in the queue counts too, or each update of a long queue would take its own timeout.
   */
  #retryAfterConflict(queue: KeyQueue, updates: readonly Update[]): void {
    const { requestTimeoutMs } = queue.windows;
    const limitMs = this.#nowMs - requestTimeoutMs;
    queue.conflictMs ??= this.#nowMs;
    const late = queue.conflictMs > limitMs ? [] : updates.filter(({ calledMs }) => calledMs <= limitMs);
    for (const { reject } of late) reject(tooManyConflicts(requestTimeoutMs));
    queue.putBack(updates.slice(late.length));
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
        if (!isPromise(call.result)) {
          bytes = updatedValue(bytes, call.value, call.result);
          outcomes.set(update, { result: call.result });
        } else if (outcomes.size === 0) update.resolve(this.#runAsync(key, update, call));
        else {
          // It would overtake the earlier updates. So would it if they have changed nothing: after a conflict
          // they are called again. This call is discarded, and its rejection must not crash the process.
          ignoreRejection(call.result);
          outcomes.set(update, null);
        }
      } catch (error) {
        outcomes.set(update, { error });
      }
    }
    return bytes;
  }

  /**
   * Runs an update outside the queue. A batch never awaits an asynchronous function, which could deadlock by
   * awaiting another update of the same key.
   */
  async #runAsync(key: ByteString, { change, abort }: Update, first?: Call): Promise<unknown> {
    const { requestTimeoutMs } = this.keyspace.queues.windows;
    const own = this.#asyncUpdates.get(key) ?? { pendingCount: 0, doneCount: 0 };
    this.#asyncUpdates.set(key, own);
    own.pendingCount += 1;
    let burst: { endCount: number; doneCount: number; atMs: number } | undefined;
    try {
      for (let call = first; ; call = undefined) {
        const { found, value, result } = call ?? callWith(await this.#read(key, abort), change);
        const next = await result;
        if (await this.#compareAndSwap(key, found, updatedValue(found.bytes, value, next), abort)) {
          own.doneCount += 1;
          return next;
        }
        // The updates of a burst conflict with each other. That is no starvation while they succeed in turn.
        const [{ doneCount }, atMs] = [own, this.#nowMs];
        burst ??= { endCount: doneCount + own.pendingCount, doneCount, atMs };
        if (burst.doneCount < doneCount && doneCount < burst.endCount) burst = { ...burst, doneCount, atMs };
        if (atMs - burst.atMs >= requestTimeoutMs) throw tooManyConflicts(requestTimeoutMs);
      }
    } finally {
      own.pendingCount -= 1;
      if (own.pendingCount === 0) this.#asyncUpdates.delete(key);
    }
  }

  async #read(key: ByteString, abort?: Abort): Promise<Found> {
    const pair = await this.keyspace.read(key, abort);
    return { bytes: pair?.value, revision: pair?.modRevision ?? 0 };
  }

  /** Writes the bytes if they differ. Resolves with false if the key has changed since it was read. */
  async #compareAndSwap(
    key: ByteString,
    found: Found,
    bytes: Uint8Array | undefined,
    abort?: Abort,
  ): Promise<boolean> {
    if (isSame(found.bytes, bytes)) return true;
    const operation = bytes === undefined ? deletion(key) : put(key, bytes);
    return await this.keyspace.change(key, ifUnchanged(key, found.revision, operation), abort);
  }
}

const tooManyConflicts = (timeoutMs: number) =>
  new RequestTimeoutError(
    `Nothing was changed: the update has conflicted with other writes of its key for ${timeoutMs} ms. ` +
      'Try again, or let all writers of the key use update, so that they take turns.',
    'refused',
  );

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
