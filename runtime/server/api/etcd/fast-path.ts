/** The fast path, which handles small requests and responses without protobuf message objects. */

import { setImmediate as turn } from 'node:timers/promises';
import { defined } from '../../../base/assert.ts';
import { callerPrefix } from '../../../store/auth/caller.ts';
import { onlyKey } from '../../../store/build-requests.ts';
import type { ByteString } from '../../../store/byte-string.ts';
import { PutEncoder } from '../../../store/plain-put.ts';
import { encodeRequest } from '../../../store/request-encoding.ts';
import { RESULT_TAG, revisionOfSuccess } from '../../../store/result-encoding.ts';
import type { KeyValue } from '../../../store/results.ts';
import { type ProposalCallbacks, proposeFor } from '../../backend/callback-proposals.ts';
import type { ShortMessage } from '../../http2/server-stream.ts';
import type { Identity } from './auth/client.ts';
import { READ_LOCALLY, ruleOfRequest, USER } from './auth/method-rules.ts';
import { type BackendClient, isMissingCaller } from './backend-client.ts';
import { compareAndSwapIn, onlyKeyIn, onlyPutIn } from './fast-requests.ts';
import { KvResponse } from './kv-responses/kv-response.ts';
import {
  fieldBytes,
  type HeaderWriter,
  integerBytes,
  integerTag,
  lengthTag,
  MAX_HEADER_BYTES,
  MAX_PAIR_OVERHEAD_BYTES,
  PREFIX_BYTES,
  REVISION_TAG,
  writeInteger,
  writeLength,
  writePair,
  writePrefix,
} from './kv-responses/protobuf-fields.ts';

/** A call on the fast path. */
export interface FastCall {
  readonly client: Identity;
  /** True if the client no longer waits for the response. */
  readonly aborted: boolean;
  respond(message: ShortMessage): void;
  /** For a response that may be large. */
  respondWith(response: KvResponse): void;
  /**
   * Leaves the fast path: the call is handled by the general method, which decodes the full protobuf message.
   */
  handOver(): void;
  fail(thrown: unknown): void;
}

/**
 * Begins a call whose message starts at position `start` of `body`. Returns false if only the general method
 * can handle the message.
 */
export type FastMethod = (body: Buffer, start: number, call: FastCall) => boolean;

