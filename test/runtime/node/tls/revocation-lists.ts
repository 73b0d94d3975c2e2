/** Certificate revocation lists in DER, without a valid signature, which no server checks. */

import { X509Certificate } from 'node:crypto';
import type { IssuedCertificate } from '../../../../runtime/node/tls/certificate.ts';

export function der(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  // Go's parser needs the shortest form.
  const long = length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  const lengthBytes = length < 128 ? [length] : long;
  return Buffer.concat([Buffer.of(tag, ...lengthBytes), content]);
}

/** One component of a name. `id` is its object identifier in hex, and `tag` the type of its string. */
export const attribute = (id: string, tag: number, value: Buffer) =>
  der(0x31, der(0x30, der(0x06, Buffer.from(id, 'hex')), der(tag, value)));

export const nameOf = (commonName: string) => der(0x30, attribute('550403', 0x0c, Buffer.from(commonName)));

/** Each entry gets the `extensions`. */
export function revocationList(
  issuer: Buffer,
  revoked: IssuedCertificate[],
  ...extensions: Buffer[]
): Buffer {
  const date = der(0x17, Buffer.from('200101000000Z'));
  const entries = revoked.map(({ cert }) =>
    der(0x30, der(0x02, Buffer.from(new X509Certificate(cert).serialNumber, 'hex')), date, ...extensions),
  );
  const algorithm = der(0x30, der(0x06, Buffer.from('2a8648ce3d040302', 'hex')));
  const fields = [der(0x02, Buffer.of(1)), algorithm, issuer, date, date];
  if (entries.length > 0) fields.push(der(0x30, ...entries));
  return der(0x30, der(0x30, ...fields), algorithm, der(0x03, Buffer.of(0, 0)));
}
