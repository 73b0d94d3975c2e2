/** In a second handshake of TLS 1.2, the remote end could present a certificate that nothing checks. */

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { connect as connectClient } from '../../../../runtime/node/clients/connect.ts';
import { ClusterClient } from '../../../../runtime/server/command-line/client/cluster-client.ts';
import { n1, n2 } from '../transport/messages.ts';
import { LOOPBACK, serve as servePeer } from '../transport/tcp-cluster.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';
import { PORTS } from './tls-ports.ts';

const authority = makeAuthority();
const remote = { ...certificateFrom(authority), ca: authority.cert, maxVersion: 'TLSv1.2' } as const;

/** Resolves with 'done', or with the code of the error that has ended the attempt. */
function renegotiate(socket: TLSSocket): Promise<unknown> {
  return new Promise((resolve) => {
    socket.resume().on('error', (error: NodeJS.ErrnoException) => resolve(error.code));
    // On a server, Node reports an error of the handshake only as this event.
    socket.on('_tlsError', (error: NodeJS.ErrnoException) => resolve(error.code));
    socket.renegotiate({}, (error) => resolve(error ?? 'done'));
  });
}

it.each(PORTS)('$name refuses a second handshake', async ({ open }) => {
  const { port } = await open(certificateDirectory(authority));
  const socket = connect({ ...remote, host: LOOPBACK, port });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'secureConnect');

  expect(await renegotiate(socket)).toBe('ERR_SSL_NO_RENEGOTIATION');
});

function startClient(port: number, tls: { readonly trustedCaFile: string }): void {
  const client = connectClient({ endpoints: [`${LOOPBACK}:${port}`], tls });
  onTestFinished(() => client.close());
}

it.each<[string, (port: number) => unknown]>([
  [
    'a peer',
    (port) => {
      const peers = new Map([[n2, { host: LOOPBACK, port }]]);
      return servePeer({ id: n1, peers, tls: certificateDirectory(authority) });
    },
  ],
  [
    'a client of the library',
    (port) => {
      const { certFile, keyFile, trustedCaFile } = certificateDirectory(authority);
      const tls = { certFile, keyFile, trustedCaFile };
      startClient(port, tls);
    },
  ],
  [
    'a client without a certificate',
    (port) => startClient(port, { trustedCaFile: certificateDirectory(authority).trustedCaFile }),
  ],
  [
    'a command',
    (port) => {
      const { trustedCaFile } = certificateDirectory(authority);
      const client = new ClusterClient({ tls: { trustedCaFile, own: null, skipsVerification: false } });
      const { signal } = new AbortController();
      // The server never responds.
      client.send(`https://${LOOPBACK}:${port}/health`, { signal }).catch(() => {});
    },
  ],
])('%s refuses a second handshake that its server asks for', async (_, dial) => {
  const server = createServer(remote).listen(0, LOOPBACK);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const accepted = once(server, 'secureConnection');

  await dial((server.address() as AddressInfo).port);
  const [socket] = await accepted;
  onTestFinished(() => void socket.destroy());
  await once(socket, 'data');

  expect(await renegotiate(socket)).toBe('ERR_SSL_NO_RENEGOTIATION');
});
