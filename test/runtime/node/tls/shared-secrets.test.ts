/** Peers with a TLS secret, and what a stranger learns from a peer port. */

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { decodeReply, encodeHello, UNDISCLOSED } from '../../../../runtime/node/transport/handshake.ts';
import { clusterIdAt, sendPeerQuery } from '../../../../runtime/node/transport/peer-query.ts';
import { TcpTransport } from '../../../../runtime/node/transport/tcp-transport.ts';
import type { PeerAddress } from '../../../../runtime/node/transport/tcp-transport-options.ts';
import { HUNG_MS } from '../../../product/server/eventually.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { Listener, n1, n2, vote } from '../transport/messages.ts';
import { hello, LOOPBACK, nowhere, type ServerOptions, sendBytes, serve } from '../transport/tcp-cluster.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';

const OLD = 'the old secret of the peers';
const NEXT = 'the next secret of the peers';

type Security = Pick<ServerOptions, 'tls' | 'trustNetwork'>;
const knowing = (...secret: string[]): Security => ({ tls: { secret } });
const moving: Security = { ...knowing(OLD), trustNetwork: true };

/** Starts n2, and n1, which dials it. */
async function pair(dialling: Security, dialled: Security) {
  const [sent, received] = [new Listener(), new Listener()];
  const onPeerQuery = async (query: Uint8Array) => query;
  const second = await serve({ id: n2, peers: new Map([[n1, nowhere]]), onPeerQuery, ...dialled }, received);
  const first = await serve({ id: n1, peers: new Map([[n2, second.transport.address]]), ...dialling }, sent);
  return { first, second, sent, received };
}

const destination = (address: PeerAddress, tls: TlsCredentials | null = null) => ({
  environment: systemEnvironment,
  address,
  timeoutMs: HUNG_MS,
  tls,
});

const ask = (address: PeerAddress, tls: TlsCredentials | null) =>
  sendPeerQuery(Uint8Array.of(7), { ...destination(address, tls), clusterId: 'test' });

it.each<[string, Security, Security]>([
  ['the same secret', knowing(OLD), knowing(OLD)],
  ['the same secret and another line end', knowing(`${OLD}\n`), knowing(`${OLD}\r\n`)],
  ['a list, at a server that has only its last secret', knowing(NEXT, OLD), knowing(OLD)],
  ["the last secret of the other's list", knowing(OLD), knowing(NEXT, OLD)],
  ['a secret and trustNetwork, at a server without TLS', moving, {}],
  ['no TLS, at a server with a secret and trustNetwork', {}, moving],
  ['a secret and trustNetwork, at a server that requires the secret', moving, knowing(OLD)],
])('a server sends messages and queries with %s', async (_, dialling, dialled) => {
  const { first, second, sent, received } = await pair(dialling, dialled);

  await sent.sees(n2);
  first.transport.send(n2, vote(n1, 1));
  first.transport.flush();

  await received.received(1);
  expect([...(await ask(second.transport.address, first.transport.credentials))]).toEqual([7]);
  expect(first.problems).toEqual([]);
  expect(second.problems.map(({ kind }) => kind)).not.toContain('wrongSecret');
});

describe('a server with a secret', () => {
  it('rejects one with another secret, and both say so without quoting it', async () => {
    const { first, second } = await pair(knowing(NEXT), knowing(OLD));

    for (const { detail } of await Promise.all([
      first.problem('wrongSecret'),
      second.problem('wrongSecret'),
    ])) {
      expect(detail).toContain('it does not have the same TLS secret. Give both sides the same secret');
      expect(detail).not.toContain('of the peers');
    }
    expect(first.transport.isReachable(n2)).toBe(false);
  });

  it('reports another secret even if trustNetwork lets the two fall back to plaintext', async () => {
    const { first, second, sent } = await pair({ ...knowing(NEXT), trustNetwork: true }, moving);

    await sent.sees(n2);

    expect(first.problems).toMatchObject([{ kind: 'wrongSecret', peer: n2 }]);
    await second.problem('wrongSecret');
  });

  it('names another secret as a cause if it rejects a peer that has fallen back to plaintext', async () => {
    const { first, second } = await pair({ ...knowing(NEXT), trustNetwork: true }, knowing(OLD));

    expect((await second.problem('tlsRequired')).detail).toContain('it has another TLS secret, or none');
    expect((await first.problem('tlsRequired')).detail).toContain('the same TLS secret as the others');
  });

  it('does not fall back to plaintext without trustNetwork', async () => {
    const { first, second } = await pair(knowing(OLD), {});

    await expect(ask(second.transport.address, first.transport.credentials)).rejects.toThrow('not use TLS');
    expect((await first.problem('wrongSecret')).detail).toContain('it does not use TLS');
  });

  it('rejects a dialler that has a certificate, or no TLS', async () => {
    const { address } = (await serve({ id: n2, ...knowing(OLD) })).transport;

    await expect(ask(address, new TlsCredentials({ selfSigned: true }, () => {}))).rejects.toThrow(/alert/);
    await expect(ask(address, null)).rejects.toThrow('it requires TLS');
  });

  it('sends nothing to a server that presents a certificate instead', async () => {
    const server = createServer(certificateFrom(makeAuthority()), (socket) => socket.destroy());
    await once(server.listen(0, LOOPBACK), 'listening');
    onTestFinished(() => void server.close());
    const address = { host: LOOPBACK, port: (server.address() as AddressInfo).port };

    const asking = ask(address, new TlsCredentials({ secret: OLD }, () => {}));

    await expect(asking).rejects.toThrow('it has a certificate, and no TLS secret');
  });
});

