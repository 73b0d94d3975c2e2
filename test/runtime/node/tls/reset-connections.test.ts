/** Clients and servers that go away before they have sent anything. */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { TlsAcceptor } from '../../../../runtime/node/tls/tls-acceptor.ts';
import { certificateDirectory, makeAuthority } from './test-certificates.ts';

it('a connection reset before the TLS handshake closes the socket, and causes no crash', async () => {
  const acceptor = new TlsAcceptor({
    credentials: new TlsCredentials(certificateDirectory(makeAuthority()), () => undefined),
    handshakeMs: 60_000,
    onSecure: () => undefined,
    onPlain: () => undefined,
  });
  const server = createServer((socket) => acceptor.accept(socket)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted]: Socket[] = await once(server, 'connection');

  client.resetAndDestroy();
  const [hadError] = await new Promise<[boolean]>((done) => accepted?.once('close', (had) => done([had])));

  expect(hadError).toBe(true);
});
