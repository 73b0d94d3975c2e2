/**
 * Limits the calls that one process has in flight. The others wait here, in order, and have had no effect.
 * Without a limit, the tail of a burst would time out in the members' queues and be sent again, until the
 * members do nothing but process duplicates.
 */

import { assert, defined } from '../base/assert.ts';
import { NodeStoppedError, QueueFullError, RaftError, RequestTimeoutError } from '../base/errors.ts';
import type { Clock } from '../raft/clock/clock.ts';
import { PendingWrites } from '../raft/requests/pending-writes.ts';
import { defaultRequestLimits, type RequestLimits } from '../raft/requests/request-limits.ts';
import { Abort } from './abort.ts';
import { FlightLimit } from './flight-limit.ts';

const MAX_IN_FLIGHT = 256;
/** A `SharedLoad`'s limit: half of what a member accepts from a client. Requests count as 1 KiB or more. */
const MAX_SHARED_BYTES = 16 * 1024 * 1024;
const REQUEST_BYTES = 1024;
/** The smallest batch. Later calls wait for it to return, so it must save much work to be worth it. */
const MIN_BATCH_CALLS = 8;
export const MAX_BATCH_CALLS = 256;
const MAX_BATCH_BYTES = 256 * 1024;
/** This many calls in a batch count as one call in flight, which allows 1,024 of them. */
const BATCHED_PER_CALL = 4;
/** A call in a batch counts as this many bytes of a shared load. */
const BATCHED_CALL_BYTES = 4096;
/** If a batch is cut shorter than this, its calls take longer than an entry each would. */
const MIN_FAST_CALLS = 64;
/** For each call that such a batch has run, this many are then sent alone, which lets them overlap. */
const ALONE_PER_SLOW_CALL = 16;

/** The limit on the memory of all calls, unless the program has set `maxOpenBytes`. */
const MAX_OPEN_BYTES = 256 * 1024 * 1024;
/** The approximate memory of a waiting call, without its argument. */
const OVERHEAD_BYTES = 256;

/** The errors after which the next call would fail in the same way. Others concern only their own call. */
const OUTAGES: ReadonlySet<string> = new Set([
  'NoLeaderError',
  'MisconfigurationError',
  'RequestTimeoutError',
  'OutcomeUnknownError',
  'NodeStoppedError',
  'AccessDeniedError',
  'OtherHistoryError',
]);

/** What the cluster has responded to one call. */
export type CallOutcome<Result> = { readonly result: Result } | { readonly error: unknown };

/** Counts what several windows have in flight on one connection, in bytes. */
export class SharedLoad {
  /** The sum over the requests in flight, each with a minimum size: see `CallWindow.#count`. */
  bytes = 0;
  /** The pending writes of the host or client, whose close must reach the calls that wait for any shard. */
  readonly writes: PendingWrites;

  constructor(writes = new PendingWrites()) {
    this.writes = writes;
  }
}

export interface CallSender<Item, Result> {
  /** The load of the connection. While it is high, each window has only one request in flight. */
  readonly load?: SharedLoad;
  /** Sends one call. Rejects only if there is no response. */
  send(item: Item, abort?: Abort): Promise<CallOutcome<Result>>;
  /** How calls are combined into one request. Default: every call is sent alone. */
  readonly batches?: {
    /** The smallest batch; fewer calls are sent alone. Default: 8. */
    readonly minCalls?: number;
    /** True if `send` resolves with the outcomes of all calls. Later calls then need not wait for it. */
    readonly isNeverCut?: boolean;
    /** Whether the item may follow those that are already in a batch. */
    admits(item: Item, batch: readonly Item[]): boolean;
    /** Resolves with the outcomes of the first calls. The others have had no effect, and wait again. */
    send(items: readonly Item[], abort?: Abort): Promise<readonly CallOutcome<Result>[]>;
  };
}

