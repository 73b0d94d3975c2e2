/** Issues X.509 certificates (RFC 5280), each with a new key. node:crypto can only parse certificates. */

import { createPrivateKey, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { isIPv4, isIPv6 } from 'node:net';

export interface IssuedCertificate {
  readonly name: string;
  /** In PEM, like the key. */
  readonly cert: string;
  readonly key: string;
}

export interface CertificateRequest {
  /** The common name. */
  readonly name: string;
  /** The host names and IP addresses for which the certificate is valid. */
  readonly hosts: readonly string[];
  /** Default: a day ago, to allow for clock skew. */
  readonly notBefore?: Date;
  readonly notAfter: Date;
  /** Default: the certificate is self-signed. */
  readonly issuer?: IssuedCertificate;
  /** Whether it can issue others. Default: only if it is self-signed. */
  readonly isAuthority?: boolean;
}

const SEQUENCE = 0x30;
const OBJECT_ID = 0x06;
const OCTET_STRING = 0x04;
/** DER-encoded object identifiers. */
const ECDSA_WITH_SHA256 = Buffer.from('2a8648ce3d040302', 'hex');
const COMMON_NAME = Buffer.from('550403', 'hex');
const SUBJECT_ALTERNATIVE_NAME = Buffer.from('551d11', 'hex');
const BASIC_CONSTRAINTS = Buffer.from('551d13', 'hex');
const DAY_MS = 86_400_000;

export function issueCertificate(request: CertificateRequest): IssuedCertificate {
  const { name, hosts, notAfter, issuer, isAuthority = issuer === undefined } = request;
  const { notBefore = new Date(Math.min(Date.now(), notAfter.getTime()) - DAY_MS) } = request;
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const algorithm = der(SEQUENCE, der(OBJECT_ID, ECDSA_WITH_SHA256));
  const content = der(
    SEQUENCE,
    der(0xa0, der(0x02, Buffer.of(2))),
    // The serial number: a positive 16-byte integer.
    der(0x02, Buffer.concat([Buffer.of(1), randomBytes(15)])),
    algorithm,
    nameOf(issuer?.name ?? name),
    der(SEQUENCE, time(notBefore), time(notAfter)),
    nameOf(name),
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, der(SEQUENCE, ...(isAuthority ? [authority()] : []), ...alternativeNames(hosts))),
  );
  const signature = sign('sha256', content, issuer === undefined ? privateKey : createPrivateKey(issuer.key));
  const certificate = der(SEQUENCE, content, algorithm, der(0x03, Buffer.of(0), signature));
  return {
    name,
    cert: asPem('CERTIFICATE', certificate),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
  };
}

export function asPem(label: string, content: Buffer): string {
  const lines = content.toString('base64').replace(/.{64}(?=.)/g, '$&\n');
  return `-----BEGIN ${label}-----\n${lines}\n-----END ${label}-----\n`;
}

/** Encodes a tag, a length and a value. Go's parser rejects a length that is not minimally encoded. */
function der(type: number, ...content: readonly Buffer[]): Buffer {
  const value = Buffer.concat(content);
  if (value.length < 128) return Buffer.concat([Buffer.of(type, value.length), value]);
  if (value.length < 256) return Buffer.concat([Buffer.of(type, 0x81, value.length), value]);
  return Buffer.concat([Buffer.of(type, 0x82, value.length >> 8, value.length & 255), value]);
}

function nameOf(name: string): Buffer {
  const attribute = der(SEQUENCE, der(OBJECT_ID, COMMON_NAME), der(0x0c, Buffer.from(name)));
  return der(SEQUENCE, der(0x31, attribute));
}

/** Encodes a UTCTime, such as 260131120000Z for 2026-01-31T12:00:00Z, or from 2050 on a GeneralizedTime. */
function time(date: Date): Buffer {
  const digits = date.toISOString().replace(/\D/g, '');
  if (date.getUTCFullYear() >= 2050) return der(0x18, Buffer.from(`${digits.slice(0, 14)}Z`));
  return der(0x17, Buffer.from(`${digits.slice(2, 14)}Z`));
}

const authority = () => extension(BASIC_CONSTRAINTS, der(SEQUENCE, der(0x01, Buffer.of(0xff))));

function alternativeNames(hosts: readonly string[]): readonly Buffer[] {
  if (hosts.length === 0) return [];
  const names = hosts.map((host) =>
    isIPv4(host) || isIPv6(host) ? der(0x87, addressBytes(host)) : der(0x82, Buffer.from(host)),
  );
  return [extension(SUBJECT_ALTERNATIVE_NAME, der(SEQUENCE, ...names))];
}

const extension = (id: Buffer, value: Buffer) => der(SEQUENCE, der(OBJECT_ID, id), der(OCTET_STRING, value));

function addressBytes(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split('.').map(Number));
  const [head = '', tail] = address
    .split('::')
    .map((part) => part.split(':').filter((group) => group !== ''));
  const groups = [...head, ...Array(8 - head.length - (tail?.length ?? 0)).fill('0'), ...(tail ?? [])];
  return Buffer.from(groups.map((group) => String(group).padStart(4, '0')).join(''), 'hex');
}
