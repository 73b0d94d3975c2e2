/** Clients reload their CA file as servers do, and neither uses a file that is still being written. */

import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { diallersOf } from '../../../../runtime/node/clients/connect.ts';
import { systemClientEnvironment } from '../../../../runtime/node/system/system-client-environment.ts';
import { issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { reloading } from '../../../../runtime/node/tls/certificate-files.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { ClusterClient } from '../../../../runtime/server/command-line/client/cluster-client.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';

const [authority, other] = [makeAuthority(), makeAuthority('other authority')];
const halfWritten = other.cert + authority.cert.slice(0, 200);

async function serverAddress(): Promise<string> {
  const server = createServer(certificateFrom(authority), (_, response) =>
    response.setHeader('connection', 'close').end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns a function that opens a new connection, and tells whether the client trusts the server. */
type Client = (address: string, trustedCaFile: string) => () => Promise<boolean>;

const libraryClient: Client = (address, trustedCaFile) => {
  const options = { endpoints: [address], tls: { trustedCaFile } };
  const open = diallersOf(systemClientEnvironment.network, options).endpoints.get(address);
  return () =>
    new Promise((resolve) => {
      const connection = open?.({
        onOpen: () => resolve(true),
        onClose: () => resolve(false),
        onData: () => undefined,
      });
      onTestFinished(() => connection?.close());
    });
};

const commandClient: Client = (address, trustedCaFile) => {
  const client = new ClusterClient({ tls: { trustedCaFile, own: null, skipsVerification: false } });
  return () =>
    client.send(`https://${address}`, { signal: new AbortController().signal }).then(
      ({ ok }) => ok,
      () => false,
    );
};

describe.each([
  ['a client of the library', libraryClient],
  ['a command', commandClient],
])('%s with only a CA file', (_, clientOf) => {
  it('uses a changed file for its next connection', async () => {
    const { trustedCaFile } = certificateDirectory(other);
    const isTrusted = clientOf(await serverAddress(), trustedCaFile);
    expect(await isTrusted()).toBe(false);

    writeFileSync(trustedCaFile, other.cert + authority.cert);

    expect(await isTrusted()).toBe(true);
  });

  it.each([
    ['empty', ''],
    ['half-written', halfWritten],
  ])('keeps the previous CA while the file is %s', async (_state, content) => {
    const { trustedCaFile } = certificateDirectory(authority);
    const isTrusted = clientOf(await serverAddress(), trustedCaFile);

    writeFileSync(trustedCaFile, content);

    expect(await isTrusted()).toBe(true);
  });
});

it('a server keeps its CAs while their file ends inside a certificate, and reports that once', () => {
  const files = certificateDirectory(authority);
  const problems: string[] = [];
  const credentials = new TlsCredentials(files, (problem) => problems.push(problem));

  writeFileSync(files.trustedCaFile, halfWritten);

  expect([credentials.certificates.ca, credentials.certificates.ca]).toEqual([
    authority.cert,
    authority.cert,
  ]);
  expect(problems).toEqual([expect.stringContaining('has no end')]);
});

it('a file that was cut from the start does not keep another one from being reloaded', () => {
  const files = certificateDirectory(authority);
  appendFileSync(files.keyFile, '-----BEGIN NOTE-----\n');
  const credentials = new TlsCredentials(files, () => {});

  writeFileSync(files.trustedCaFile, other.cert);

  expect(credentials.certificates.ca).toBe(other.cert);
});

it('a reload that has found no free descriptor is tried again', () => {
  const { trustedCaFile } = certificateDirectory(authority);
  const load = vi.fn(() => readFileSync(trustedCaFile, 'utf8'));
  const current = reloading({ trustedCaFile }, load, () => {});
  writeFileSync(trustedCaFile, other.cert);

  load.mockImplementationOnce(() => {
    throw new Error('Cannot read it.', { cause: Object.assign(new Error('EMFILE'), { code: 'EMFILE' }) });
  });

  expect([current(), current()]).toEqual([authority.cert, other.cert]);
});

it('a certificate that arrives too early is reported once, and used when it becomes valid', () => {
  const files = certificateDirectory(authority);
  const onProblem = vi.fn();
  const credentials = new TlsCredentials(files, onProblem);
  const [notBefore, notAfter] = [1, 2].map((days) => new Date(Date.now() + days * 86_400_000)) as [
    Date,
    Date,
  ];
  const renewed = issueCertificate({ name: 'n1', hosts: ['localhost'], notBefore, notAfter });
  writeFileSync(files.certFile, renewed.cert);
  writeFileSync(files.keyFile, renewed.key);
  const isRenewed = () => credentials.certificates.cert === renewed.cert;

  expect([isRenewed(), isRenewed(), onProblem.mock.calls.length]).toEqual([false, false, 1]);
  const clock = vi.spyOn(Date, 'now').mockReturnValue(notBefore.getTime() + 1000);
  onTestFinished(() => clock.mockRestore());
  expect(isRenewed()).toBe(true);
});

it('a revocation list that was cut is refused at the start', () => {
  const files = certificateDirectory(authority);
  const crlFile = `${files.certFile}.crl`;
  writeFileSync(crlFile, '-----BEGIN X509 CRL-----\nMIIB\n');

  expect(() => new TlsCredentials({ ...files, crlFile }, () => {})).toThrow('its last PEM block has no end');
});

it.each([{}, { certFile: 'cert.pem' }])('the options %j are refused, and both files are named', (options) => {
  expect(() => new TlsCredentials(options as never, () => {})).toThrow(
    'Set both tls.certFile and tls.keyFile',
  );
});
