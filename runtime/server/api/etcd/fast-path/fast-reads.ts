/**
 * The fast path for linearizable single-key reads. All reads of one event loop iteration share one ReadIndex,
 * after which the values are read directly from the store.
 */

import { setImmediate as turn } from 'node:timers/promises';
import { onlyKey } from '../../../../store/build-requests.ts';
import type { ByteString } from '../../../../store/byte-string.ts';
import { READ_LOCALLY } from '../auth/method-rules.ts';
import type { BackendClient } from '../backend-client.ts';
import type { FastCall } from './fast-call.ts';
import { onlyKeyIn } from './request-fields.ts';
import { SingleKeyMessage } from './response-messages.ts';

/** Longer values are sent by the general method. */
const MAX_VALUE_BYTES = 8192;
/** About two milliseconds of work. */
const READS_PER_TURN = 500;

interface FastRead {
  readonly key: ByteString;
  readonly call: FastCall;
}

export class FastReads {
  readonly #backend: BackendClient;
  #waiting: FastRead[] = [];

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  /** A {@link FastMethod} for Range. */
  begin(body: Buffer, start: number, call: FastCall): boolean {
    const key = onlyKeyIn(body, start);
    if (key === undefined || this.#backend.store === undefined) return false;
    if (this.#waiting.length === 0) setImmediate(() => void this.#respond());
    this.#waiting.push({ key: key as ByteString, call });
    return true;
  }

  async #respond(): Promise<void> {
    const reads = this.#waiting;
    this.#waiting = [];
    let start = 0;
    try {
      await this.#backend.confirm();
      for (; start < reads.length; start += READS_PER_TURN) {
        if (start > 0) await turn();
        this.#respondFrom(reads, start);
      }
    } catch (thrown) {
      // ReadIndex has failed, or the node has stopped since.
      for (const { call } of reads.slice(start)) call.fail(thrown);
    }
  }

  #respondFrom(reads: readonly FastRead[], start: number): void {
    const end = Math.min(reads.length, start + READS_PER_TURN);
    const store = this.#backend.store;
    const header = this.#backend.headerWriter();
    const { gate } = this.#backend;
    for (let at = start; at < end; at += 1) {
      const { key, call } = reads[at] as FastRead;
      if (call.aborted) continue;
      const rejection = gate.authorize(call.client, READ_LOCALLY, onlyKey(key));
      const record = store?.latest(key);
      if (rejection !== undefined) call.fail(rejection);
      // The store is unavailable while a long command is partly applied.
      else if (store === undefined || (record !== undefined && record.length > MAX_VALUE_BYTES))
        call.handOver();
      else call.respond(new SingleKeyMessage(header, store.revision, record && store.pair(key, record)));
    }
  }
}
