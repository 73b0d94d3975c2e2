/** Runs a command or a query in time slices, between which the event loop is free. See `README.md`. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';
import type { SlicedWork } from '../raft/state-machine.ts';
import type { ByteString } from './byte-string.ts';
import type { KeyValueStore } from './key-value-store.ts';
import { writeRevocation } from './lease-execution.ts';
import {
  checkSteps,
  comparisonHolds,
  type DecidedTxn,
  holdsForMissingKey,
  type Step,
} from './request-execution.ts';
import type { LargeRequest, WorkLimits } from './request-size.ts';
import type { Comparison, DeleteRangeRequest, HashRequest, TxnRequest } from './requests.ts';
import { encodeResult, RESULT_TAG, writeOperationResult } from './result-encoding.ts';
import { ResultWriter } from './result-writer.ts';
import type { Rejection } from './results.ts';
import { checkRangeRevision, type SlicedExecution, visitPairs, writeRange } from './sliced-range.ts';
import { type HashedStore, hashPage } from './store-hash.ts';
import type { ReadView } from './store-holds.ts';
import { type Steps, WorkMeter } from './work-meter.ts';

interface SlicedRequestOptions {
  readonly meter: WorkMeter;
  /** Yields when the meter is spent, and returns the result. */
  readonly steps: Steps<Uint8Array>;
  readonly onEnd: () => void;
  readonly isCommand: boolean;
}

export class SlicedRequest implements SlicedWork {
  readonly #options: SlicedRequestOptions;
  #result: Uint8Array | undefined;
  #isAbandoned = false;

  constructor(options: SlicedRequestOptions) {
    this.#options = options;
  }

  /** True if the caller no longer needs the result. A command must still be finished. */
  get isAbandoned(): boolean {
    return this.#isAbandoned;
  }

