/** Two trusted CAs with one name and no key identifiers. OpenSSL tries only the first of them. */
import { execFileSync, spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { Duplex, Writable } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { connect } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type IssuedCertificate, issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import type { TlsFiles } from '../../../../runtime/node/tls/tls-options.ts';
import { ClusterClient } from '../../../../runtime/server/command-line/client/cluster-client.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { serve } from '../../server/api/served.ts';
import { n1, n2 } from '../transport/messages.ts';
import { nowhere, serve as servePeer } from '../transport/tcp-cluster.ts';
import { nameOf, revocationList } from './revocation-lists.ts';
import { certificateDirectory, certificateFrom, inDays, makeAuthority } from './test-certificates.ts';

const [first, second, foreign] = [makeAuthority('ca'), makeAuthority('ca'), makeAuthority('ca')];
const filesOf = (own: IssuedCertificate, cas = [first, second]) =>
  certificateDirectory({ ...first, cert: cas.map(({ cert }) => cert).join('') }, own);
const intermediate = (issuer: IssuedCertificate, days = 1) =>
  issueCertificate({ name: 'intermediate', hosts: [], notAfter: inDays(days), issuer, isAuthority: true });

function chainFrom(issuer: IssuedCertificate): IssuedCertificate {
  const own = certificateFrom(issuer, 'leaf');
  return { ...own, cert: own.cert + issuer.cert };
}

async function isAnswered(address: string, files: TlsFiles, own: TlsFiles | null = files): Promise<boolean> {
  const client = new ClusterClient({
    tls: { trustedCaFile: files.trustedCaFile, own, skipsVerification: false },
  });
  const sent = client.json(`https://${address}`, '/health', { signal: new AbortController().signal });
  return await sent.then(Boolean, () => false);
}

async function connects(client: TlsFiles, tls: TlsFiles): Promise<boolean> {
  const { server, node } = await serve({ tls });
  const result = await isAnswered(server.address, client);
  expect(node.asked.length > 0).toBe(result);
  return result;
}

/** Whether the certificate is accepted from a client, and from a server. */
async function verdictsOn(own: IssuedCertificate, ca = second, firstCa = first): Promise<boolean[]> {
  const tested = filesOf(own, [first]);
  const other = filesOf(certificateFrom(first), [firstCa, first, ca]);
  return [await connects(tested, other), await connects(other, tested)];
}

it.each([
  ['of the first CA', true, certificateFrom(first)],
  ['of the second CA', true, certificateFrom(second)],
  ['that comes with its CA', true, chainFrom(second)],
  ['of an intermediate CA', true, chainFrom(intermediate(second))],
  ['of a third CA with that name', false, certificateFrom(foreign)],
  ['that comes with that third CA', false, chainFrom(foreign)],
  ['of an expired intermediate CA', false, chainFrom(intermediate(second, -1))],
  ['whose issuer is no CA', false, chainFrom(certificateFrom(second))],
  [
    'that its intermediate CA has not signed',
    false,
    chainFrom({ ...intermediate(second), key: foreign.key }),
  ],
])('a certificate %s is accepted: %s', async (_, isAccepted, own) => {
  expect(await verdictsOn(own)).toEqual([isAccepted, isAccepted]);
});

it('a server must still have a certificate for its address', async () => {
  const own = issueCertificate({ name: 'n1', hosts: ['other'], notAfter: inDays(1), issuer: second });

  expect(await verdictsOn(own)).toEqual([true, false]);
});

it('a running server takes up the second CA, and still requires a certificate', async () => {
  const tls = certificateDirectory(first);
  const { address } = (await serve({ tls })).server;
  const client = filesOf(certificateFrom(second));

  writeFileSync(tls.trustedCaFile, first.cert + second.cert);

  expect([await isAnswered(address, client), await isAnswered(address, client, null)]).toEqual([true, false]);
});

it('the second of two trusted intermediate CAs can be revoked', async () => {
  const [kept, revoked] = [intermediate(first), intermediate(first)];
  const crlFile = join(newDirectory(), 'crl');
  writeFileSync(crlFile, revocationList(nameOf('ca'), [revoked]));
  const server = filesOf(certificateFrom(first), [kept, revoked]);
  const client = filesOf(certificateFrom(revoked));

  expect([await connects(client, server), await connects(client, { ...server, crlFile })]).toEqual([
    true,
    false,
  ]);
});

it('a peer with a certificate of a third CA is rejected by the one that dials it', async () => {
  const tls = filesOf(certificateFrom(foreign));
  const dialled = await servePeer({ id: n2, peers: new Map([[n1, nowhere]]), tls });
  const peers = new Map([[n2, dialled.transport.address]]);

  const dialling = await servePeer({ id: n1, peers, tls: filesOf(certificateFrom(second)) });

  expect((await dialling.problem('tlsFailed')).detail).toContain('unknown authority');
});

const hasOpenSsl3 = String(spawnSync('openssl', ['version']).stdout).startsWith('OpenSSL 3');

describe.skipIf(!hasOpenSsl3)('with RSA certificates from openssl', () => {
  function issue(name: string, extension: string, issuer?: IssuedCertificate): IssuedCertificate {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const key = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
    const cwd = newDirectory();
    const files = { key, empty: '', ca: `${issuer?.cert}${issuer?.key}` };
    for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text);
    const command = [
      `req -x509 -config empty -key key -subj /CN=${name}${issuer ? ' -CA ca' : ''}`,
      'subjectKeyIdentifier=none',
      'authorityKeyIdentifier=none',
      'subjectAltName=IP:127.0.0.1',
      ...extension.split(' '),
    ].join(' -addext ');
    return { name, key, cert: String(execFileSync('openssl', command.split(' '), { cwd, stdio: 'pipe' })) };
  }
  const CA = 'basicConstraints=critical,CA:true';
  const SIGNS = 'keyUsage=critical,digitalSignature';

  it.each([
    [`${CA},pathlen:0`, SIGNS, [true, true]],
    [CA, 'extendedKeyUsage=clientAuth', [true, false]],
    [CA, 'extendedKeyUsage=serverAuth', [false, true]],
    [CA, '1.2.3.4=critical,ASN1:NULL', [false, false]],
    [`${CA} nameConstraints=excluded;IP:127.0.0.0/255.0.0.0`, SIGNS, [false, false]],
  ])('a CA with %s and a certificate with %s get the verdicts %j', async (ofCa, ofOwn, verdicts) => {
    const ca = issue('rsa', ofCa);

    expect(await verdictsOn(issue('n1', ofOwn, ca), ca, issue('rsa', CA))).toEqual(verdicts);
  });

  it.each(['TLSv1.2', 'TLSv1.3'] as const)('a handshake of %s may take several reads', async (maxVersion) => {
    const ca = issue('rsa', CA);
    const tls = { ...filesOf(certificateFrom(first), [issue('rsa', CA), ca]), maxVersion };
    const port = Number(new URL((await serve({ tls })).url).port);
    const tcp = createConnection({ port, host: '127.0.0.1', noDelay: true });
    onTestFinished(() => void tcp.destroy());
    const writable = new Writable({
      async write(chunk: Buffer, _, onWritten) {
        for (const byte of chunk) await turn(tcp.write(Buffer.of(byte)));
        onWritten();
      },
    });

    const socket = Duplex.from({ readable: tcp, writable });
    const client = connect({ ...issue('n1', SIGNS, ca), socket, ca: first.cert }).on('error', () => {});
    client.write('GET /version HTTP/1.1\r\nhost: a\r\n\r\n');

    expect(String(await Promise.race([once(client, 'data'), once(tcp, 'close')]))).toContain('200 OK');
  });

  it.each([0, 1])('a path length of %i is enforced', async (length) => {
    const ca = issue('rsa', `${CA},pathlen:${length}`);
    const middle = issue('middle', CA, ca);
    const own = issue('n1', SIGNS, middle);

    const verdicts = await verdictsOn({ ...own, cert: own.cert + middle.cert }, ca, issue('rsa', CA));

    expect(verdicts).toEqual([length > 0, length > 0]);
  });
});
