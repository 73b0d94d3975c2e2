/**
 * Serves a gRPC watch stream without the Connect router and Node's streams, which would cost several times as
 * much as the watch. Some clients open a stream for each watch, and thousands at once after a reconnect.
 */

import type { ConnectError } from '@connectrpc/connect';
import { createMethodSerializationLookup } from '@connectrpc/connect/protocol';
import { defined } from '../../../../base/assert.ts';
import { ErrorCode } from '../../../http2/frames.ts';
import type { ServerStream, StreamReceiver } from '../../../http2/server-stream.ts';
import { etcdError } from '../../etcd/etcd-errors.ts';
import { PREFIX_BYTES } from '../../etcd/kv-responses/protobuf-fields.ts';
import type { Services } from '../../etcd/services/services.ts';
import { protobufFormat } from '../../etcd/watch/watch-protobuf.ts';
import type { WatchOutput } from '../../etcd/watch/watch-service.ts';
import type { CountedMethod } from '../../pages/metrics/call-counters.ts';
import { Watch, type WatchRequest, WatchRequestSchema } from '../../protocol/rpc_pb.ts';
import { hasTooManyFields } from './field-limits.ts';
import { responseHead, trailersOf, unexpectedFormat } from './grpc-format.ts';
import { MessageReader } from './message-reader.ts';

/** MessageReader checks the size. */
const limits = { readMaxBytes: Number.POSITIVE_INFINITY, writeMaxBytes: 0 };
const { parse } = createMethodSerializationLookup(Watch.method.watch, undefined, undefined, limits).getI(
  true,
);
/** The measured memory of an idle stream, beyond that of every call. */
const STREAM_BYTES = 6 * 1024;

export class DirectWatch implements StreamReceiver, WatchOutput {
  readonly format = protobufFormat;
  readonly #stream: ServerStream;
  readonly #counted: CountedMethod;
  readonly #beganAtMs = performance.now();
  readonly #stop: () => void;
  readonly #unread: Buffer[] = [];
  #onArrival: (() => void) | undefined;
  #onSent: (() => void) | undefined;
  #status: number | undefined;

  constructor(stream: ServerStream, { watch, clientOf }: Services, counted: CountedMethod, maxBytes: number) {
    this.#stream = stream;
    this.#counted = counted;
    counted.started += 1;
    const { headers } = stream.head;
    const client = clientOf({ headers, socket: stream.socket });
    const call = { client, memory: stream, requiresLeader: headers.hasleader === 'true' };
    stream.charge(STREAM_BYTES);
    stream.mayPause = true;
    stream.sendHeaders(responseHead());
    const end = (error: ConnectError | undefined) => {
      this.#status = error?.code ?? 0;
      if (!stream.closed) stream.end(trailersOf(error));
    };
    this.#stop = watch.watchDirectly(this.#requests(maxBytes), call, this, end);
  }

  onData(chunk: Buffer): void {
    // Not `hold`: a client at its limit must still be able to cancel a watch.
    this.#stream.charge(chunk.length);
    this.#unread.push(chunk);
    this.#onArrival?.();
  }

  onEnd(): void {
    this.#onArrival?.();
  }

  onClose(): void {
    this.#counted.end(this.#status, this.#beganAtMs);
    this.#stop();
    this.#onArrival?.();
    this.#onSent?.();
  }

  write(chunk: Buffer): Promise<void> {
    return new Promise((resolve) => {
      this.#onSent = resolve;
      if (this.#stream.closed) resolve();
      else this.#stream.write(chunk, resolve);
    });
  }

  reset(): void {
    this.#stream.close(ErrorCode.internalError);
  }

  async *#requests(maxBytes: number): AsyncGenerator<WatchRequest> {
    const stream = this.#stream;
    const reader = new MessageReader(stream, maxBytes);
    while (!stream.closed) {
      if (this.#unread.length > 0) yield* this.#requestsInChunk(reader);
      else if (stream.hasRequest) return reader.end();
      else await this.#arrival();
    }
  }

  /** A chunk returns to the flow-control window only now, which bounds the unread ones. */
  *#requestsInChunk(reader: MessageReader): Generator<WatchRequest> {
    const chunk = defined(this.#unread.shift());
    this.#stream.release(chunk.length);
    for (const message of reader.add(chunk)) {
      if (this.#stream.closed) return;
      if (message[0] !== 0) throw unexpectedFormat(message.readUInt8(0));
      const bytes = message.subarray(PREFIX_BYTES);
      if (hasTooManyFields(WatchRequestSchema, bytes)) throw etcdError('tooManyOperations');
      yield parse(bytes);
    }
    this.#stream.charge(-chunk.length);
  }

  #arrival(): Promise<void> {
    return new Promise((resolve) => {
      this.#onArrival = resolve;
    });
  }
}
