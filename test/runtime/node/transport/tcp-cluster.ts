/**
 * TCP transports on free ports of the loopback interface, and servers and clients that break the protocol.
 */

import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, onTestFinished } from 'vitest';
import type { ClusterVersion } from '../../../../runtime/node/cluster/cluster-version.ts';
import type { TlsOptions } from '../../../../runtime/node/tls/tls-options.ts';
import { encodeHello } from '../../../../runtime/node/transport/handshake.ts';
import type { HostLookup } from '../../../../runtime/node/transport/host-lookup.ts';
import { TcpTransport } from '../../../../runtime/node/transport/tcp-transport.ts';
import type {
  PeerAddress,
  PeerScreening,
  TcpTransportLimits,
  TcpTransportOptions,
} from '../../../../runtime/node/transport/tcp-transport-options.ts';
import type { TransportProblem } from '../../../../runtime/node/transport/transport-problem.ts';
import type { NodeId } from '../../../../spec/vocabulary.ts';
import { Listener, n1, n2 } from './messages.ts';
import { TestClock } from './test-clock.ts';

export const LOOPBACK = '127.0.0.1';

/** An address at which nothing listens. */
export const nowhere: PeerAddress = { host: LOOPBACK, port: 1 };

export interface ServerOptions {
  readonly id: NodeId;
  readonly clusterId?: string;
  readonly peers?: ReadonlyMap<NodeId, PeerAddress>;
  readonly port?: number;
  readonly limits?: Partial<TcpTransportLimits>;
  readonly initialVotersId?: string;
  readonly seeds?: readonly PeerAddress[];
  readonly lookup?: HostLookup;
  readonly onPeerQuery?: (query: Uint8Array) => Promise<Uint8Array>;
  readonly tls?: TlsOptions;
  readonly trustNetwork?: boolean;
  readonly awaitsJoiner?: TcpTransportOptions['awaitsJoiner'];
  readonly clusterVersion?: ClusterVersion;
  readonly screening?: PeerScreening;
  readonly admission?: NonNullable<TcpTransportOptions['admission']>;
}

export const hostAndPort = (address: PeerAddress | undefined) => `${address?.host}:${address?.port}`;

/** The greeting with which n2 dials n1. */
export const hello = encodeHello({
  clusterId: 'test',
  from: n2,
  to: n1,
  asMember: true,
  address: '',
  initialVotersId: '',
});

/** A transport and the problems that it has reported. */
export class TestServer {
  readonly transport: TcpTransport;
  readonly problems: TransportProblem[] = [];
  readonly clock = new TestClock();
  private readonly waiting: (() => void)[] = [];

  constructor({
    id,
    clusterId = 'test',
    peers = new Map(),
    port = 0,
    limits = {},
    ...others
  }: ServerOptions) {
    this.transport = new TcpTransport({
      ...others,
      clusterId,
      nodeId: id,
      listen: { host: LOOPBACK, port },
      peers,
      clock: this.clock,
      random: () => 0.5,
      onProblem: (problem) => {
        this.problems.push(problem);
        for (const resolve of this.waiting.splice(0)) resolve();
      },
      limits: { minBackoffMs: 5, maxBackoffMs: 20, lingerMs: 20, ...limits },
    });
  }

  /** Resolves with the first problem of this kind, even if it was reported earlier. */
  async problem(kind: TransportProblem['kind']): Promise<TransportProblem> {
    for (;;) {
      const found = this.problems.find((problem) => problem.kind === kind);
      if (found !== undefined) return found;
      await new Promise<void>((resolve) => {
        this.waiting.push(resolve);
      });
    }
  }
}

/** Starts a transport. It is stopped after the test, and must then have no timer left. */
export async function serve(options: ServerOptions, listener = new Listener()): Promise<TestServer> {
  const server = new TestServer(options);
  onTestFinished(async () => {
    await server.transport.stop();
    expect(server.clock.running.size).toBe(0);
  });
  await server.transport.start(listener);
  return server;
}

/** Returns everything that a socket has received when the other end has closed it. */
export function received(socket: Socket): Promise<Buffer> {
  const pieces: Buffer[] = [];
  return new Promise((resolve) => {
    socket.on('data', (piece: Buffer) => pieces.push(piece));
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(Buffer.concat(pieces)));
  });
}

/** Sends bytes to a server. Returns its response once it has closed the connection. */
export function sendBytes(address: PeerAddress, bytes: Uint8Array): Promise<Buffer> {
  const socket = connect({ ...address });
  const answer = received(socket);
  socket.write(bytes);
  return answer;
}

/** Starts a server that treats each connection as `behave` does, until the end of the test. */
export async function customServer(behave: (socket: Socket) => void): Promise<PeerAddress> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    behave(socket.resume());
  });
  await new Promise<void>((resolve) => {
    server.listen({ host: LOOPBACK, port: 0 }, resolve);
  });
  onTestFinished(() => void server.close());
  return { host: LOOPBACK, port: (server.address() as AddressInfo).port };
}
