/** Runs a command or a query in time slices, between which the event loop is free. See `README.md`. */
import type { Checksum } from '../../generated/messages/byte-reader.ts';
import type { SlicedWork } from '../raft/state-machine.ts';
import type { KeyValueStore } from './key-value-store.ts';
import { writeRevocation } from './lease-execution.ts';
import type { LargeRequest, WorkLimits } from './request-size.ts';
import type { HashRequest } from './requests.ts';
import { encodeResult } from './result-encoding.ts';
import { ResultWriter } from './result-writer.ts';
import type { Rejection } from './results.ts';
import { checkRangeRevision, type SlicedExecution, writeRange } from './sliced-range.ts';
import { type Now, writeDeletion, writeTxn } from './sliced-txn.ts';
import { type HashedStore, hashPage } from './store-hash.ts';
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

export interface QueryOptions extends WorkLimits {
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
