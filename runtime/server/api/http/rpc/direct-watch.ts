/**
 * Serves a gRPC watch stream without the Connect router and Node's streams, which would cost several times as
 * much as the watch. Some clients open a stream for each watch, and thousands at once after a reconnect.
 */

import { Code, ConnectError } from '@connectrpc/connect';
import { createMethodSerializationLookup } from '@connectrpc/connect/protocol';
import { defined } from '../../../../base/assert.ts';
import { ErrorCode } from '../../../http2/frames.ts';
import type { ServerStream, StreamReceiver } from '../../../http2/server-stream.ts';
import { PREFIX_BYTES } from '../../etcd/kv-responses/protobuf-fields.ts';
import type { Services } from '../../etcd/services/services.ts';
import { protobufFormat } from '../../etcd/watch/watch-protobuf.ts';
import type { WatchOutput } from '../../etcd/watch/watch-service.ts';
import type { CountedMethod } from '../../pages/metrics/call-counters.ts';
import { Watch, type WatchRequest } from '../../protocol/rpc_pb.ts';
import { responseHead, trailersOf, unexpectedFormat } from './grpc-format.ts';
import { LARGEST_STREAMED_REQUEST } from './rpc-handler.ts';

const limits = { readMaxBytes: LARGEST_STREAMED_REQUEST, writeMaxBytes: 0 };
const { parse } = createMethodSerializationLookup(Watch.method.watch, undefined, undefined, limits).getI(
  true,
);
/** The measured memory of an idle stream, beyond that of every call. */
const STREAM_BYTES = 6 * 1024;
const NOTHING: Buffer = Buffer.alloc(0);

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

  constructor(stream: ServerStream, { watch, clientOf }: Services, counted: CountedMethod) {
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
    this.#stop = watch.watchDirectly(this.#requests(), call, this, end);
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

  async *#requests(): AsyncGenerator<WatchRequest> {
    const stream = this.#stream;
    let bytes = NOTHING;
    while (!stream.closed) {
      const end = endOfMessage(bytes);
      if (end <= bytes.length) {
        yield parse(bytes.subarray(PREFIX_BYTES, end));
        stream.charge(-end);
        // An empty view would keep the whole packet in memory.
        bytes = end === bytes.length ? NOTHING : bytes.subarray(end);
      } else if (this.#unread.length > 0) bytes = this.#readOnto(bytes);
      else if (!stream.hasRequest) await this.#arrival();
      else if (bytes.length === 0) return;
      else throw new ConnectError('protocol error: incomplete envelope', Code.InvalidArgument);
    }
  }

  /** A chunk returns to the flow-control window only now, which bounds the unread ones. */
  #readOnto(bytes: Buffer): Buffer {
    const chunk = defined(this.#unread.shift());
    this.#stream.release(chunk.length);
    return bytes.length === 0 ? chunk : Buffer.concat([bytes, chunk]);
  }

  #arrival(): Promise<void> {
    return new Promise((resolve) => {
      this.#onArrival = resolve;
    });
  }
}

/** Where the first message ends, as far as its prefix has arrived. Throws if the prefix is unacceptable. */
function endOfMessage(bytes: Buffer): number {
  if (bytes.length < PREFIX_BYTES) return PREFIX_BYTES;
  if (bytes[0] !== 0) throw unexpectedFormat(bytes.readUInt8(0));
  const length = bytes.readUInt32BE(1);
  if (length <= LARGEST_STREAMED_REQUEST) return PREFIX_BYTES + length;
  const reason = `message size ${length} is larger than configured readMaxBytes ${LARGEST_STREAMED_REQUEST}`;
  throw new ConnectError(reason, Code.ResourceExhausted);
}
