/** Certificate and key files, as people generate, concatenate and copy them. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { expect, it } from 'vitest';
import { readCertificates } from '../../../../runtime/node/tls/certificate-files.ts';
import { issueCa } from './odd-certificates.ts';
import { certificateDirectory, certificateFrom, makeAuthority } from './test-certificates.ts';

const authority = makeAuthority();
const own = certificateFrom(authority);
const chain = own.cert + authority.cert;
const mark = '\ufeff';
const utf16 = (text: string) => Buffer.from(mark + text, 'utf16le');

interface Written {
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  readonly ca?: string | Buffer;
}

/** Writes the files, and reads them as a server does. */
function read({ cert = chain, key = own.key, ca = authority.cert }: Written) {
  const files = certificateDirectory(authority);
  writeFileSync(files.certFile, cert);
  writeFileSync(files.keyFile, key);
  writeFileSync(files.trustedCaFile, ca);
  return readCertificates(files);
}

it.each<[string, Written]>([
  ['followed by that of the authority', {}],
  ['with byte-order marks', { cert: mark + chain, key: mark + own.key, ca: mark + authority.cert }],
  ['joined from files with byte-order marks', { cert: mark + own.cert + mark + authority.cert }],
  ['from Windows', { cert: chain.replaceAll('\n', '\r\n'), key: own.key.replaceAll('\n', '\r\n') }],
  ['from an old Macintosh', { cert: chain.replaceAll('\n', '\r'), key: own.key.replaceAll('\n', '\r') }],
  ['in UTF-16', { cert: utf16(chain), key: utf16(own.key), ca: utf16(authority.cert) }],
  ['in one file with the key', { cert: own.key + chain, key: chain + own.key }],
  ['with text around it', { cert: Buffer.from(`subject=Zürich\n${chain}# Ende\n`, 'latin1') }],
])('a certificate may be %s', (_, written) => {
  const certificates = read(written);

  expect(() => createSecureContext(certificates)).not.toThrow();
  expect(new X509Certificate(certificates.cert).subject).toBe('CN=n1');
  expect(certificates.cert.match(/^-----BEGIN CERTIFICATE-----/gm)).toHaveLength(2);
  expect(new X509Certificate(certificates.ca as string).subject).toBe('CN=test authority');
});

const withPassword = createPrivateKey(own.key)
  .export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' })
  .toString();
const der = new X509Certificate(own.cert).raw;
const keyDer = createPrivateKey(own.key).export({ type: 'pkcs8', format: 'der' });
const indented = (text: string) => text.replace(/^/gm, '  ');
const request = own.cert.replaceAll('CERTIFICATE', 'CERTIFICATE REQUEST');
const damaged = own.cert.replace(/\n.{8}/, '\nAAAAAAAA');

it.each<[string, Written]>([
  ['its certificates are in the wrong order: the private key', { cert: authority.cert + own.cert }],
  ['belongs to certificate 2. Put that one first', { cert: mark + authority.cert + own.cert }],
  ['belongs to another certificate. Specify the key', { cert: authority.cert }],
  [
    'ends one PEM block and begins another. Insert a line break',
    { cert: own.cert.trimEnd() + authority.cert },
  ],
  ['line 1 begins with whitespace. Remove it', { key: indented(own.key) }],
  ['the PEM block that begins in line 1 has no end. Copy', { cert: own.cert.slice(0, 200) }],
  ['its certificate is damaged. Copy the file again', { cert: damaged }],
  ['it is empty', { key: '\n' }],
  ['it is in DER. Convert it to PEM with `openssl x509 -inform der', { cert: der }],
  ['it is in DER. Convert it to PEM with `openssl pkey -inform der', { key: keyDer }],
  ['it is protected by a passphrase. Remove the passphrase with `openssl pkey', { key: withPassword }],
  ['it has no certificate, but a private key. Name the file', { cert: own.key, key: own.cert }],
  ['it has no private key, but a certificate. Name the file', { key: own.cert }],
  ['it is a certificate signing request. Have a CA sign it', { cert: request }],
  ['it has no certificate in PEM, which begins with -----BEGIN CERTIFICATE-----', { cert: 'Notes' }],
  ['Cannot use the trusted authority', { ca: authority.cert + damaged }],
])('a file is rejected with its cause: %s', (reason, written) => {
  expect(() => read(written)).toThrow(reason);
});

it("a new root that the old one has signed stays in the CA file, to complete the server's own chain", () => {
  const [earlier, later] = [issueCa('earlier'), issueCa('later')];
  const copy = issueCa('later', earlier, { privateKey: later.privateKey });
  const cert = earlier.cert + later.cert + copy.cert;

  const { ca } = readCertificates(certificateDirectory({ ...later, cert }));

  expect(ca).toContain(copy.cert);
});
