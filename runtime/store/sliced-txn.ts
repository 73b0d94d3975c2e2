/**
 * Executes transactions and deletions of any size in slices, with the same results as `executeTxn` and
 * `deleteRange`.
 */

import type { ByteString } from './byte-string.ts';
import {
  checkSteps,
  comparisonHolds,
  type DecidedTxn,
  holdsForMissingKey,
  type Step,
} from './request-execution.ts';
import type { Comparison, DeleteRangeRequest, TxnRequest } from './requests.ts';
import { RESULT_TAG, writeOperationResult } from './result-encoding.ts';
import type { Rejection } from './results.ts';
import { type SlicedExecution, visitPairs, writeRange } from './sliced-range.ts';
import type { ReadView } from './store-holds.ts';
import type { Steps } from './work-meter.ts';

const KEYS_AT_A_TIME = 128;
const UNITS_PER_DELETION = 2;

/**
 * Returns the latest and the compacted revision that a request sees. For a query they never change; a command
 * sees the changes of its earlier operations.
 */
export type Now = () => ReadView;

/** Executes a transaction and writes its result. If it returns a rejection, nothing has changed. */
export function* writeTxn(
  execution: SlicedExecution,
  request: TxnRequest,
  now: Now,
): Steps<Rejection | undefined> {
  const decided = yield* decide(execution, request, now());
  const rejection = checkSteps(execution.store, decided, now());
  if (rejection === undefined) yield* executeDecided(execution, decided, now);
  return rejection;
}

export function* writeDeletion(execution: SlicedExecution, request: DeleteRangeRequest): Steps {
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
