/** A revocation names a certificate by its issuer and its serial number (RFC 5280 §5.3.3). */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { systemClientEnvironment } from '../../../../runtime/node/system/system-client-environment.ts';
import { type IssuedCertificate, issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { TlsCredentials } from '../../../../runtime/node/tls/credentials.ts';
import { dial } from '../../../../runtime/node/transport/dial.ts';
import { serve } from '../../server/api/served.ts';
import { admittedBy, CHAINS, expectedOf, filesFor } from './certificate-tables.ts';
import { attribute, der, nameOf, revocationList } from './revocation-lists.ts';
import { certificateDirectory, certificateFrom, inDays, makeAuthority } from './test-certificates.ts';
import { PORTS } from './tls-ports.ts';

const root = makeAuthority('root');
const issued = { hosts: [], notAfter: inDays(1), issuer: root, isAuthority: true };
const middle = issueCertificate({ ...issued, name: 'Büro CA' });
const ann = certificateFrom(middle, 'ann');

async function serverWith(list: Buffer | string) {
  const files = certificateDirectory(root);
  const { certFile, keyFile, trustedCaFile } = files;
  const crlFile = `${certFile}.crl`;
  writeFileSync(crlFile, list);
  const { server } = await serve({ tls: { certFile, keyFile, trustedCaFile, crlFile } });
  return { crlFile, address: server.address };
}

/** Ann sends the intermediate CA with her certificate. */
function servesAnn(address: string) {
  return new Promise<boolean>((resolve) => {
    const tls = { ca: root.cert, cert: ann.cert + middle.cert, key: ann.key, agent: false };
    request(`https://${address}/version`, tls, (response) => resolve(response.resume().statusCode === 200))
      .on('error', () => resolve(false))
      .end();
  });
}

/** Resolves with the response to a watch, which stays open. */
async function watchAs({ cert, key }: IssuedCertificate, address: string) {
  const call = request(`https://${address}/v3/watch`, {
    method: 'POST',
    ca: root.cert,
    cert,
    key,
    agent: false,
  });
  onTestFinished(() => void call.destroy());
  call.on('error', () => {}).end('{"create_request":{"key":"aw=="}}');
  const [response] = await once(call, 'response');
  return response.on('error', () => {}).resume();
}

it.each([
  ['her certificate', middle, ann],
  ['her CA', root, middle],
])('revoking %s closes the open connection of a client, and no other', async (_, issuer, revoked) => {
  const { crlFile, address } = await serverWith(revocationList(nameOf(root.name), []));
  const ofBob = await watchAs(certificateFrom(root, 'bob'), address);
  const ofAnn = await watchAs({ ...ann, cert: ann.cert + middle.cert }, address);
  expect(ofAnn.destroyed).toBe(false);

  writeFileSync(crlFile, revocationList(nameOf(issuer.name), [revoked]));

  await expect.poll(() => ofAnn.destroyed).toBe(true);
  expect(ofBob.destroyed).toBe(false);
});

it('a member closes the connection that it has dialled to a peer once that is revoked', async () => {
  const peer = certificateFrom(root, 'n2');
  const server = createServer(peer, (socket) => socket.on('error', () => {}).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const files = certificateDirectory(root);
  const crlFile = `${files.certFile}.crl`;
  writeFileSync(crlFile, revocationList(nameOf(root.name), []));
  const tls = new TlsCredentials({ ...files, crlFile }, () => {});
  const events = { onConnecting: () => {}, onConnected: () => {} };
  const attempt = { network: systemClientEnvironment.network, tls, timeoutMs: 0, failures: 0, ...events };
  const socket = dial({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }, attempt);
  onTestFinished(() => void socket.destroy());
  await once(socket, 'secureConnect');

  writeFileSync(crlFile, revocationList(nameOf(root.name), [peer]));

  await expect.poll(() => socket.destroyed).toBe(true);
});

const commonName = (tag: number, value: Buffer) => der(0x30, attribute('550403', tag, value));
const utf32 = (text: string) => Buffer.from([...text].flatMap((letter) => [0, 0, 0, letter.charCodeAt(0)]));

it.each<[string, IssuedCertificate, IssuedCertificate, boolean]>([
  ['her CA revokes her certificate', middle, ann, false],
  ['the root revokes her CA', root, middle, false],
  ['her CA revokes a certificate with its own serial number', middle, middle, true],
  ['the root revokes a certificate with her serial number', root, ann, true],
])('if %s, the issuer decides whether a client is served', async (_, issuer, revoked, expected) => {
  const { address } = await serverWith(revocationList(nameOf(issuer.name), [revoked]));

  expect(await servesAnn(address)).toBe(expected);
});

it.each<[string, Buffer]>([
  ['in another case and with other spaces', nameOf('  BÜRO   ca ')],
  ['with a combining mark', nameOf('Bu\u0308ro CA')],
  ['as a TeletexString', commonName(0x14, Buffer.from(middle.name, 'latin1'))],
  ['as a TeletexString that holds UTF-8', commonName(0x14, Buffer.from(middle.name))],
  ['as a BMPString', commonName(0x1e, Buffer.from(middle.name, 'utf16le').swap16())],
  ['as a UniversalString', commonName(0x1c, utf32(middle.name))],
  [
    'with an email address',
    der(
      0x30,
      attribute('2a864886f70d010901', 0x16, Buffer.from('ca@example.com')),
      attribute('550403', 0x0c, Buffer.from(middle.name)),
    ),
  ],
])('a list counts if it names the issuer %s', async (_, issuer) => {
  const { address } = await serverWith(revocationList(issuer, [ann]));

  expect(await servesAnn(address)).toBe(false);
});

it('a list counts if it has a PrintableString where the certificate has a UTF8String', async () => {
  const { address } = await serverWith(revocationList(commonName(0x13, Buffer.from('root')), [middle]));

  expect(await servesAnn(address)).toBe(false);
});

it('an indirect list revokes the certificates of another issuer', async () => {
  const names = der(0x04, der(0x30, der(0xa4, nameOf(middle.name))));
  const certificateIssuer = der(0x30, der(0x30, der(0x06, Buffer.from('551d1d', 'hex')), names));

  const { address } = await serverWith(revocationList(nameOf('signer'), [ann], certificateIssuer));

  expect(await servesAnn(address)).toBe(false);
});

it('every list counts in a file of concatenated DER lists, which may be padded', async () => {
  const lists = [revocationList(nameOf(root.name), []), revocationList(nameOf(middle.name), [ann])];

  const { address } = await serverWith(Buffer.concat([...lists, Buffer.alloc(8)]));

  expect(await servesAnn(address)).toBe(false);
});

it('a file is refused if it mixes the formats of its lists, or is in UTF-16', async () => {
  const der = revocationList(nameOf(middle.name), [ann]);
  const text = `-----BEGIN X509 CRL-----\r\n${der.toString('base64')}\r\n-----END X509 CRL-----\r\n`;
  const [pem, wide] = [Buffer.from(text), Buffer.from(`\ufeff${text}`, 'utf16le')];

  for (const parts of [[pem, der], [der, pem], [pem, wide], [wide, pem], [wide]])
    await expect(serverWith(Buffer.concat(parts))).rejects.toThrow(/mixes PEM with|is in UTF-16/);
});

it('a certificate stays revoked while the file ends inside its list', async () => {
  const pem = (list: Buffer) =>
    `-----BEGIN X509 CRL-----\n${list.toString('base64')}\n-----END X509 CRL-----\n`;
  const lists = pem(revocationList(nameOf(root.name), [])) + pem(revocationList(nameOf(middle.name), [ann]));
  const { address, crlFile } = await serverWith(lists);

  writeFileSync(crlFile, lists.slice(0, -40));

  expect(await servesAnn(address)).toBe(false);
});

// The system tier has the other ports, but runs with another version of Node, which links chains differently.
it('revocation holds for the verified chain, whatever else a client sends, and in whatever order', async () => {
  const port = await PORTS[0].open(filesFor(CHAINS));

  expect(await admittedBy(port, CHAINS, 'TLSv1.3')).toEqual(expectedOf('raftchart', CHAINS));
});

it("a CA with OpenSSL's trust settings completes a chain", async () => {
  const files = filesFor(CHAINS);
  const ca = makeAuthority('with settings');
  writeFileSync(files.trustedCaFile, ca.cert.replaceAll('CERTIFICATE', 'TRUSTED CERTIFICATE'), {
    flag: 'a',
  });

  expect(await (await PORTS[0].open(files)).admits(certificateFrom(ca))).toBe(true);
});
