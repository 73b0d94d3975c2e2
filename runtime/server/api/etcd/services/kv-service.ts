/** etcd's KV service. The gRPC router and the JSON gateway both call it. */
import { create } from '@bufbuild/protobuf';
import * as rpc from '../../protocol/rpc_pb.ts';
import type { BackendClient, ClientRequest } from '../backend-client.ts';
import type { KvResponse } from '../kv-responses/kv-response.ts';
import { pause } from '../pause.ts';
import {
  deleteRangeRequestOf,
  putRequestOf,
  rangeRequestOf,
  safeInteger,
  txnRequestOf,
} from '../request-translation.ts';

const SWEEP_CHECK_MS = 5;

/**
 * All methods reject with a ConnectError, including when `signal` aborts on cancellation or at the deadline.
 * A caller that handles cancellation and the deadline itself omits `signal`, because an AbortSignal costs as
 * much as the rest of a small call.
 */
export class KvService {
  readonly #backend: BackendClient;

  constructor(backend: BackendClient) {
    this.#backend = backend;
  }

  async range(message: rpc.RangeRequest, call: ClientRequest): Promise<KvResponse> {
    return this.#backend.respond(rangeRequestOf(message), call);
  }

  async put(message: rpc.PutRequest, call: ClientRequest): Promise<KvResponse> {
    return this.#backend.respond(putRequestOf(message), call);
  }

  async deleteRange(message: rpc.DeleteRangeRequest, call: ClientRequest): Promise<KvResponse> {
    return this.#backend.respond(deleteRangeRequestOf(message), call);
  }

  async txn(message: rpc.TxnRequest, call: ClientRequest): Promise<KvResponse> {
    return this.#backend.respond(txnRequestOf(message, this.#backend.maxTxnOps), call);
  }

  /**
   * With `physical`, resolves when this server has freed the compacted history. It does not wait for a reader
   * that pins the history, such as a backup, which may take minutes.
   */
  async compact(message: rpc.CompactionRequest, call: ClientRequest): Promise<rpc.CompactionResponse> {
    const revision = safeInteger(message.revision);
    const result = await this.#backend.ask('done', { kind: 'compact', revision }, call);
    if (message.physical) await this.#untilFreed(revision, call);
    return create(rpc.CompactionResponseSchema, { header: this.#backend.header(result.revision) });
  }

  async #untilFreed(revision: number, call: ClientRequest): Promise<void> {
    for (;;) {
      const { compactRevision, isSwept } = await this.#backend.ask('size', { kind: 'size' }, call);
      if (compactRevision >= revision && (isSwept || this.#backend.store?.isHistoryPinned)) return;
      await pause(SWEEP_CHECK_MS, call.signal);
    }
  }
}