it('trustNetwork does not open a port with certificates to plaintext', async () => {
  const { transport } = await serve({
    id: n2,
    tls: certificateDirectory(makeAuthority()),
    trustNetwork: true,
  });

  await expect(ask(transport.address, null)).rejects.toThrow('it requires TLS');
});

describe('a rejection names neither the cluster, the server nor its history', () => {
  const stranger = { clusterId: 'guess', from: n2, to: n1, asMember: true, address: '', initialVotersId: '' };
  const withByte = (at: number) =>
    Uint8Array.from(encodeHello(stranger), (byte, each) => (each === at ? 99 : byte));

  it.each<[string, Uint8Array, Security]>([
    ['wrongCluster', encodeHello(stranger), {}],
    ['wrongVersion', withByte(8), {}],
    ['wrongVersion', withByte(9), {}],
    ['notRaftchart', Uint8Array.of(0x16, 3, 1, 0, 0), {}],
    ['tlsRequired', hello, knowing(OLD)],
  ])('for %s', async (refusal, bytes, security) => {
    const { transport } = await serve({ id: n1, initialVotersId: 'digest', ...security });

    const reply = await sendBytes(transport.address, bytes);

    const clusterVersion = expect.any(Number);
    const expected = { refusal, clusterId: UNDISCLOSED, from: UNDISCLOSED, clusterVersion };
    expect(decodeReply(reply, 4, reply.length)).toEqual(expected);
  });
});

it('only an awaited joiner that passes the TLS check learns the cluster id', async () => {
  const awaitsJoiner = async (address: string) => address === 'http://added:1';
  const { address, credentials } = (await serve({ id: n1, awaitsJoiner, ...knowing(OLD) })).transport;

  expect(await clusterIdAt('http://added:1', destination(address, credentials))).toBe('test');
  expect(await clusterIdAt('http://other:1', destination(address, credentials))).toBeNull();
  expect(await clusterIdAt('http://added:1', destination(address))).toBeNull();
});

describe.each([openNode, openHost])('%o', (open) => {
  it.each([
    [{}, 'Cannot listen for peers on 0.0.0.0:1 without authentication'],
    [{ tls: { selfSigned: true } }, 'without authentication'],
    [{ tls: { certFile: 'a.crt', keyFile: 'a.key' } }, 'without authentication'],
    [{ tls: { secret: undefined } }, 'check that the variable is set'],
    [{ tls: { secret: undefined }, trustNetwork: true }, 'check that the variable is set'],
    [{ tls: { secret: [OLD, 'too short'] } }, 'at least 16 characters'],
    [{ tls: { secret: `${'x'.repeat(15)}\n` } }, 'at least 16 characters'],
    [{ tls: { secret: [] } }, 'at least 16 characters'],
    [{ tls: { secret: OLD, selfSigned: true } }, 'Cannot use tls.secret with tls.selfSigned'],
    [{ tls: OLD }, 'Cannot use a string as tls'],
  ])('refuses a port outside loopback with %j, before it opens anything', async (security, words) => {
    const dataDir = join(newDirectory(), 'n1');
    const options = {
      id: 'n1',
      dataDir,
      clusterToken: 'shop',
      peers: { n1: '127.0.0.1:1' },
      listen: '0.0.0.0:1',
    };

    await expect(open({ ...options, ...(security as object) })).rejects.toThrow(words);

    expect(existsSync(dataDir)).toBe(false);
  });
});

it('a transport that a program constructs needs authentication or trustNetwork too', () => {
  const { clock, random } = systemEnvironment;
  const options = {
    clusterId: 'test',
    nodeId: n1,
    listen: { host: '0.0.0.0', port: 0 },
    peers: new Map(),
    clock,
    random,
  };

  expect(() => new TcpTransport(options)).toThrow('without authentication');
  expect(() => new TcpTransport({ ...options, trustNetwork: true })).not.toThrow();
});