/** The fast path for puts without options, alone or in a compare-and-swap. */
export class FastPuts {
  readonly #backend: BackendClient;
  readonly #encoder = new PutEncoder();
  /** Finished puts whose responses have not been sent yet. */
  #ended: FastPut[] = [];

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  /** A {@link FastMethod} for Put. */
  begin(body: Buffer, start: number, call: FastCall): boolean {
    const put = onlyPutIn(body, start);
    if (put === undefined || !this.#backend.accepts(body.length)) return false;
    const { gate } = this.#backend;
    const client = gate.auth.isEnabled ? call.client : undefined;
    // The rejection may be due to stale auth state. The general method runs ReadIndex before it rejects.
    if (client !== undefined && gate.authorize(client, USER, undefined) !== undefined) return false;
    const caller = client?.caller;
    const command = this.#encoder.encode(put, caller && callerPrefix(caller));
    proposeFor(this.#backend.node, command, new FastPut(call, this.#onEnd));
    return true;
  }

  /** A {@link FastMethod} for Txn. */
  beginTxn(body: Buffer, start: number, call: FastCall): boolean {
    const txn = compareAndSwapIn(body, start);
    const { gate, node, maxTxnOps } = this.#backend;
    if (txn === undefined || maxTxnOps < 1) return false;
    // The result may have data, and a starting server may not know of a CORRUPT alarm yet.
    if (gate.isStarting) return false;
    if (gate.authorize(call.client, ruleOfRequest(txn, false), txn) !== undefined) return false;
    const command = encodeRequest(txn, call.client.caller);
    if (!this.#backend.accepts(command.length)) return false;
    proposeFor(node, command, new FastPut(call, this.#onEnd));
    return true;
  }

  /**
   * Queues the response instead of sending it. The node calls this in the middle of a step, and an exception
   * from sending must not interrupt that step.
   */
  readonly #onEnd = (put: FastPut): void => {
    if (this.#ended.length === 0) queueMicrotask(this.#respond);
    this.#ended.push(put);
  };

  readonly #respond = (): void => {
    const ended = this.#ended;
    this.#ended = [];
    for (const put of ended) this.#respondTo(put);
  };

  #respondTo({ call, answer, error }: FastPut): void {
    try {
      if (answer === undefined) throw this.#backend.proposalError(error);
      // Authentication was enabled while the put was in flight. The general method retries with the caller.
      if (isMissingCaller(answer)) return call.handOver();
      const header = this.#backend.headerWriter();
      const swappedAt = revisionOfSuccess(answer);
      if (swappedAt !== undefined) call.respond(new SwapMessage(header, swappedAt));
      else if (answer[0] === RESULT_TAG.txn) call.respondWith(new KvResponse(answer, header));
      else call.respond(new SingleKeyMessage(header, this.#backend.revisionIn(answer)));
    } catch (thrown) {
      call.fail(thrown);
    }
  }
}

class FastPut implements ProposalCallbacks {
  readonly call: FastCall;
  readonly #onEnd: (put: FastPut) => void;
  /** Undefined if the proposal has failed. */
  answer: Uint8Array | undefined;
  error: unknown;

  constructor(call: FastCall, onEnd: (put: FastPut) => void) {
    this.call = call;
    this.#onEnd = onEnd;
  }

  get signal(): FastCall {
    return this.call;
  }

  done(result: Uint8Array): void {
    this.answer = result;
    this.#onEnd(this);
  }

  failed(error: unknown): void {
    this.error = error;
    this.#onEnd(this);
  }
}

/** Longer values are sent by the general method. */
const MAX_VALUE_BYTES = 8192;
/** About two milliseconds of work. */
const READS_PER_TURN = 500;

interface FastRead {
  readonly key: ByteString;
  readonly call: FastCall;
}

/**
 * The fast path for linearizable single-key reads. All reads of one event loop iteration share one ReadIndex,
 * after which the values are read directly from the store.
 */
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
    this.#waiting.push({ key, call });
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
      const { key, call } = defined(reads[at]);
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

const RangeTag = { pairs: lengthTag(2), count: integerTag(4) } as const;

/**
 * Writes fast-path KV responses, including the gRPC message prefix. The response to a put or to a range of
 * one key. Without a pair, both consist of the header.
 */
export class SingleKeyMessage implements ShortMessage {
  readonly mostBytes: number;
  readonly #header: HeaderWriter;
  readonly #revision: number;
  readonly #pair: KeyValue | undefined;

  /** `pair` is the key that a range has found. */
  constructor(header: HeaderWriter, revision: number, pair?: KeyValue) {
    this.#header = header;
    this.#revision = revision;
    this.#pair = pair;
    const pairBytes = pair === undefined ? 0 : pair.key.length + pair.value.length + MAX_PAIR_OVERHEAD_BYTES;
    this.mostBytes = PREFIX_BYTES + MAX_HEADER_BYTES + pairBytes;
  }

  write(target: Buffer, start: number): number {
    let at = this.#header.write(target, start + PREFIX_BYTES, this.#revision);
    if (this.#pair !== undefined)
      at = writeInteger(target, writePair(target, at, RangeTag.pairs, this.#pair), RangeTag.count, 1);
    writePrefix(target, start, at - start - PREFIX_BYTES);
    return at;
  }
}

const SwapTag = {
  succeeded: integerTag(2),
  responses: lengthTag(3),
  put: lengthTag(2),
  header: lengthTag(1),
} as const;

/** The response to a transaction that has succeeded with one put, including the gRPC message prefix. */
class SwapMessage implements ShortMessage {
  /** The inner header, with all tags and lengths around it, is shorter than a whole one. */
  readonly mostBytes = PREFIX_BYTES + 2 * MAX_HEADER_BYTES;
  readonly #header: HeaderWriter;
  readonly #revision: number;

  constructor(header: HeaderWriter, revision: number) {
    this.#header = header;
    this.#revision = revision;
  }

  write(target: Buffer, start: number): number {
    const innerBytes = integerBytes(this.#revision);
    let at = this.#header.write(target, start + PREFIX_BYTES, this.#revision);
    at = writeInteger(target, at, SwapTag.succeeded, 1);
    at = writeLength(target, at, SwapTag.responses, fieldBytes(fieldBytes(innerBytes)));
    at = writeLength(target, at, SwapTag.put, fieldBytes(innerBytes));
    at = writeLength(target, at, SwapTag.header, innerBytes);
    at = writeInteger(target, at, REVISION_TAG, this.#revision);
    writePrefix(target, start, at - start - PREFIX_BYTES);
    return at;
  }
}
