/** Issues certificates without key identifiers, in forms that the product's own issuer does not write. */

import {
  constants,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
} from 'node:crypto';
import { asPem, type IssuedCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { der, nameOf } from './revocation-lists.ts';
import { inDays } from './test-certificates.ts';

const hex = (digits: string) => Buffer.from(digits, 'hex');
const TRUE = '0101ff';

/** The object identifier and the value are in hex. */
export const extension = (id: string, value: string, isCritical = false) =>
  der(0x30, der(0x06, hex(id)), hex(isCritical ? TRUE : ''), der(0x04, hex(value)));

export const IS_CA = extension('551d13', `3003${TRUE}`, true);
const FOR_LOOPBACK = extension('551d11', '300687047f000001');

const PSS_WITH_SHA256 =
  '06092a864886f70d01010a3034a00f300d06096086480165030402010500' +
  'a11c301a06092a864886f70d010108300d06096086480165030402010500a203020120';
/** By the type of the issuer's key, and the digest. */
const ALGORITHMS: Record<string, string> = {
  'ec sha1': '06072a8648ce3d0401',
  'ec sha256': '06082a8648ce3d040302',
  'ec sha384': '06082a8648ce3d040303',
  'rsa md5': '06092a864886f70d0101040500',
  'rsa sha1': '06092a864886f70d0101050500',
  'rsa sha256': '06092a864886f70d01010b0500',
  'rsa sha1 pss': '06092a864886f70d01010a3000',
  'rsa sha256 pss': PSS_WITH_SHA256,
};

export const ecKey = (paramEncoding: 'named' | 'explicit' = 'named') =>
  generateKeyPairSync('ec', { namedCurve: 'prime256v1', paramEncoding }).privateKey;
export const rsaKey = (modulusLength = 2048) => generateKeyPairSync('rsa', { modulusLength }).privateKey;

export interface OddCertificate extends IssuedCertificate {
  readonly privateKey: KeyObject;
}

export interface Oddities {
  readonly extensions?: readonly Buffer[];
  readonly privateKey?: KeyObject;
  readonly digest?: string;
  readonly isPss?: boolean;
  readonly isVersion1?: boolean;
  /** The first and the last day of its validity, counted from today. */
  readonly days?: readonly [number, number];
}

/** Without an issuer, the certificate is self-signed. */
export function issue(name: string, issuer?: OddCertificate, oddities: Oddities = {}): OddCertificate {
  const { extensions = [], privateKey = ecKey(), digest = 'sha256', isPss, isVersion1, days } = oddities;
  const key = issuer?.privateKey ?? privateKey;
  const algorithm = der(
    0x30,
    hex(ALGORITHMS[`${key.asymmetricKeyType} ${digest}${isPss ? ' pss' : ''}`] ?? ''),
  );
  const time = (day: number) =>
    der(0x17, Buffer.from(`${inDays(day).toISOString().replace(/\D/g, '').slice(2, 14)}Z`));
  const fields = [
    der(0x02, Buffer.of(1), randomBytes(8)),
    algorithm,
    nameOf(issuer?.name ?? name),
    der(0x30, ...(days ?? [-1, 1]).map(time)),
    nameOf(name),
    createPublicKey(privateKey).export({ type: 'spki', format: 'der' }),
  ];
  const ofVersion3 = [hex('a003020102'), ...fields, der(0xa3, der(0x30, FOR_LOOPBACK, ...extensions))];
  const content = der(0x30, ...(isVersion1 ? fields : ofVersion3));
  const pss = { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
  const signature = der(0x03, Buffer.of(0), sign(digest, content, isPss ? pss : key));
  return {
    name,
    privateKey,
    cert: asPem('CERTIFICATE', der(0x30, content, algorithm, signature)),
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}

export const issueCa = (name: string, issuer?: OddCertificate, oddities: Oddities = {}) =>
  issue(name, issuer, { extensions: [IS_CA], ...oddities });
