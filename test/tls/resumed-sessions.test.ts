/** A TLS session ticket holds the client's certificate, but not the intermediate CAs that it has sent. */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { type ConnectionOptions, connect } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { issueCertificate } from '../../runtime/node/tls/certificate.ts';
import { TlsCredentials } from '../../runtime/node/tls/credentials.ts';
import { TlsAcceptor } from '../../runtime/node/tls/tls-acceptor.ts';
import { nameOf, revocationList } from './revocation-lists.ts';
import { certificateDirectory, certificateFrom, inDays, makeAuthority } from './test-certificates.ts';

const root = makeAuthority();
const middle = issueCertificate({
  name: 'middle',
  hosts: [],
  notAfter: inDays(1),
  issuer: root,
  isAuthority: true,
});
const ann = certificateFrom(middle, 'ann');

it.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'a client of a revoked CA cannot resume a session in %s',
  async (maxVersion) => {
    const files = certificateDirectory(root);
    const crlFile = `${files.certFile}.crl`;
    writeFileSync(crlFile, revocationList(nameOf(root.name), [middle]));
    const acceptor = new TlsAcceptor({
      credentials: new TlsCredentials({ ...files, crlFile }, () => undefined),
      handshakeMs: 60_000,
      onSecure: (socket) => socket.end('served'),
      onUntrusted: (socket, { cause }) => socket.end(cause),
      onPlain: (socket) => socket.destroy(),
    });
    const server = createServer((socket) => acceptor.accept(socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, maxVersion };
    const options: ConnectionOptions = {
      ...target,
      ca: root.cert,
      cert: ann.cert + middle.cert,
      key: ann.key,
    };

    const first = await text(
      connect(options).on('session', (session) => Object.assign(options, { session })),
    );
    const second = await text(connect(options));

    expect([first, second]).toEqual(['revoked', 'revoked']);
  },
);
