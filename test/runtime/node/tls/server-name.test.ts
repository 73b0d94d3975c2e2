/** A load balancer may choose its certificate and its backend by the server name (SNI). */

import dns from 'node:dns';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemClientEnvironment } from '../../../../runtime/node/system/system-client-environment.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { serverNameOf } from '../../../../runtime/node/tls/server-name.ts';
import { dial } from '../../../../runtime/node/transport/dial.ts';
import type { HostLookup } from '../../../../runtime/node/transport/host-lookup.ts';
import { ClusterClient } from '../../../../runtime/server/command-line/client/cluster-client.ts';
import { Certificates } from '../../../../tools/inspect/health/certificate-expiry.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';

const authority = makeAuthority();
const ignore = () => undefined;

/** Not every machine resolves a name with a trailing dot by itself. */
function resolveToLoopback(): void {
  const { lookup } = dns;
  const replaced = vi
    .spyOn(dns, 'lookup')
    .mockImplementation(((_: string, options: object, done: () => void) =>
      lookup('127.0.0.1', options, done)) as never);
  onTestFinished(() => replaced.mockRestore());
}

function dialAsMember(host: string, port: number): void {
  const tls = new TlsCredentials(certificateDirectory(authority), ignore);
  const lookup = { forConnection: () => dns.lookup } as unknown as HostLookup;
  const { network } = systemClientEnvironment;
  const attempt = { timeoutMs: 60_000, failures: 0, onConnecting: ignore, onConnected: ignore };
  dial({ host, port }, { ...attempt, network, tls, lookup })
    .on('error', ignore)
    .resume();
}

function sendAsCommand(host: string, port: number): void {
  const { trustedCaFile } = certificateDirectory(authority);
  const client = new ClusterClient({ tls: { trustedCaFile, own: null, skipsVerification: false } });
  client.send(`https://${host}:${port}`, { signal: new AbortController().signal }).catch(ignore);
}

describe.each<[string, (host: string, port: number) => void]>([
  ['a member or a client of the library', dialAsMember],
  ['a command', sendAsCommand],
  ["the inspector's check of expiry", (host, port) => new Certificates().fetch([`https://${host}:${port}`])],
])('%s', (_, connect) => {
  it.each([
    ['localhost', 'localhost'],
    ['localhost.', 'localhost'],
    ['127.0.0.1', undefined],
  ])('that dials %s sends the server name %s (RFC 6066 §3)', async (host, expected) => {
    let sent: string | undefined;
    const server = createServer({
      ...certificateFrom(authority),
      SNICallback: (name, done) => {
        sent = name;
        done(null);
      },
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    resolveToLoopback();

    connect(host, (server.address() as AddressInfo).port);

    // A client may disconnect before the server has finished its side of the handshake.
    const events = await Promise.race([once(server, 'secureConnection'), once(server, 'tlsClientError')]);
    (events.at(-1) as TLSSocket).destroy();
    expect(sent).toBe(expected);
  });
});

it.each(['::1', '[::1]', 'fe80::1%eth0'])('the IPv6 address %s is not a server name', (host) => {
  expect(serverNameOf(host)).toBe('');
});
