/** The TLS flags of hardened installations restrict versions, cipher suites and certificates. */

import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { type ConnectionOptions, getCiphers } from 'node:tls';
import { describe, expect, it } from 'vitest';
import type { IssuedCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import type { TlsOptions } from '../../../../runtime/node/tls/tls-options.ts';
import { ciphersOf } from '../../../../runtime/server/command-line/settings/cipher-suites.ts';
import { gatherSettings } from '../../../../runtime/server/command-line/settings/gathered-settings.ts';
import { serveSettings } from '../../../../runtime/server/command-line/settings/serve-settings.ts';
import { serve } from '../../server/api/served.ts';
import { n1, n2 } from '../transport/messages.ts';
import { nowhere, serve as serveTransport } from '../transport/tcp-cluster.ts';
import { revocationList as listFrom, nameOf } from './revocation-lists.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';

type Flags = Readonly<Record<string, string>>;

const authority = makeAuthority();
const [ann, bob] = [certificateFrom(authority, 'ann'), certificateFrom(authority, 'bob')];

/** The TLS options that a server with mutual TLS and these flags has for clients and for peers. */
function optionsFor(flags: Flags, certificate = ann) {
  const { certFile, keyFile, trustedCaFile } = certificateDirectory(authority, certificate);
  const files = Object.entries({
    'cert-file': certFile,
    'key-file': keyFile,
    'trusted-ca-file': trustedCaFile,
  });
  const { clientTls, peerTls } = serveSettings(
    gatherSettings(
      {
        'listen-client-urls': 'https://127.0.0.1:2379',
        'listen-peer-urls': 'https://127.0.0.1:2380',
        ...Object.fromEntries([...files, ...files.map(([flag, path]) => [`peer-${flag}`, path])]),
        ...flags,
      },
      {},
    ),
  );
  return { clientTls: clientTls as TlsOptions, peerTls: peerTls as TlsOptions };
}

function isServed(address: string, { cert, key }: IssuedCertificate, options: ConnectionOptions = {}) {
  return new Promise<boolean>((resolve) => {
    const tls = { ...options, ca: authority.cert, cert, key, agent: false };
    const call = request(`https://${address}/version`, tls, (response) =>
      resolve(response.resume().statusCode === 200),
    );
    call.on('error', () => resolve(false)).end();
  });
}

const revocationList = (...revoked: IssuedCertificate[]) => listFrom(nameOf(authority.name), revoked);

function fileWith(content: Buffer | string): string {
  const path = `${certificateDirectory(authority).certFile}.crl`;
  writeFileSync(path, content);
  return path;
}

describe('a client', () => {
  const old = { maxVersion: 'TLSv1.2' } as const;

  it.each<[Flags, ConnectionOptions, ConnectionOptions]>([
    [{ 'tls-min-version': 'TLS1.3' }, {}, old],
    [{ 'tls-max-version': 'TLS1.2' }, {}, { minVersion: 'TLSv1.3' }],
    [
      { 'cipher-suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_RSA_WITH_3DES_EDE_CBC_SHA' },
      { ...old, ciphers: 'ECDHE-ECDSA-AES256-GCM-SHA384' },
      { ...old, ciphers: 'ECDHE-ECDSA-AES128-GCM-SHA256' },
    ],
    [{ 'cipher-suites': 'TLS_AES_128_GCM_SHA256' }, {}, old],
  ])('must use a protocol that %j allows, also after a renewal', async (flags, allowed, other) => {
    const { clientTls } = optionsFor(flags);
    const { address } = (await serve({ tls: clientTls })).server;
    const outcomes = async () => [await isServed(address, ann, allowed), await isServed(address, ann, other)];

    expect(await outcomes()).toEqual([true, false]);
    if ('certFile' in clientTls) writeFileSync(clientTls.certFile, `${ann.cert}\n`);
    expect(await outcomes()).toEqual([true, false]);
  });

  it.each<[Flags, boolean[], RegExp]>([
    [
      { 'client-cert-allowed-cn': 'eve, ann' },
      [true, false],
      /common name of its certificate, "bob", is not/,
    ],
    [{ 'client-cert-allowed-hostname': 'other,10.0.0.1' }, [false, false], /none of the allowed hosts/],
    [{ 'client-cert-allowed-hostname': 'other,localhost' }, [true, true], /^$/],
    [{ 'client-cert-allowed-hostname': '127.0.0.1' }, [true, true], /^$/],
  ])('needs a certificate that %j allows', async (flags, expected, warning) => {
    const warnings: string[] = [];
    const { server } = await serve({
      tls: optionsFor(flags).clientTls,
      onWarning: (text) => warnings.push(text),
    });

    expect([await isServed(server.address, ann), await isServed(server.address, bob)]).toEqual(expected);
    expect(warnings.join()).toMatch(warning);
  });

  it('is rejected once its certificate is revoked, without a restart', async () => {
    const path = fileWith(revocationList());
    const { address } = (await serve({ tls: optionsFor({ 'client-crl-file': path }).clientTls })).server;
    expect(await isServed(address, bob)).toBe(true);

    const text = revocationList(certificateFrom(authority), bob).toString('base64');
    writeFileSync(path, `-----BEGIN X509 CRL-----\n${text}\n-----END X509 CRL-----\n`);

    expect([await isServed(address, ann), await isServed(address, bob)]).toEqual([true, false]);
  });
});

describe.each([
  ['not allowed', () => ({ 'peer-cert-allowed-cn': 'ann' })],
  ['revoked', () => ({ 'peer-crl-file': fileWith(revocationList(bob)) })],
])('a peer whose certificate is %s', (reason, flags) => {
  async function connect(dialling: TlsOptions, dialled: TlsOptions) {
    const second = await serveTransport({
      id: n2,
      peers: new Map([[n1, nowhere]]),
      tls: dialled,
    });
    const peers = new Map([[n2, second.transport.address]]);
    return { second, first: await serveTransport({ id: n1, peers, tls: dialling }) };
  }

  it('cannot connect', async () => {
    const { second } = await connect(optionsFor({}, bob).peerTls, optionsFor(flags()).peerTls);

    expect((await second.problem('untrustedCertificate')).detail).toContain(reason);
  });

  it('is not connected to', async () => {
    const { first } = await connect(optionsFor(flags()).peerTls, optionsFor({}, bob).peerTls);

    expect((await first.problem('tlsFailed')).detail).toContain(reason);
  });
});

it('each kind of cipher suite of etcd has a name that OpenSSL knows', () => {
  const ciphers = [
    'AES_128_CBC_SHA',
    'AES_256_CBC_SHA',
    'AES_128_CBC_SHA256',
    'AES_128_GCM_SHA256',
    'AES_256_GCM_SHA384',
  ];
  const suites = [
    ...['RSA', 'ECDHE_RSA', 'ECDHE_ECDSA'].flatMap((exchange) =>
      ciphers.map((each) => `TLS_${exchange}_WITH_${each}`),
    ),
    'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305',
    'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
  ];

  expect(getCiphers()).toEqual(
    expect.arrayContaining(ciphersOf(suites.join())?.toLowerCase().split(':') ?? ['none']),
  );
});

it.each<[Flags, string]>([
  [{ 'cipher-suites': 'AES128' }, '"AES128" is not a cipher suite'],
  [{ 'tls-min-version': 'TLS1.1' }, 'is not one of TLS1.2, TLS1.3'],
  [{ 'tls-min-version': 'TLS1.3', 'tls-max-version': 'TLS1.2' }, 'no version is left'],
  [{ 'peer-cert-allowed-cn': 'ann', 'peer-trusted-ca-file': '' }, '--peer-cert-allowed-cn: it requires a CA'],
])('%j is rejected', (flags, words) => {
  expect(() => optionsFor(flags)).toThrow(words);
});

it('a server does not start with a restriction that it could not enforce', () => {
  const open = (options: TlsOptions) => () => new TlsCredentials(options, () => undefined);
  const { certFile, keyFile, trustedCaFile } = certificateDirectory(authority);

  expect(open({ certFile, keyFile, allowedHosts: ['a'] })).toThrow('Set tls.trustedCaFile');
  for (const content of [
    '',
    ann.cert,
    new X509Certificate(ann.cert).raw,
    revocationList(bob).subarray(0, -1),
  ])
    expect(open({ certFile, keyFile, trustedCaFile, crlFile: fileWith(content) })).toThrow(
      'not a certificate revocation list',
    );
});
