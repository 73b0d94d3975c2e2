/**
 * Keeps the writes of one process to a key in order, with one command in flight for each key. A second one
 * would overtake the first whenever that is sent again: to a new leader, another member or another shard.
 */

import { defined } from '../base/assert.ts';
import { type Abort, sendFor } from '../calls/abort.ts';
import { CallWindows, endOfBurstMs, isOutage, refusalAfter } from '../calls/call-window.ts';
import { isSame } from '../calls/maps/map-values.ts';
import type { Clock } from '../raft/clock/clock.ts';
import type { PendingWrites } from '../raft/requests/pending-writes.ts';
import type { Operation } from '../store/requests.ts';
import { bytesIn } from './shard-client.ts';
import { NoSpaceError } from './table-errors.ts';

/** A larger write may exceed the request limit, and must then fail alone. */
const MAX_MERGED_BYTES = 1024 * 1024;

interface Write {
  readonly operation: Operation;
  readonly abort: Abort | undefined;
  /** Resolves with whether a deletion has found its key, or a transaction has succeeded. */
  readonly send: (abort?: Abort) => Promise<boolean>;
  readonly resolve: (result: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** The error for the writes that have waited through an outage. Each would otherwise use up a timeout. */
interface Outage {
  readonly refusal: Error;
  /** A retry of a refused write must be sent, or else it would be refused for ever, without a pause. */
  readonly concerns: (write: WaitingWrite) => boolean;
}

type WaitingWrite = Write & { readonly number: number; readonly calledMs: number };

/** Consecutive writes that may share a command. */
interface Turn {
  readonly writes: WaitingWrite[];
  /** True while later writes may join. */
  isOpen: boolean;
  ended?: Promise<Outage | undefined>;
}

export class WriteOrder {
  /** By key, the latest turn that has not ended. */
  readonly #latest = new Map<string, Turn>();
  /** Limits the memory of the writes that wait here, which no shard counts yet. */
  readonly #waiting: CallWindows;
  /** Replaced when a close runs out of time. It refuses the turns that were waiting then. */
  #closing: Error | undefined;
  #writeCount = 0;

  constructor(clock: Clock, writes: PendingWrites) {
    this.#waiting = new CallWindows(clock);
    writes.queues.add({ refuseWaiting: (error) => (this.#closing = error) });
  }

  /** Settles the write after all earlier ones of these keys. */
  add(keys: readonly string[], call: Write): void {
    this.#writeCount += 1;
    const write = { ...call, number: this.#writeCount, calledMs: this.#waiting.clock.nowMs() };
    const earlier = keys.flatMap((key) => this.#latest.get(key) ?? []);
    const bytes = bytesIn(write.operation);
    const full = earlier.length === 0 ? null : this.#waiting.admit(bytes);
    const mayMerge = bytes <= MAX_MERGED_BYTES && keys.every((key) => key === keys[0]);
    if (full !== null) write.reject(full);
    else if (mayMerge && earlier[0]?.isOpen && areAlike(defined(earlier[0].writes[0]), write))
      earlier[0].writes.push(write);
    else {
      const turn: Turn = { writes: [write], isOpen: mayMerge };
      for (const key of keys) this.#latest.set(key, turn);
      turn.ended = this.#take(turn, keys, earlier);
    }
  }

  async #take(turn: Turn, keys: readonly string[], earlier: Turn[]): Promise<Outage | undefined> {
    const closing = this.#closing;
    let outage: Outage | undefined;
    for (const { ended } of earlier) outage = (await ended) ?? outage;
    turn.isOpen = false;
    if (earlier.length > 0)
      for (const { operation } of turn.writes) this.#waiting.release(bytesIn(operation));
    const writes = turn.writes.filter((write) => {
      const refusal = this.#closing === closing ? outage?.concerns(write) && outage.refusal : this.#closing;
      if (refusal) write.reject(refusal);
      return !refusal;
    });
    if (writes.length > 0) outage = await this.#send(writes);
    for (const key of keys) if (this.#latest.get(key) === turn) this.#latest.delete(key);
    return outage;
  }

  async #send(writes: readonly Write[]): Promise<Outage | undefined> {
    const { clock } = this.#waiting;
    const sentMs = clock.nowMs();
    const refusal = await sendAll(writes);
    if (refusal === undefined) return undefined;
    const [lastNumber, lastMs] = [this.#writeCount, endOfBurstMs(sentMs, clock.nowMs())];
    return { refusal, concerns: ({ number, calledMs }) => number <= lastNumber && calledMs <= lastMs };
  }
}

/** Whether both are puts or deletions, or both are compare-and-sets that expect the same value. */
function areAlike(one: Write, other: Write): boolean {
  if (one.operation.kind !== 'txn' && other.operation.kind !== 'txn') return true;
  const [first, second] = [one, other].map(({ operation }) =>
    operation.kind === 'txn' && operation.comparisons.length === 1
      ? operation.comparisons[0]?.value
      : undefined,
  );
  return typeof first === 'object' && typeof second === 'object'
    ? isSame(first, second)
    : first === 0 && second === 0;
}

/** Once one of them has failed, the others would fail too. */
async function sendRivals(writes: Write[]): Promise<Error | undefined> {
  let hasLost = false;
  for (const [at, write] of writes.entries()) {
    const resolve = (hasWon: boolean) => {
      hasLost = !hasWon;
      write.resolve(hasWon);
    };
    if (hasLost) write.resolve(false);
    const refusal = hasLost ? undefined : await sendAll([{ ...write, resolve }]);
    if (refusal !== undefined) return await sendAll(writes.slice(at + 1), refusal);
  }
  return undefined;
}

/** Takes and returns the refusal after an outage. */
async function sendAll(all: readonly Write[], refusal?: Error): Promise<Error | undefined> {
  if (refusal !== undefined) for (const { reject } of all) reject(refusal);
  const writes = all.filter(({ abort }) => !abort?.aborted);
  if (writes.length === 0 || refusal !== undefined) return refusal;
  if (writes[1]?.operation.kind === 'txn') return await sendRivals(writes);
  // A put does not tell whether the key has existed, which a deletion at the start must know.
  const putAt = writes.findIndex(isPut);
  if (putAt > 0) return await sendAll(writes.slice(putAt), await sendMerged(writes.slice(0, putAt)));
  return await sendMerged(writes);
}

/** Sends only the last write. The others count as applied just before it. */
async function sendMerged(writes: readonly Write[]): Promise<Error | undefined> {
  const last = defined(writes.at(-1));
  try {
    const result = await sendFor(writes, last.send);
    for (const [at, { resolve }] of writes.entries()) resolve(at === 0 ? result : isPut(writes[at - 1]));
    return undefined;
  } catch (cause) {
    // A full host still accepts deletions.
    const isSentAgain = (write: Write) => cause instanceof NoSpaceError && isPut(last) && !isPut(write);
    for (const write of writes) if (!isSentAgain(write)) write.reject(cause);
    return isOutage(cause) ? refusalAfter(cause) : await sendAll(writes.filter(isSentAgain));
  }
}

const isPut = (write: Write | undefined) => write?.operation.kind === 'put';