interface Call<Item, Result> {
  readonly item: Item;
  readonly bytes: number;
  readonly abort: Abort | undefined;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
  /** Its sequence number in the window. */
  readonly number: number;
  /** The next call in the queue. Null for the last one, and for one that has left the queue. */
  next: Call<Item, Result> | null;
  /** Set once: the call is settled and its bytes are released. */
  hasEnded: boolean;
}

/** The windows in front of one store. Each has a queue of its own, and all share the limits. */
export class CallWindows {
  readonly clock: Pick<Clock, 'defer' | 'nowMs'>;
  readonly #limits: Partial<RequestLimits>;
  readonly #windows = new Map<string, CallWindow<never, unknown>>();
  readonly writes: PendingWrites;
  /** The calls of all windows that were admitted and have not ended, whether waiting or in flight. */
  #count = 0;
  /** The sum of their sizes. */
  #bytes = 0;
  /** The error for calls above the limits. It quotes the counts, so it is dropped when a call ends. */
  #full: QueueFullError | undefined;

  /** `limits` are those that the program has set. Waiting calls count against them. */
  constructor(
    clock: Pick<Clock, 'defer' | 'nowMs'>,
    limits: Partial<RequestLimits> = {},
    writes = new PendingWrites(),
  ) {
    this.writes = writes;
    this.clock = clock;
    this.#limits = limits;
  }

  /** Returns the window with this name. Only the first call creates a sender. */
  open<Item, Result>(name: string, create: () => CallSender<Item, Result>): CallWindow<Item, Result> {
    const window = this.#windows.get(name) ?? new CallWindow(this, create());
    this.#windows.set(name, window as CallWindow<never, unknown>);
    return window as CallWindow<Item, Result>;
  }

  get requestTimeoutMs(): number {
    return this.#limits.requestTimeoutMs ?? defaultRequestLimits.requestTimeoutMs;
  }

  /**
   * @internal Whether a call exceeds `maxRequestBytes`. It then skips the queue, so that it is rejected at
   * once, with the name of the limit.
   */
  isTooLarge(bytes: number): boolean {
    return bytes > (this.#limits.maxRequestBytes ?? defaultRequestLimits.maxRequestBytes);
  }

  /** @internal Counts a call, or returns the reason to reject it. */
  admit(bytes: number): QueueFullError | null {
    const maxCount = this.#limits.maxOpenRequests ?? MAX_OPEN_BYTES / OVERHEAD_BYTES;
    const maxBytes = this.#limits.maxOpenBytes ?? MAX_OPEN_BYTES - this.#count * OVERHEAD_BYTES;
    if (this.#count < maxCount && this.#bytes + bytes <= maxBytes) {
      this.#count += 1;
      this.#bytes += bytes;
      return null;
    }
    // One error for all calls of a burst, because capturing a stack trace costs more than a call.
    this.#full ??= new QueueFullError(
      `Cannot accept another call: ${this.#count} are pending with ${this.#bytes} bytes, which is the limit. ` +
        'Wait for pending calls, then try again.',
    );
    return this.#full;
  }

