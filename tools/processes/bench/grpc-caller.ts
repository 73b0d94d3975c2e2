/** Calls any method of a server. `GrpcConnection` is faster, but sends only small requests of one method. */

import { type ClientHttp2Session, connect, constants } from 'node:http2';
import { create, type DescMessage, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { TxnRequestSchema } from '../../../runtime/server/api/protocol/rpc_pb.ts';

const { NGHTTP2_CANCEL: CANCEL } = constants;
export const KEYS_PER_TRANSACTION = 100;

/** Returns a gRPC message: a zero for "not compressed", the length, and the bytes. */
export function grpcMessage<Schema extends DescMessage>(
  schema: Schema,
  content: MessageInitShape<Schema>,
): Buffer {
  const body = toBinary(schema, create(schema, content));
  const message = Buffer.alloc(5 + body.length);
  message.writeUInt32BE(body.length, 1);
  message.set(body, 5);
  return message;
}

export class GrpcCaller {
  readonly #session: ClientHttp2Session;
  readonly #endpoint: string;

  constructor(endpoint: string) {
    this.#endpoint = endpoint;
    this.#session = connect(endpoint, { settings: { initialWindowSize: 4 << 20 } });
  }

  /**
   * Receives the response as fast as possible, and ignores it. With `expectedBytes`, the call stays open
   * until it has received that many bytes, and is then cancelled.
   */
  call<Schema extends DescMessage>(
    path: string,
    schema: Schema,
    fields: MessageInitShape<Schema>,
    expectedBytes?: number,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      const headers = { 'content-type': 'application/grpc', te: 'trailers' };
      const stream = this.#session.request({
        ':method': 'POST',
        ':path': `/etcdserverpb.${path}`,
        ...headers,
      });
      stream.on('trailers', ({ 'grpc-status': status, 'grpc-message': message }) => {
        if (status !== '0') reject(new Error(`${path} ended with grpc-status ${status}: ${message}`));
      });
      let receivedBytes = 0;
      stream.on('data', ({ length }: Buffer) => {
        receivedBytes += length;
        if (expectedBytes !== undefined && receivedBytes >= expectedBytes) stream.close(CANCEL);
      });
      stream.on('error', reject);
      stream.on('close', resolve);
      stream.write(grpcMessage(schema, fields));
      if (expectedBytes === undefined) stream.end();
    });
  }

  async post(path: string, fields: object): Promise<void> {
    const response = await fetch(`${this.#endpoint}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(fields),
    });
    if (!response.ok) throw new Error(`${path} failed with status ${response.status}.`);
    for await (const _ of response.body as ReadableStream<Uint8Array>);
  }

  close(): void {
    this.#session.close();
  }
}

interface PutOptions {
  readonly nameOf: (key: number) => Buffer;
  readonly valueBytes: number;
  readonly lease?: bigint;
}

/** Puts `count` keys, in transactions, one after the other. */
export async function putKeys(
  caller: GrpcCaller,
  count: number,
  { nameOf, valueBytes, lease = 0n }: PutOptions,
): Promise<void> {
  const value = Buffer.alloc(valueBytes, 120);
  for (let first = 0; first < count; first += KEYS_PER_TRANSACTION) {
    const success = Array.from({ length: Math.min(KEYS_PER_TRANSACTION, count - first) }, (_, at) => ({
      request: { case: 'requestPut', value: { key: nameOf(first + at), value, lease } } as const,
    }));
    await caller.call('KV/Txn', TxnRequestSchema, { success });
  }
}
