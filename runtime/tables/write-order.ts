/**
 * Keeps the writes of one process to a key in order, with one command in flight for each key. A second one
 * would overtake the first whenever that is sent again: to a new leader, another member or another shard.
 */

import { defined } from '../base/assert.ts';
import { type Abort, sendFor } from '../member/abort.ts';
import { CallWindows, isOutage, refusalAfter } from '../member/call-window.ts';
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

/** A transaction, or consecutive puts and deletions of one key. */
interface Turn {
  readonly writes: Write[];
  /** True while later writes may join. */
  isOpen: boolean;
  /** Resolves with the error for the turns behind it, if it has met an outage. */
  ended?: Promise<Error | undefined>;
}

export class WriteOrder {
  /** By key, the latest turn that has not ended. */
  readonly #latest = new Map<string, Turn>();
  /** Limits the memory of the writes that wait here, which no shard counts yet. */
  readonly #waiting: CallWindows;
  /** Replaced when a close runs out of time. It refuses the turns that were waiting then. */
  #closing: Error | undefined;

  constructor(clock: Clock, writes: PendingWrites) {
    this.#waiting = new CallWindows(clock);
    writes.queues.add({ refuseWaiting: (error) => (this.#closing = error) });
  }

  /** Settles the write after all earlier ones of these keys. */
  add(keys: readonly string[], write: Write): void {
    const earlier = keys.flatMap((key) => this.#latest.get(key) ?? []);
    const bytes = bytesIn(write.operation);
    const full = earlier.length === 0 ? null : this.#waiting.admit(bytes);
    const mayMerge = write.operation.kind !== 'txn' && bytes <= MAX_MERGED_BYTES;
    if (full !== null) write.reject(full);
    else if (mayMerge && earlier[0]?.isOpen) earlier[0].writes.push(write);
    else {
      const turn: Turn = { writes: [write], isOpen: mayMerge };
      for (const key of keys) this.#latest.set(key, turn);
      turn.ended = this.#take(turn, keys, earlier);
    }
  }

  async #take(turn: Turn, keys: readonly string[], earlier: Turn[]): Promise<Error | undefined> {
    const closing = this.#closing;
    let refusal: Error | undefined;
    for (const { ended } of earlier) refusal = (await ended) ?? refusal;
    turn.isOpen = false;
    if (earlier.length > 0)
      for (const { operation } of turn.writes) this.#waiting.release(bytesIn(operation));
    refusal = await sendAll(turn.writes, this.#closing === closing ? refusal : this.#closing);
    for (const key of keys) if (this.#latest.get(key) === turn) this.#latest.delete(key);
    return refusal;
  }
}

/** Takes and returns the refusal after an outage. Each waiting write would otherwise use up a timeout. */
async function sendAll(all: readonly Write[], refusal?: Error): Promise<Error | undefined> {
  if (refusal !== undefined) for (const { reject } of all) reject(refusal);
  const writes = all.filter(({ abort }) => !abort?.aborted);
  if (writes.length === 0 || refusal !== undefined) return refusal;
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
