/** A port that explains its refusals completes the handshake first, and so gives each client a ticket. */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { TlsAcceptor } from '../../../../runtime/node/tls/tls-acceptor.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';

const authority = makeAuthority('ca');

it.each([
  ['a trusted certificate', certificateFrom(authority), 'accepted'],
  ['a foreign certificate', certificateFrom(makeAuthority('other')), 'refused'],
  ['no certificate', {}, 'refused'],
])('a client with %s is checked again when it tries to resume its session', async (_, own, verdict) => {
  const acceptor = new TlsAcceptor({
    credentials: new TlsCredentials(certificateDirectory(authority, certificateFrom(authority)), () => {}),
    handshakeMs: 240_000,
    onPlain: (socket) => socket.destroy(),
    onSecure: (socket) => socket.end(`accepted ${socket.isSessionReused()}`),
    onUntrusted: (socket) => socket.end(`refused ${socket.isSessionReused()}`),
  });
  const server = createServer((socket) => acceptor.accept(socket)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const options = {
    ...own,
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    ca: authority.cert,
  };

  const socket = connect(options);
  const [[session], first] = await Promise.all([once(socket, 'session'), text(socket)]);
  const second = await text(connect({ ...options, session }));

  expect([first, second]).toEqual([`${verdict} false`, `${verdict} false`]);
});
