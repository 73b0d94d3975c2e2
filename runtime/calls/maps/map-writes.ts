/** Turns the writes of all maps of one process into commands, and keeps those to one key in order. */

import { defined } from '../../base/assert.ts';
import { RequestTimeoutError, RequestTooLargeError, StoreFullError } from '../../base/errors.ts';
import { ignoreRejection } from '../../raft/effects/machine-result.ts';
import type { JobOutcome } from '../../raft/leadership/job-run.ts';
import { deletion, ifUnchanged, onlyKey, put, range } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KvResult } from '../../store/results.ts';
import { type Abort, sendFor } from '../abort.ts';
import { type CallWindows, endOfBurstMs, isOutage, refusalAfter } from '../call-window.ts';
import { type SharedStore, throwIfRejected } from '../shared-store.ts';
import { decode, encode, isSame, updatedValue } from './map-values.ts';
import { areRivals, commandOf, holdsFor, isComparison, merge, sizeOf, type Write } from './merged-writes.ts';

export type Requests = Pick<SharedStore, 'read' | 'change'>;

/** Computes the new value from the current one. `undefined` stands for a key that does not exist. */
export type MapUpdate<Value> = (
  value: Value | undefined,
) => Value | undefined | PromiseLike<Value | undefined>;

export const bytesOf = (value: unknown): Uint8Array | undefined =>
  value === undefined ? undefined : encode(value);

/** Bounds the promises that one response settles, and the work that a failed condition wastes. */
const MAX_MERGED_WRITES = 1024;

/** A call that waits for those before it on its key. */
interface Queued<Result> {
  readonly abort: Abort | undefined;
  readonly calledMs: number;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
  /** Set if it has shared a command whose error may be the fault of another call. */
  isAlone?: boolean;
}

interface HeldWrite extends Queued<boolean> {
  readonly write: Write;
}

interface Update extends Queued<unknown> {
  readonly change: MapUpdate<unknown>;
}

/** The calls of one key. */
interface KeyQueue {
  readonly key: ByteString;
  /** None of them has had an effect. */
  waiting: (Update | HeldWrite)[];
  /** A compare-and-set that has succeeded, and is settled after the next command. */
  winner?: HeldWrite | undefined;
  /** The time of the first conflict since an update last succeeded. */
  conflictMs?: number | undefined;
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
 * Each key has one command in flight, because a leader that hands over or fails makes commands start again,
 * in any order. The calls that wait behind it share the next command.
 *
 * `update` is a compare-and-swap loop. Consecutive updates are batched: each function gets the result of the
 * previous one, and one command writes the final value.
 */
export class MapWrites {
  readonly #store: Requests;
  readonly #windows: CallWindows;
  /** A key has an entry while one of its calls is in progress. It is null until another has had to wait. */
  readonly #queues = new Map<ByteString, KeyQueue | null>();
  /** By key, the updates whose function has returned a promise. */
  readonly #asyncUpdates = new Map<ByteString, { pendingCount: number; doneCount: number }>();

  constructor(store: Requests, windows: CallWindows) {
    this.#store = store;
    this.#windows = windows;
  }

  /** Settles like `SharedMap.update`. */
  update(key: ByteString, change: MapUpdate<unknown>, abort?: Abort): Promise<unknown> {
    return new Promise((resolve, reject) =>
      this.#enqueue(key, { change, abort, calledMs: this.#nowMs, resolve, reject }),
    );
  }

