/** Serves peer queries on the peer port of a server that is not running yet. */

import type { Socket } from 'node:net';
import { FrameAssembler } from '../base/frame-assembler.ts';
import type { Network } from '../system/environment.ts';
import type { TlsCredentials } from '../tls/credentials.ts';
import { acceptPeersWithTls, listenForPeers } from './accept-peers.ts';
import type { EarlyRejection } from './incoming-connection.ts';
import {
  isPeerQuery,
  MAX_QUERY_BYTES,
  type QueryHandler,
  rejectPeerQuery,
  servePeerQuery,
} from './peer-query.ts';
import { DEFAULT_LIMITS, type PeerAddress } from './tcp-transport-options.ts';

export interface PeerQueryPortOptions {
  readonly network: Network;
  readonly listen: PeerAddress;
  readonly clusterId: string;
  readonly onTransportQuery: QueryHandler;
  /** Default: the servers of the cluster use no TLS. */
  readonly tls?: TlsCredentials | null;
}

/**
 * Opens the port, and returns a function that closes it. Rejects with TransportFailedError if it cannot
 * listen.
 */
export async function openPeerQueryPort({
  network,
  listen,
  clusterId,
  onTransportQuery,
  tls = null,
}: PeerQueryPortOptions): Promise<() => Promise<void>> {
  const handlers = { program: null, transport: onTransportQuery };
  const sockets = new Set<Socket>();
  const serve = (socket: Socket, early: EarlyRejection | null) => {
    socket.on('error', () => undefined);
    const assembler = new FrameAssembler(MAX_QUERY_BYTES);
    socket.on('data', (chunk) => {
      const tooLarge = assembler.push(chunk, (...frame) => {
        // Any other frame is the hello of a running server, which will redial later.
        if (!isPeerQuery(...frame)) socket.destroy();
        else if (early !== null) socket.end(rejectPeerQuery(early.refusal));
        else void servePeerQuery(frame, clusterId, handlers).then((response) => socket.end(response));
        return false;
      });
      if (tooLarge !== null) socket.destroy();
    });
  };
  const acceptor =
    tls === null
      ? null
      : acceptPeersWithTls({ credentials: tls, handshakeMs: DEFAULT_LIMITS.handshakeMs, onPeer: serve });
  const server = network.createServer((socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    if (acceptor === null) serve(socket, null);
    else acceptor.accept(socket);
  });
  await listenForPeers(server, listen);
  return async () => {
    const closed = new Promise((resolve) => server.close(resolve));
    for (const socket of sockets) socket.destroy();
    await closed;
  };
}
