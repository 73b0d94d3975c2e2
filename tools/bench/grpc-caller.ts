/** Calls any method of a server. `GrpcConnection` is faster, but sends only small requests of one method. */

import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { text } from 'node:stream/consumers';
import {
  create,
  type DescMessage,
  type DescMethod,
  type DescMethodUnary,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { KV } from '../../runtime/server/api/protocol/rpc_pb.ts';

const { NGHTTP2_CANCEL: CANCEL } = constants;
const WINDOW_BYTES = 4 << 20;
const PREFIX_BYTES = 5;
export const KEYS_PER_TRANSACTION = 100;

/** Returns a gRPC message: a zero for "not compressed", the length, and the bytes. */
export function grpcMessage<Schema extends DescMessage>(
  schema: Schema,
  content: MessageInitShape<Schema>,
): Buffer {
  const body = toBinary(schema, create(schema, content));
  const message = Buffer.alloc(PREFIX_BYTES + body.length);
  message.writeUInt32BE(body.length, 1);
  message.set(body, PREFIX_BYTES);
  return message;
}

/** The certificates of a client, in PEM. */
export type ClientTls = Readonly<Record<'ca' | 'cert' | 'key', string>>;

export class GrpcCaller {
  readonly #session: ClientHttp2Session;
  readonly #endpoint: string;

  constructor(endpoint: string, tls?: ClientTls) {
    this.#endpoint = endpoint;
    this.#session = connect(endpoint, { ...tls, settings: { initialWindowSize: WINDOW_BYTES } });
    this.#session.once('connect', (session) => session.setLocalWindowSize(WINDOW_BYTES));
    // Each open call fails with the same error.
    this.#session.on('error', () => undefined);
  }

  /**
   * Receives the response as fast as possible, and returns only its size. With `expectedBytes`, the call
   * stays open until it has received that many bytes, and is then cancelled.
   */
  async call<Input extends DescMessage>(
    { parent, name, input }: DescMethod & { readonly input: Input },
    fields: MessageInitShape<Input>,
    expectedBytes?: number,
  ): Promise<number> {
    const path = `${parent.name}/${name}`;
    const stream = this.#begin(path);
    let receivedBytes = 0;
    stream.on('data', ({ length }: Buffer) => {
      receivedBytes += length;
      if (expectedBytes !== undefined && receivedBytes >= expectedBytes) stream.close(CANCEL);
    });
    if (expectedBytes === undefined) stream.end(grpcMessage(input, fields));
    else stream.write(grpcMessage(input, fields));
    await untilClosed(stream, path);
    return receivedBytes;
  }

  /** Calls a unary method, and decodes its response. */
  async request<Input extends DescMessage, Output extends DescMessage>(
    { parent, name, input, output }: DescMethodUnary<Input, Output>,
    fields: MessageInitShape<Input>,
  ): Promise<MessageShape<Output>> {
    const path = `${parent.name}/${name}`;
    let response: Buffer | undefined;
    const stream = this.open(path, (message) => {
      response = message;
    });
    await untilClosed(stream.end(grpcMessage(input, fields)), path);
    if (response === undefined) throw new Error(`${path} ended without a response.`);
    return fromBinary(output, response);
  }

  /** Opens a call, and passes each message of its response to `onMessage`, without the prefix. */
  open(path: string, onMessage: (message: Buffer) => void): ClientHttp2Stream {
    let chunks: Buffer[] = [];
    let missingBytes = PREFIX_BYTES;
    const receive = (chunk: Buffer) => {
      chunks.push(chunk);
      missingBytes -= chunk.length;
      if (missingBytes > 0) return;
      let rest = chunks.length === 1 ? chunk : Buffer.concat(chunks);
      for (;;) {
        const end = PREFIX_BYTES + (rest.length < PREFIX_BYTES ? 0 : rest.readUInt32BE(1));
        missingBytes = end - rest.length;
        if (missingBytes > 0) break;
        onMessage(rest.subarray(PREFIX_BYTES, end));
        rest = rest.subarray(end);
      }
      chunks = rest.length === 0 ? [] : [rest];
    };
    return this.#begin(path).on('data', receive);
  }

  get(path: string): Promise<string> {
    return text(this.#session.request({ ':path': path }));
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
    this.#session.destroy();
  }

  #begin(path: string): ClientHttp2Stream {
    const headers = { 'content-type': 'application/grpc', te: 'trailers' };
    return this.#session.request({ ':method': 'POST', ':path': `/etcdserverpb.${path}`, ...headers });
  }
}

function untilClosed(stream: ClientHttp2Stream, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    stream.on('trailers', ({ 'grpc-status': status, 'grpc-message': message }) => {
      if (status !== '0') reject(new Error(`${path} ended with grpc-status ${status}: ${message}`));
    });
    stream.on('error', reject);
    stream.on('close', resolve);
  });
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
    await caller.call(KV.method.txn, { success });
  }
}
