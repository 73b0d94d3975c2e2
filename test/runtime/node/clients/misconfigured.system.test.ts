/** A client says which of its settings is wrong, on real sockets. */

import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server, Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  type ClientProblem,
  type ConnectOptions,
  connect,
  openMap,
} from '../../../../runtime/entry-points/client.ts';
import { toJson } from '../../../../runtime/node/base/json.ts';
import type { ClientPortOptions } from '../../../../runtime/node/client-port/open-client-port.ts';
import { connectIn } from '../../../../runtime/node/clients/connect.ts';
import { encodeHeader, NO_CALL } from '../../../../runtime/node/clients/protocol.ts';
import { neverHadPeers, openNode } from '../../../../runtime/node/open/open-node.ts';
import { systemClientEnvironment } from '../../../../runtime/node/system/system-client-environment.ts';
import { issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { certificateDirectory, certificateFrom, inDays, makeAuthority } from '../tls/test-certificates.ts';
import { collect } from './client-cluster.ts';

const authority = makeAuthority();
const SECRET = 'the secret of the members';
const OTHER_SECRET = 'the secret of a stranger';

async function member(clients: Partial<ClientPortOptions> = {}) {
  const port = await freePortRun(2);
  const [peerPort, listen] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
  const cluster = { id: 'n1', clusterToken: 'shop', peers: { n1: peerPort }, [neverHadPeers]: true };
  const node = await openNode({
    ...cluster,
    dataDir: newDirectory(),
    clients: { listen, ...clients },
    onProblem() {},
  });
  onTestFinished(() => node.stop());
  return { node, listen, peerPort };
}

async function endpointOf(server: Server): Promise<string> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The first problem of a client, and the error of a call after it. */
async function complaintsOf(endpoint: string, options: Partial<ConnectOptions> = {}) {
  const problems: ClientProblem[] = [];
  const onProblem = (problem: ClientProblem) => problems.push(problem);
  await using client = connect({ endpoints: [endpoint], requestTimeoutMs: 100, onProblem, ...options });
  await expect.poll(() => problems).not.toEqual([]);
  const error = await openMap(client, 'flags').get('checkout').catch(String);
  return { problems, error, isReady: client.isReady() };
}

function serving(certificate = certificateFrom(authority)) {
  const { certFile, keyFile } = certificateDirectory(authority, certificate);
  return { tls: { certFile, keyFile } };
}
const trusting = (trusted = authority) => ({
  tls: { trustedCaFile: certificateDirectory(trusted).trustedCaFile },
});
const forOtherHost = () =>
  issueCertificate({ name: 'n1', hosts: ['shop.example'], notAfter: inDays(1), issuer: authority });
const none = () => ({});

it.each([
  ['another CA', serving, () => trusting(makeAuthority('other')), /^Misconf.*unknown authority/],
  ['a certificate for another host', () => serving(forOtherHost()), trusting, /^Misconf.*Use a name in/],
  ['TLS only in the client', none, trusting, /^Misconf.*does not use TLS, and this client does/],
  ['TLS only in the member', serving, none, /^AccessDenied.*it requires TLS/],
  [
    'no client certificate',
    () => ({ tls: certificateDirectory(authority) }),
    trusting,
    /^AccessDenied.*client's certificate/,
  ],
])('%s is reported as tlsFailed', async (_title, ofMember, ofClient, words) => {
  const { listen } = await member(ofMember());

  expect(await complaintsOf(listen, ofClient())).toEqual({
    problems: [{ kind: 'tlsFailed', endpoint: listen, detail: expect.stringContaining('the option tls') }],
    error: expect.stringMatching(words),
    isReady: false,
  });
});

it.each([
  ['secret', { secrets: [SECRET] }, { secret: OTHER_SECRET }],
  ['TLS secret', { tls: { secret: SECRET } }, { tls: { secret: OTHER_SECRET } }],
])('a wrong %s is reported without either secret', async (_title, ofMember, ofClient) => {
  const complaints = await complaintsOf((await member(ofMember)).listen, ofClient);

  expect(complaints).toMatchObject({
    problems: [{ kind: 'wrongSecret' }],
    error: expect.stringMatching(/^AccessDenied/),
  });
  expect(JSON.stringify(complaints)).not.toContain('the secret of');
});

it('an expired certificate is reported as tlsFailed', async () => {
  // A member refuses to start with one.
  const { cert, key } = certificateFrom(authority, 'n1', -1, -2);

  expect(await complaintsOf(await endpointOf(createTlsServer({ cert, key })), trusting())).toMatchObject({
    problems: [{ kind: 'tlsFailed' }],
    error: expect.stringMatching(/^Misconf.*has expired. Renew it/),
  });
});

it.each([{}, { size: 1, release: '0.1.0' }])('a member that greets with %j is too old', async (fields) => {
  const payload = toJson({ cluster: 'shop', role: 'leader', ...fields });
  const greeting = Buffer.concat([
    encodeHeader({ kind: 'greeting', id: NO_CALL, shard: 0, payload }),
    payload,
  ]);
  const server = createTcpServer((socket) =>
    socket.on('error', () => {}).once('data', () => socket.write(greeting)),
  );

  expect(await complaintsOf(await endpointOf(server))).toMatchObject({
    problems: [{ kind: 'wrongVersion' }],
    error: expect.stringContaining('too old for this client: upgrade it to'),
  });
});

it('a peer port and a web server are reported as notRaftchart', async () => {
  for (const endpoint of [(await member()).peerPort, await endpointOf(createServer())])
    expect(await complaintsOf(endpoint)).toMatchObject({
      problems: [{ kind: 'notRaftchart', endpoint }],
      error: expect.stringMatching(/^Misconf.*not its peer port/),
    });
});

it.each([
  ['ENOTFOUND', /^MisconfigurationError.*Correct the host name/],
  ['EAI_AGAIN', /^NoLeaderError/],
  ['ECONNREFUSED', /^NoLeaderError/],
])('after %s, a call and a lock request reject with %s', async (code, words) => {
  const fail = () => new Socket().destroy(Object.assign(new Error(code), { code }));
  const network = { ...systemClientEnvironment.network, connect: fail };
  const options = { endpoints: ['shop.example:1'], requestTimeoutMs: 100 };
  await using client = connectIn({ ...systemClientEnvironment, network }, options);

  expect(await openMap(client, 'flags').get('checkout').catch(String)).toMatch(words);
  expect(await client.locks.request('invoice', () => {}).catch(String)).toMatch(words);
});

it('one missing host name is part of an outage if the other endpoints refuse the connection', async () => {
  const connect = (...given: unknown[]) => {
    const code = JSON.stringify(given).includes('down.example') ? 'ENOTFOUND' : 'ECONNREFUSED';
    return new Socket().destroy(Object.assign(new Error(code), { code }));
  };
  const network = { ...systemClientEnvironment.network, connect };
  const options = { endpoints: ['down.example:1', 'shop.example:1'], requestTimeoutMs: 100 };
  await using client = connectIn({ ...systemClientEnvironment, network }, options);

  expect(await openMap(client, 'flags').get('checkout').catch(String)).toMatch(/^NoLeaderError/);
});

it('a watch and a job with the wrong CA warn on stderr, and start once the file is replaced', async () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  const { node, listen } = await member(serving());
  await openMap(node, 'flags').set('checkout', true);
  const { tls } = trusting(makeAuthority('other'));
  await using client = connect({ endpoints: [listen], tls, requestTimeoutMs: 100 });
  const watch = collect(openMap(client, 'flags').watch());
  const job = client.whileLeading(() => 'billed', { name: 'billing' });
  await expect(openMap(client, 'flags').get('checkout')).rejects.toThrow();
  await expect
    .poll(() => emitWarning.mock.calls)
    .toEqual([[expect.stringContaining('certificate'), expect.anything()]]);

  copyFileSync(trusting().tls.trustedCaFile, tls.trustedCaFile);

  expect(await job).toBe('billed');
  await expect.poll(() => watch.items).toMatchObject([{ key: 'checkout' }]);
});

it('an onProblem that throws does not stop the client', async () => {
  const { listen, peerPort } = await member();
  const onProblem = vi.fn(() => {
    throw new Error('The logger is broken.');
  });
  await using client = connect({ endpoints: [peerPort, listen], onProblem });

  await expect.poll(() => onProblem).toHaveBeenCalled();

  expect(await openMap(client, 'flags').get('checkout')).toBeUndefined();
});