  /** Resolves with whether the condition held. */
  write(write: Write, abort?: Abort): Promise<boolean> {
    if (!(this.#queues.has(write.key) || isComparison(write))) return this.#sendFirst(write, abort);
    // It is rejected, so it needs no place in the order, and must not vanish in a merge.
    if (this.#windows.isTooLarge(sizeOf(write))) return this.#send(write, abort);
    return new Promise((resolve, reject) =>
      this.#enqueue(write.key, { write, abort, calledMs: this.#nowMs, resolve, reject }),
    );
  }

  /** Ends the calls that have not begun. */
  refuseWaiting(error: Error): void {
    for (const queue of this.#queues.values())
      if (queue !== null) for (const { reject } of this.#take(queue, () => true)) reject(error);
  }

  get #nowMs(): number {
    return this.#windows.clock.nowMs();
  }

  #enqueue(key: ByteString, call: Update | HeldWrite): void {
    if (!this.#admit(call)) return;
    const isIdle = !this.#queues.has(key);
    const queue: KeyQueue = this.#queues.get(key) ?? { key, waiting: [] };
    this.#queues.set(key, queue);
    queue.waiting.push(call);
    // The calls that the program makes before it next waits run together.
    if (isIdle) void Promise.resolve().then(() => this.#runAll(queue));
  }

  /** Counts a waiting write against the limits of the process, or rejects it. */
  #admit(call: Update | HeldWrite): boolean {
    const full = 'write' in call ? this.#windows.admit(sizeOf(call.write)) : null;
    if (full !== null) call.reject(full);
    return full === null;
  }

  /** Removes the first calls that fit, and returns those that are not aborted. */
  #take({ waiting }: KeyQueue, fits: (call: Update | HeldWrite, position: number) => boolean) {
    const end = waiting.findIndex((call, position) => !fits(call, position));
    const calls = waiting.splice(0, end < 0 ? waiting.length : end);
    for (const call of calls) if ('write' in call) this.#windows.release(sizeOf(call.write));
    return calls.filter(({ abort }) => abort?.aborted !== true);
  }

  #putBack(queue: KeyQueue, calls: readonly (Update | HeldWrite)[]): void {
    if (calls.length > 0) queue.waiting = calls.filter((call) => this.#admit(call)).concat(queue.waiting);
  }

  /** Most writes of an import are the only one of their key, so they allocate no queue. */
  async #sendFirst(write: Write, abort: Abort | undefined): Promise<boolean> {
    const { key } = write;
    const beganMs = this.#nowMs;
    this.#queues.set(key, null);
    try {
      return conditionHeld(await this.#store.change(commandOf(write), abort));
    } catch (error) {
      this.#refuseAfter(key, error, beganMs);
      throw error;
    } finally {
      const queue = this.#queues.get(key);
      if (queue == null) this.#queues.delete(key);
      else void this.#runAll(queue);
    }
  }

  #send(write: Write, abort: Abort | undefined): Promise<boolean> {
    return this.#store.change(commandOf(write), abort).then(conditionHeld);
  }

  /** Calls that have waited through an outage would otherwise time out one after the other. */
  #refuseAfter(key: ByteString, error: unknown, beganMs: number): void {
    const queue = this.#queues.get(key);
    if (queue == null || !isOutage(error)) return;
    const [earlyMs, refusal] = [endOfBurstMs(beganMs, this.#nowMs), refusalAfter(error)];
    for (const { reject } of this.#take(queue, ({ calledMs }) => calledMs <= earlyMs)) reject(refusal);
  }

  async #runAll(queue: KeyQueue): Promise<void> {
    while (queue.waiting.length > 0) {
      const first = defined(queue.waiting[0]);
      const isWrite = 'write' in first;
      const limit = first.isAlone ? 1 : isWrite ? MAX_MERGED_WRITES : Number.POSITIVE_INFINITY;
      // They are taken before the read, which must reflect every change acknowledged before their calls.
      const calls = this.#take(queue, (call, position) => position < limit && 'write' in call === isWrite);
      const { winner } = queue;
      queue.winner = undefined;
      if (calls.length > 0)
        await (isWrite
          ? this.#runWrites(queue, calls as HeldWrite[])
          : this.#runUpdates(queue, calls as Update[]));
      if (winner !== undefined) this.#windows.clock.defer(() => winner.resolve(true));
    }
    queue.winner?.resolve(true);
    this.#queues.delete(queue.key);
  }

  async #runWrites(queue: KeyQueue, calls: HeldWrite[]): Promise<void> {
    const beganMs = this.#nowMs;
    const { write, laterResults } = merge(calls.map((call) => call.write));
    this.#putBack(queue, calls.splice(1 + laterResults.length));
    try {
      const hasHeld = await sendFor(calls, (abort) => this.#send(write, abort));
      if (!hasHeld && isComparison(write)) return await this.#afterLoss(queue, write, calls);
      const first = defined(calls.shift());
      const [next] = queue.waiting;
      // The callers that lose to it get to retry first. Otherwise the same one would always win.
      if (next !== undefined && 'write' in next && areRivals(write, next.write)) queue.winner = first;
      else if (calls.some((call) => areRivals(write, call.write)))
        this.#windows.clock.defer(() => first.resolve(true));
      else first.resolve(hasHeld);
      for (const [position, { resolve }] of calls.entries()) resolve(defined(laterResults[position]));
    } catch (error) {
      if (calls.length > 1 && concernsValue(error)) return this.#separate(queue, calls);
      for (const { reject } of calls) reject(error);
      this.#refuseAfter(queue.key, error, beganMs);
    }
  }

  /** Settles the first compare-and-sets that fail too, which would each take a round trip. */
  async #afterLoss(queue: KeyQueue, lost: Write, calls: HeldWrite[]): Promise<void> {
    const failWhile = (fails: (write: Write) => boolean) => {
      while (calls[0] !== undefined && fails(calls[0].write)) defined(calls.shift()).resolve(false);
    };
    failWhile((write) => areRivals(lost, write));
    if (calls[0] !== undefined && isComparison(calls[0].write)) {
      const { bytes } = await this.#read(queue.key);
      failWhile((write) => !holdsFor(write, bytes));
    }
    this.#putBack(queue, calls);
  }

  #separate(queue: KeyQueue, calls: readonly (Update | HeldWrite)[]): void {
    for (const call of calls) call.isAlone = true;
    this.#putBack(queue, calls);
  }

  async #runUpdates(queue: KeyQueue, batch: readonly Update[]): Promise<void> {
    const { key } = queue;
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
      if (updates.length > 1 && concernsValue(error)) return this.#separate(queue, updates);
      // A function that threw or waits has contributed nothing to the command, so the error is not its own.
      const hasNoPart = (update: Update) =>
        outcomes.has(update) && !('result' in (outcomes.get(update) ?? {}));
      for (const update of updates) if (!hasNoPart(update)) update.reject(error);
      this.#refuseAfter(key, error, beganMs);
      this.#separate(queue, updates.filter(hasNoPart));
    }
  }

  /** The time in the queue counts too, or each update of a long queue would take its own timeout. */
  #retryAfterConflict(queue: KeyQueue, updates: readonly Update[]): void {
    const { requestTimeoutMs } = this.#windows;
    const limitMs = this.#nowMs - requestTimeoutMs;
    queue.conflictMs ??= this.#nowMs;
    const late = queue.conflictMs > limitMs ? [] : updates.filter(({ calledMs }) => calledMs <= limitMs);
    for (const { reject } of late) reject(tooManyConflicts(requestTimeoutMs));
    this.#putBack(queue, updates.slice(late.length));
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
    const { requestTimeoutMs } = this.#windows;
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
    return conditionHeld(await this.#store.change(ifUnchanged(key, found.revision, operation), abort));
  }
}

function conditionHeld(response: KvResult): boolean {
  throwIfRejected(response);
  return response.kind === 'txn'
    ? response.succeeded
    : response.kind !== 'deleteRange' || response.deleted > 0;
}

const concernsValue = (error: unknown) =>
  error instanceof RequestTooLargeError || error instanceof StoreFullError;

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