  next(): Uint8Array | null {
    if (this.#result !== undefined) return this.#result;
    const { meter, steps, onEnd } = this.#options;
    meter.refill();
    const { done, value } = steps.next();
    if (done !== true) return null;
    this.#result = value;
    onEnd();
    return value;
  }

  abandon(): void {
    if (this.#result !== undefined || this.#isAbandoned) return;
    this.#isAbandoned = true;
    if (!this.#options.isCommand) this.#options.onEnd();
  }

  /** Does the remaining work synchronously. */
  finish(): Uint8Array {
    for (;;) {
      const result = this.next();
      if (result !== null) return result;
    }
  }
}

/** Begins a command in slices. Nothing else may change the store until it is finished. */
export function commandInSlices(
  store: KeyValueStore,
  request: LargeRequest,
  { unitsPerSlice, maxResultBytes }: WorkLimits,
  onEnd: () => void,
): SlicedRequest {
  const meter = new WorkMeter(unitsPerSlice);
  const execution = { store, meter, output: new ResultWriter(meter, maxResultBytes) };
  store.beginSlices();
  const end = () => {
    store.endSlices();
    onEnd();
  };
  return new SlicedRequest({
    meter,
    steps: executeInSlices(execution, request, () => store),
    onEnd: end,
    isCommand: true,
  });
}

interface QueryOptions extends WorkLimits {
  readonly checksum: Checksum;
  /** Called once, when the query has finished or was abandoned, and no longer pins any versions. */
  readonly onEnd: () => void;
}

/** Starts a sliced query. The result reflects the store at the time of this call. */
export function queryInSlices(
  store: KeyValueStore,
  request: LargeRequest | HashRequest,
  { unitsPerSlice, maxResultBytes, checksum, onEnd }: QueryOptions,
): SlicedRequest {
  const meter = new WorkMeter(unitsPerSlice);
  // Pin the revision, or a compaction between two slices could free versions that are still to be read.
  const hold = store.hold();
  const execution = { store, meter, output: new ResultWriter(meter, maxResultBytes) };
  const steps =
    request.kind === 'hash'
      ? hashInSlices({ store, meter, checksum, now: hold }, request)
      : executeInSlices(execution, request, () => hold);
  const end = () => {
    store.release(hold);
    onEnd();
  };
  return new SlicedRequest({ meter, steps, onEnd: end, isCommand: false });
}

function* hashInSlices(hashed: HashedStore, request: HashRequest): Steps<Uint8Array> {
  return encodeResult(yield* hashPage(hashed, request));
}

function* executeInSlices(execution: SlicedExecution, request: LargeRequest, now: Now): Steps<Uint8Array> {
  const refusal = yield* write(execution, request, now);
  if (refusal !== undefined) return encodeResult({ kind: 'refused', refusal });
  const result = yield* execution.output.join();
  return result ?? encodeResult({ kind: 'refused', refusal: 'answerTooLarge' });
}

function* write(execution: SlicedExecution, request: LargeRequest, now: Now): Steps<Rejection | undefined> {
  if (request.kind === 'txn') return yield* writeTxn(execution, request, now);
  if (request.kind === 'revokeLease') return yield* writeRevocation(execution, request);
  if (request.kind === 'deleteRange') {
    yield* writeDeletion(execution, request);
    return undefined;
  }
  const rejection = checkRangeRevision(request, now());
  if (rejection === undefined) yield* writeRange(execution, request, now());
  return rejection;
}

// Executes transactions and deletions of any size in slices, with the same results as `executeTxn` and
// `deleteRange`.

const KEYS_AT_A_TIME = 128;
const UNITS_PER_DELETION = 2;

/**
 * Returns the latest and the compacted revision that a request sees. For a query they never change; a command
 * sees the changes of its earlier operations.
 */
type Now = () => ReadView;

/** Executes a transaction and writes its result. If it returns a rejection, nothing has changed. */
function* writeTxn(execution: SlicedExecution, request: TxnRequest, now: Now): Steps<Rejection | undefined> {
  const decided = yield* decide(execution, request, now());
  const rejection = checkSteps(execution.store, decided, now());
  if (rejection === undefined) yield* executeDecided(execution, decided, now);
  return rejection;
}

function* writeDeletion(execution: SlicedExecution, request: DeleteRangeRequest): Steps {
  const { store, output, meter } = execution;
  output.writer.byte(RESULT_TAG.deleteRange);
  const [revision, deleted, written] = [
    output.reserveInteger(),
    output.reserveInteger(),
    output.reserveInteger(),
  ];
  let count = 0;
  for (;;) {
    const keys = store.liveKeys(request, KEYS_AT_A_TIME);
    if (keys.length === 0) break;
    if (request.prevKv) yield* writePrevious(execution, keys);
    if (meter.isSpent) yield;
    meter.countItems(keys.length * UNITS_PER_DELETION);
    store.deleteKeys(keys);
    count += keys.length;
  }
  output.set(revision, store.revision);
  output.set(deleted, count);
  output.set(written, request.prevKv ? count : 0);
}

function* writePrevious({ store, output, meter }: SlicedExecution, keys: readonly ByteString[]): Steps {
  for (const key of keys) {
    if (meter.isSpent) yield;
    meter.countItems(1);
    const version = store.versionAt(key, store.revision);
    if (version !== undefined) output.pair(key, version, store.valueOf(version));
  }
}

function* decide(
  execution: SlicedExecution,
  { comparisons, success, failure }: TxnRequest,
  now: ReadView,
): Steps<DecidedTxn> {
  let succeeded = true;
  for (const comparison of comparisons) {
    succeeded = yield* holds(execution, comparison, now);
    if (!succeeded) break;
  }
  const steps: Step[] = [];
  for (const operation of succeeded ? success : failure) {
    steps.push(operation.kind === 'txn' ? yield* decide(execution, operation, now) : operation);
  }
  return { kind: 'decided', succeeded, steps };
}

function* holds(execution: SlicedExecution, comparison: Comparison, now: ReadView): Steps<boolean> {
  const { store, meter } = execution;
  const comparedBytes = comparison.target === 'value' ? comparison.value.length : 0;
  let [isEmpty, holdsForAll] = [true, true];
  yield* visitPairs(execution, comparison, now.revision, (_, version) => {
    isEmpty = false;
    meter.countBytes(Math.min(version.length, comparedBytes));
    holdsForAll = comparisonHolds(comparison, version, store.valueOf(version));
    return holdsForAll;
  });
  return isEmpty ? holdsForMissingKey(comparison) : holdsForAll;
}

function* executeDecided(execution: SlicedExecution, { succeeded, steps }: DecidedTxn, now: Now): Steps {
  const { output } = execution;
  output.writer.byte(RESULT_TAG.txn);
  const revision = output.reserveInteger();
  output.writer.byte(succeeded ? 1 : 0);
  output.writer.count(steps.length);
  for (const step of steps) yield* executeStep(execution, step, now);
  output.set(revision, now().revision);
}

function* executeStep(execution: SlicedExecution, step: Step, now: Now): Steps {
  const { store, output, meter } = execution;
  if (meter.isSpent) yield;
  meter.countItems(1);
  if (step.kind === 'decided') return yield* executeDecided(execution, step, now);
  if (step.kind === 'deleteRange') return yield* writeDeletion(execution, step);
  if (step.kind === 'range') return output.isTooLarge ? undefined : yield* writeRange(execution, step, now());
  meter.countBytes(step.value.length);
  writeOperationResult(output.writer, store.put(step));
  output.cut();
}
