/** Clients that put or read over gRPC. Each one waits for the response before its next request. */

import { PutRequestSchema, RangeRequestSchema } from '../../runtime/server/api/protocol/rpc_pb.ts';
import { type ClientTls, grpcMessage } from './grpc-caller.ts';
import { GrpcConnection, type OnResponse } from './grpc-connection.ts';
import { type LoadFigures, type LoadOptions, runLoad } from './load.ts';

export const KEYS = 10_000;
export const KEY_RANGE = { key: Buffer.from('bench/'), rangeEnd: Buffer.from('bench0') };
export const MAX_CONNECTIONS = 10;
export const VALUE_BYTES = 256;
const value = new Uint8Array(VALUE_BYTES).fill(120);

export const smallKeys = Array.from({ length: KEYS }, (_, at) =>
  Buffer.from(`bench/${String(at).padStart(4, '0')}`),
);

/** The requests are encoded before the measurement, so that the client uses less CPU time. */
const operations = {
  put: {
    path: '/etcdserverpb.KV/Put',
    messages: smallKeys.map((key) => grpcMessage(PutRequestSchema, { key, value })),
  },
  /** Linearizable, which is etcd's default. */
  read: {
    path: '/etcdserverpb.KV/Range',
    messages: smallKeys.map((key) => grpcMessage(RangeRequestSchema, { key })),
  },
} as const;

export type Operation = keyof typeof operations;

export class GrpcLoad {
  readonly #connections: readonly GrpcConnection[];
  readonly #messages: readonly Buffer[];
  readonly #clients: number;
  #sent = 0;

  constructor(endpoint: string, clients: number, operation: Operation = 'put', tls?: ClientTls) {
    this.#clients = clients;
    const { path, messages } = operations[operation];
    this.#messages = messages;
    this.#connections = Array.from(
      { length: Math.min(clients, MAX_CONNECTIONS) },
      () => new GrpcConnection(endpoint, path, tls),
    );
  }

  /** Uses callbacks, because a promise per request would take CPU time away from the servers. */
  run(options: LoadOptions): Promise<LoadFigures> {
    return runLoad(options, this.sendNext);
  }

  /** Sends `count` requests. By default, there is one for each key. */
  async send(count = KEYS): Promise<void> {
    const end = this.#sent + count;
    const loop = async (client: number) => {
      while (this.#sent < end)
        await new Promise<void>((resolve, reject) => {
          this.sendNext(client, (failure) => (failure === null ? resolve() : reject(failure)));
        });
    };
    await Promise.all(Array.from({ length: this.#clients }, (_, client) => loop(client)));
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  /** Sends the request for the next key. */
  readonly sendNext = (client: number, onResponse: OnResponse): void => {
    const message = this.#messages[this.#sent % KEYS] as Buffer;
    this.#sent += 1;
    (this.#connections[client % this.#connections.length] as GrpcConnection).send(message, onResponse);
  };
}
