/**
 * The `set`, `delete` and `compareAndSet` of maps and tables. Those that have waited for one key share a
 * command, of a form that members accept from clients.
 */

import { defined } from '../base/assert.ts';
import { OutOfSpaceError, RequestTooLargeError } from '../base/errors.ts';
import { deletion, ifAbsent, ifEqual, onlyKey, put } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import type { Operation } from '../store/requests.ts';
import type { KvResult, OperationResult } from '../store/results.ts';
import { type Abort, sendFor } from './abort.ts';
import type { KeyQueue, KeyQueues, QueuedCall, Runner } from './key-queues.ts';
import { isSame } from './stored-values.ts';

/** A `set`, `delete` or `compareAndSet`. Undefined bytes stand for a key that does not exist. */
export interface Write {
  readonly key: ByteString;
  readonly next: Uint8Array | undefined;
  readonly condition: 'none' | 'exists' | { readonly expected: Uint8Array | undefined };
}

/** The keys of a table, or of all maps of a store. */
export interface Keyspace {
  readonly queues: KeyQueues;
  /** Precedes each key in `queues`, to set it apart from the keys of other keyspaces. */
  readonly prefix: string;
  /** Applies a command for this key exactly once, and resolves with {@link conditionHeld}. */
  change(key: ByteString, command: Operation, abort?: Abort): Promise<boolean>;
  /** A linearizable read. */
  read(key: ByteString): Promise<{ readonly value: Uint8Array } | undefined>;
}

interface QueuedWrite extends QueuedCall {
  readonly keyspace: Keyspace;
  readonly write: Write;
  readonly resolve: (hasHeld: boolean) => void;
}

/** Applies the write after all earlier ones of its key, and resolves with whether its condition held. */
export function writeInOrder(keyspace: Keyspace, write: Write, abort: Abort | undefined): Promise<boolean> {
  const { queues } = keyspace;
  const key = keyspace.prefix + write.key;
  const calledMs = queues.windows.clock.nowMs();
  const isBusy = queues.isBusy(key);
  if (!(isBusy || isComparison(write)))
    return queues.hold(key, { sentMs: calledMs, response: send(keyspace, write, abort) });
  const size = sizeOf(write);
  // It is rejected, so it needs no place in the order, and must not vanish in a merge.
  if (queues.windows.isTooLarge(size)) return send(keyspace, write, abort);
  // The first call of a key waits only for the calls of its own turn, and then counts in its window.
  const bytes = isBusy ? size : undefined;
  return new Promise((resolve, reject) =>
    queues.enqueue<QueuedWrite>(key, { runner, keyspace, write, bytes, abort, calledMs, resolve, reject }),
  );
}

/** Whether a transaction has succeeded, or a deletion has found its key. True for a put. */
export function conditionHeld(response: KvResult | OperationResult): boolean {
  if (response.kind === 'txn') return response.succeeded;
  return response.kind !== 'deleteRange' || response.deleted > 0;
}

/** Whether a shared command was refused for its value, so that some of its calls may succeed alone. */
export const concernsValue = (error: unknown) =>
  error instanceof RequestTooLargeError || (error instanceof OutOfSpaceError && error.outcome === 'refused');

const runner: Runner<QueuedWrite> = {
  // This bounds the promises that one response settles, and the work that a failed condition wastes.
  maxCalls: 1024,
  async run(calls, queue) {
    const { clock } = queue.windows;
    const sentMs = clock.nowMs();
    const { keyspace } = defined(calls[0]);
    const { write, laterResults } = merge(calls.map((call) => call.write));
    queue.putBack(calls.splice(1 + laterResults.length));
    try {
      const hasHeld = await sendFor(calls, (abort) => send(keyspace, write, abort));
      if (!hasHeld && isComparison(write)) return await settleLosers(calls, queue);
      const first = defined(calls.shift());
      const settleFirst = () => first.resolve(hasHeld);
      const next = queue.next?.runner === runner ? (queue.next as QueuedWrite) : undefined;
      // The callers that lose to it get to retry first. Otherwise the same one would always win.
      if (next !== undefined && areRivals(write, next.write)) queue.settleWinner = settleFirst;
      else if (calls.some((call) => areRivals(write, call.write))) clock.defer(settleFirst);
      else settleFirst();
      for (const [position, { resolve }] of calls.entries()) resolve(defined(laterResults[position]));
    } catch (error) {
      if (calls.length > 1 && concernsValue(error)) return queue.separate(calls);
      for (const { reject } of calls) reject(error);
      queue.refuseAfter(error, sentMs);
    }
  },
};

/**
 * Settles the first call, a compare-and-set that has failed, and those after it that fail too. They would
 * each take a round trip. Removes them from `calls`.
 */
async function settleLosers(calls: QueuedWrite[], queue: KeyQueue): Promise<void> {
  const { keyspace, write: lost } = defined(calls[0]);
  const failWhile = (fails: (write: Write) => boolean) => {
    while (calls[0] !== undefined && fails(calls[0].write)) defined(calls.shift()).resolve(false);
  };
  failWhile((write) => areRivals(lost, write));
  if (calls[0] !== undefined && isComparison(calls[0].write)) {
    const pair = await keyspace.read(lost.key);
    failWhile((write) => !holdsFor(write, pair?.value));
  }
  queue.putBack(calls);
}

const send = (keyspace: Keyspace, write: Write, abort: Abort | undefined) =>
  keyspace.change(write.key, commandOf(write), abort);

/**
 * Merges the writes of one key into one, which has the condition of the first and the final value. The first
 * determines the value, so the conditions of the later ones are evaluated here. If it is a compare-and-set
 * that fails, none of them has run.
 */
function merge(writes: readonly Write[]): { write: Write; laterResults: readonly boolean[] } {
  const first = defined(writes[0]);
  const laterResults: boolean[] = [];
  let { next } = first;
  for (const write of writes.slice(1)) {
    const holds = holdsFor(write, next);
    // Only the response to a deletion says whether the key has existed.
    if (holds && first.condition === 'exists' && write.next !== undefined) break;
    if (holds) next = write.next;
    laterResults.push(holds);
  }
  return { write: { ...first, next }, laterResults };
}

const isComparison = ({ condition }: Write) => typeof condition === 'object';

/** Whether both are compare-and-sets that expect the same value. */
const areRivals = ({ condition }: Write, other: Write) =>
  typeof condition === 'object' && isComparison(other) && holdsFor(other, condition.expected);

function holdsFor({ condition }: Write, value: Uint8Array | undefined): boolean {
  if (typeof condition === 'object') return isSame(condition.expected, value);
  return condition === 'none' || value !== undefined;
}

function commandOf({ key, next, condition }: Write): Operation {
  const operation = next === undefined ? deletion(key) : put(key, next);
  if (typeof condition === 'string') return operation;
  const { expected } = condition;
  return expected === undefined ? ifAbsent(onlyKey(key), operation) : ifEqual(key, expected, operation);
}

function sizeOf({ key, next, condition }: Write): number {
  const expected = typeof condition === 'object' ? condition.expected : undefined;
  return key.length + (next?.length ?? 0) + (expected?.length ?? 0);
}