  /** @internal */
  release(bytes: number): void {
    this.#count -= 1;
    this.#bytes -= bytes;
    assert(isBalanced(this.#count, this.#bytes), 'the windows release exactly the calls that they admitted');
    this.#full = undefined;
  }
}

export class CallWindow<Item, Result> {
  readonly #windows: CallWindows;
  readonly #sender: CallSender<Item, Result>;
  readonly #writes: PendingWrites;
  /** The queue. It includes a batch in flight that may be cut, and cancelled calls until they are first. */
  #first: Call<Item, Result> | null = null;
  /** The end of the queue; null exactly if `#first` is. Otherwise the window is in `PendingWrites.queues`. */
  #last: Call<Item, Result> | null = null;
  /** The load that has left the queue and not yet returned. A batch that may be cut is not part of it. */
  #inFlightCount = 0;
  #inFlightBytes = 0;
  readonly #limit = new FlightLimit();
  /**
   * The number of the last call of a batch in flight that may be cut, or 0. Nothing is sent behind it,
   * because that could overtake calls that the batch brings back.
   */
  #awaitedNumber = 0;
  /** The limit of the next batch, from MIN_BATCH_CALLS to MAX_BATCH_CALLS. It shrinks if one is cut. */
  #batchCalls = MAX_BATCH_CALLS;
  /** This many calls are sent alone before the next batch. */
  #aloneCount = 0;
  /** The number of the latest call. Numbers ascend along the queue. */
  #callCount = 0;
  /** The number of responses so far. If it has not changed while a request failed, that was an outage. */
  #responseCount = 0;
  /** True while a run of `#sendWaiting` is pending, so at most one is. */
  #willSend = false;

  constructor(windows: CallWindows, sender: CallSender<Item, Result>) {
    this.#windows = windows;
    this.#sender = sender;
    this.#writes = (sender.load ?? windows).writes;
  }

  /** Queues a call, whose item must not change. Rejects with the outcome 'refused' if it was never sent. */
  run(item: Item, bytes: number, abort?: Abort): Promise<Result> {
    if (this.#windows.isTooLarge(bytes))
      return this.#sender
        .send(item, abort)
        .then((it) => ('error' in it ? Promise.reject(it.error) : it.result));
    const full = this.#windows.admit(bytes);
    if (full !== null) return Promise.reject(full);
    return new Promise((resolve, reject) => {
      this.#callCount += 1;
      const number = this.#callCount;
      this.#append({ item, bytes, abort, resolve, reject, number, next: null, hasEnded: false });
    });
  }

  /** Ends the calls that have not been sent. */
  refuseWaiting(error: Error): void {
    this.#refuseUpTo(this.#callCount, () => error);
  }

  /** Ends the waiting calls up to this number. Leaves out a batch in flight, which may take effect. */
  #refuseUpTo(lastNumber: number, errorOf: () => Error): void {
    for (let call = this.#head(); call !== null && call.number <= lastNumber; call = call.next)
      if (call.number > this.#awaitedNumber) this.#end(call, { error: errorOf() });
    this.#continue();
  }

  #append(call: Call<Item, Result>): void {
    if (this.#last === null) {
      this.#first = call;
      this.#writes.queues.add(this);
    } else this.#last.next = call;
    this.#last = call;
    // An aborted call stays linked until it is first, because the queue has no backward links.
    call.abort?.whenAborted((error) => this.#end(call, { error }));
    // The calls that the program makes before it next waits are sent together.
    if (!this.#willSend) void Promise.resolve().then(this.#sendWaiting);
    this.#willSend = true;
  }

  /** Drops the calls that have ended from the front of the queue, and returns the first of the others. */
  #head(): Call<Item, Result> | null {
    while (this.#first?.hasEnded) this.#shift(this.#first);
    return this.#first;
  }

  #shift(first: Call<Item, Result>): void {
    this.#first = first.next;
    first.next = null;
    if (this.#first !== null) return;
    this.#last = null;
    this.#writes.queues.delete(this);
  }

  /** Sends the waiting calls in order, until the window is full or a batch that may be cut is in flight. */
  readonly #sendWaiting = (): void => {
    this.#willSend = false;
    // After a pause the window starts small again. At its old size, it could flood a link that is now busy.
    if (this.#inFlightCount === 0) this.#limit.resume(this.#windows.clock.nowMs());
    for (let first = this.#head(); first !== null && this.#awaitedNumber === 0; first = this.#head()) {
      if (!this.#hasRoomFor(first)) return;
      const batch = this.#batchFrom(first);
      if (batch === null) this.#sendAlone(first);
      else if (this.#sender.batches?.isNeverCut === true) this.#sendWhole(batch);
      else {
        this.#awaitedNumber = defined(batch.at(-1)).number;
        void this.#sendBatch(batch);
      }
    }
  };

  /** Whether the call fits. One always does, or else a call above the limit would never be sent. */
  #hasRoomFor({ bytes }: Call<Item, Result>): boolean {
    if (this.#inFlightCount === 0) return true;
    if (this.#inFlightCount >= MAX_IN_FLIGHT || this.#inFlightBytes + bytes > this.#limit.bytes) return false;
    return (this.#sender.load?.bytes ?? 0) < MAX_SHARED_BYTES;
  }

  /** The calls from `first` on that can share a request, or null if `first` is to be sent alone. */
  #batchFrom(first: Call<Item, Result>): Call<Item, Result>[] | null {
    const { batches } = this.#sender;
    const minCalls = batches?.minCalls ?? MIN_BATCH_CALLS;
    const queuedCount = this.#callCount - first.number + 1;
    const isWorthIt = this.#aloneCount === 0 && queuedCount >= minCalls;
    if (batches === undefined || !isWorthIt) return null;
    const batch: Call<Item, Result>[] = [];
    const items: Item[] = [];
    const maxBytes = Math.min(MAX_BATCH_BYTES, this.#limit.bytes);
    let bytes = 0;
    for (let call: typeof first | null = first; call && batch.length < this.#batchCalls; call = call.next) {
      if (call.hasEnded) continue;
      bytes += call.bytes;
      // A single call cannot be taken out of a batch, so all must have the same signal, or none.
      if (call.abort?.source !== first.abort?.source) break;
      if (bytes > maxBytes || !batches.admits(call.item, items)) break;
      batch.push(call);
      items.push(call.item);
    }
    return batch.length < minCalls ? null : batch;
  }

  #sendAlone(call: Call<Item, Result>): void {
    const { item, bytes, abort } = call;
    this.#shift(call);
    const onFailure = this.#failureHandler();
    const sentMs = this.#windows.clock.nowMs();
    const end = (outcome: CallOutcome<Result>) => {
      this.#count(-1, bytes);
      this.#end(call, outcome);
      this.#continue();
    };
    void this.#sender.send(item, abort).then(
      (outcome) => {
        this.#noteResponse(bytes, sentMs);
        end(outcome);
      },
      (error) => {
        end({ error });
        onFailure(error);
      },
    );
    this.#count(1, bytes);
    this.#aloneCount = Math.max(0, this.#aloneCount - 1);
  }

  /** Records a response. Errors do not count: a local one would look like a very short round trip. */
  #noteResponse(bytes: number, sentMs: number): void {
    this.#responseCount += 1;
    this.#limit.noteResponse(bytes, { sentMs, nowMs: this.#windows.clock.nowMs() }, this.#first !== null);
  }

  /** Adds a request to those in flight, or removes it. */
  #count(sign: 1 | -1, bytes: number, callCount = 1): void {
    this.#inFlightCount += sign * Math.ceil(callCount / BATCHED_PER_CALL);
    this.#inFlightBytes += sign * bytes;
    assert(isBalanced(this.#inFlightCount, this.#inFlightBytes), 'a request leaves a window as it entered');
    const { load } = this.#sender;
    const leastBytes = callCount > 1 ? callCount * BATCHED_CALL_BYTES : REQUEST_BYTES;
    if (load !== undefined) load.bytes += sign * Math.max(bytes, leastBytes);
  }

  /** Sends a batch that is never cut. Its calls leave the queue, so later ones may follow at once. */
  #sendWhole(batch: readonly Call<Item, Result>[]): void {
    const bytes = bytesOf(batch);
    for (const _ of batch) this.#shift(defined(this.#head()));
    void this.#sendBatch(batch).then(() => {
      this.#count(-1, bytes, batch.length);
      this.#continue();
    });
    this.#count(1, bytes, batch.length);
  }

  /** Sends a batch, and never rejects. The calls without an outcome stay in the queue, and are sent again. */
  async #sendBatch(batch: readonly Call<Item, Result>[]): Promise<void> {
    const onFailure = this.#failureHandler();
    const shared = batch[0]?.abort && Abort.sharedBy(batch.map(({ abort }) => abort));
    const items = batch.map(({ item }) => item);
    const sentMs = this.#windows.clock.nowMs();
    try {
      const outcomes = (await this.#sender.batches?.send(items, shared?.abort)) ?? [];
      const { length } = outcomes;
      this.#noteResponse(bytesOf(batch), sentMs);
      shared?.end(length);
      for (const [position, outcome] of outcomes.entries()) this.#end(defined(batch[position]), outcome);
      // The next batch may be twice as large as what has fitted.
      const size = length === batch.length ? 2 * this.#batchCalls : 2 * length;
      this.#batchCalls = Math.min(Math.max(size, MIN_BATCH_CALLS), MAX_BATCH_CALLS);
      if (length < Math.min(batch.length, MIN_FAST_CALLS))
        this.#aloneCount = Math.min(ALONE_PER_SLOW_CALL * Math.max(1, length), MAX_IN_FLIGHT);
    } catch (error) {
      shared?.end(batch.length);
      for (const call of batch) this.#end(call, { error });
      // Reset it first: `onFailure` refuses nothing while a batch counts as in flight.
      this.#awaitedNumber = 0;
      onFailure(error);
    }
    this.#awaitedNumber = 0;
    this.#continue();
  }

  /** Sends the waiting calls in a later turn, so that calls that fail at once cannot block the event loop. */
  #continue(): void {
    if (this.#willSend || this.#head() === null) return;
    this.#willSend = true;
    this.#windows.clock.defer(this.#sendWaiting);
  }

  /**
   * Returns the error handler for a request, which rejects the calls that have waited through an outage. A
   * request that fails while nothing gets a response has used up its timeout. So have the calls that waited
   * for all of that time, which would otherwise each wait for a timeout of their own.
   */
  #failureHandler(): (cause: unknown) => void {
    const [callCount, responseCount] = [this.#callCount, this.#responseCount];
    return (cause) => {
      // The calls of a batch in flight are still in the queue, and may yet take effect.
      if (!isOutage(cause) || this.#responseCount > responseCount || this.#awaitedNumber > 0) return;
      let error: RaftError | undefined;
      this.#refuseUpTo(callCount, () => (error ??= refusalAfter(cause)));
    };
  }

  /** Settles a call and releases its bytes. Idempotent, because an abort may come before the response. */
  #end(call: Call<Item, Result>, outcome: CallOutcome<Result>): void {
    if (call.hasEnded) return;
    call.hasEnded = true;
    this.#windows.release(call.bytes);
    if ('error' in outcome) call.reject(outcome.error);
    else call.resolve(outcome.result);
  }
}

/** Whether neither number is negative, and no bytes are left without a call. */
const isBalanced = (count: number, bytes: number) => (count === 0 ? bytes === 0 : count > 0 && bytes >= 0);

const bytesOf = (calls: readonly { readonly bytes: number }[]) =>
  calls.reduce((sum, { bytes }) => sum + bytes, 0);

export const isOutage = (cause: unknown): cause is RaftError =>
  cause instanceof RaftError && OUTAGES.has(cause.name);

/** The error of a call that was never sent, because it waited for one that has met an outage. */
export function refusalAfter(cause: RaftError): RaftError {
  if (cause.outcome === 'refused') return cause;
  if (cause instanceof NodeStoppedError) return new NodeStoppedError(cause.message, { outcome: 'refused' });
  const message = `Nothing was changed: the call waited for an earlier one, which failed with ${cause.name}. Try again.`;
  return new RequestTimeoutError(message, 'refused');
}

/** The time up to which calls fail together with a request, because they have waited nearly as long. */
export const endOfBurstMs = (sentMs: number, failedMs: number) => sentMs + (failedMs - sentMs) / 20;
