/**
 * Linearizable reads of single keys. All reads that arrive in one turn of the event loop share one query to
 * the cluster. Its answer confirms that the applied state is recent enough, and the values are then read
 * directly.
 */
import { onlyKey } from '../../../../store/build-requests.ts';
import type { ByteString } from '../../../../store/byte-string.ts';
import { READ_LOCALLY } from '../auth/method-rules.ts';
import type { BackendClient } from '../backend-client.ts';
import { onlyKeyIn } from './request-fields.ts';
import { RangeMessage } from './response-messages.ts';
import type { ShortCall } from './short-call.ts';

/** Longer values are sent by the general method. */
const MOST_VALUE_BYTES = 8192;
/** About two milliseconds of work. */
const ANSWERED_PER_TURN = 500;

interface ShortRead {
  readonly key: ByteString;
  readonly call: ShortCall;
}

export class ShortReads {
  readonly #backend: BackendClient;
  #waiting: ShortRead[] = [];

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  /** A {@link ShortMethod} for Range. */
  begin(body: Buffer, start: number, call: ShortCall): boolean {
    const key = onlyKeyIn(body, start);
    if (key === undefined || this.#backend.store === undefined) return false;
    if (this.#waiting.length === 0) setImmediate(() => void this.#answer());
    this.#waiting.push({ key: key as ByteString, call });
    return true;
  }

  async #answer(): Promise<void> {
    const reads = this.#waiting;
    this.#waiting = [];
    try {
      await this.#backend.confirm();
    } catch (thrown) {
      for (const { call } of reads) call.fail(thrown);
      return;
    }
    this.#answerFrom(reads, 0);
  }

  #answerFrom(reads: readonly ShortRead[], start: number): void {
    const end = Math.min(reads.length, start + ANSWERED_PER_TURN);
    if (end < reads.length) setImmediate(() => this.#answerFrom(reads, end));
    const store = this.#backend.store;
    const header = this.#backend.headerWriter();
    const { gate } = this.#backend;
    for (let at = start; at < end; at += 1) {
      const { key, call } = reads[at] as ShortRead;
      if (call.aborted) continue;
      const refusal = gate.refusalOf(call.client, READ_LOCALLY, onlyKey(key));
      const record = store?.latest(key);
      if (refusal !== undefined) call.fail(refusal);
      // Without a store, a command that runs in slices has changed a part of it.
      else if (store === undefined || (record !== undefined && !isShort(record))) call.handOver();
      else {
        const pair = record && { record, value: store.valueOf(record) };
        call.respond(new RangeMessage(header, store.revision, pair));
      }
    }
  }
}

const isShort = ({ length, lease }: { readonly length: number; readonly lease: bigint }): boolean =>
  length <= MOST_VALUE_BYTES && lease === 0n;
