/**
 * Counts the calls of typed machines that a member has received and answered. The leader's runs would not do:
 * it may run a call twice, and never sees one that a schema refuses.
 */

import { doublingBounds, Histogram } from '../base/histogram.ts';
import { type BatchedCall, forEachOutcome } from '../calls/machines/call-batch.ts';
import { keyOfText } from '../calls/store-keys.ts';
import type { ByteString } from '../store/byte-string.ts';
import { callOutcomeIn, decodeResult } from '../store/result-encoding.ts';
import type { Handler } from './machines/machine-handler.ts';

/** From 0.25 ms to 8 s, which is above the default request timeout. */
const BOUNDS = doublingBounds(0.00025, 16);
/** The response to a command starts with its session's status. */
const STATUS_BYTES = 1;

export interface CallCount {
  readonly handler: Handler;
  /** Has one observation for each call. */
  readonly latency: Histogram;
  refusals: number;
}

export class CallCounts {
  /** One for each declared command and query. No other name is counted. */
  readonly all: readonly CallCount[];
  /** A batch has names as strings, and a single call as keys. Converting one would allocate. */
  readonly #byName: ReadonlyMap<string, CallCount>;
  readonly #byKey: ReadonlyMap<ByteString, CallCount>;

  constructor(handlers: ReadonlyMap<string, Handler>) {
    this.all = [...handlers.values()].map((handler) => ({
      handler,
      latency: new Histogram(BOUNDS),
      refusals: 0,
    }));
    this.#byName = new Map(this.all.map((count) => [count.handler.fullName, count]));
    this.#byKey = new Map(this.all.map((count) => [keyOfText(count.handler.fullName), count]));
  }

  /** Without `response`, this member has refused the call. An expired session's call is sent again. */
  addCall(kind: Handler['kind'], name: ByteString, tookMs: number, response?: Uint8Array): void {
    const count = this.#byKey.get(name);
    const outcome = response ? callOutcomeIn(response, kind === 'command' ? STATUS_BYTES : 0) : 'refused';
    if (count?.handler.kind === kind && outcome !== undefined) add(count, tookMs, outcome === 'refused');
  }

  /** Counts the calls that have a result. The caller sends the others again. */
  addBatch(calls: readonly BatchedCall[], tookMs: number, response: Uint8Array): void {
    const result = decodeResult(response.subarray(STATUS_BYTES));
    if (result?.kind !== 'call' || result.isRefused) return;
    forEachOutcome(result.value, (outcome, position) => {
      const count = this.#byName.get(calls[position]?.fullName ?? '');
      if (count !== undefined) add(count, tookMs, outcome !== 'done');
    });
  }
}

function add(count: CallCount, tookMs: number, isRefused: boolean): void {
  count.latency.observe(tookMs / 1000);
  if (isRefused) count.refusals += 1;
}
