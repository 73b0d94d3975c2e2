/** Certificates that a test generates, in a directory that is removed afterwards. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type IssuedCertificate, issueCertificate } from '../../../../runtime/node/tls/certificate.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const DAY_MS = 86_400_000;
export const inDays = (days: number) => new Date(Date.now() + days * DAY_MS);

export const makeAuthority = (name = 'test authority') =>
  issueCertificate({ name, hosts: [], notAfter: inDays(1) });

/** A certificate for this machine, valid from `since` days from now until `days` days from now. */
export function certificateFrom(
  issuer: IssuedCertificate,
  name = 'n1',
  days = 1,
  since?: number,
): IssuedCertificate {
  const begin = since === undefined ? {} : { notBefore: inDays(since) };
  const hosts = ['localhost', '127.0.0.1'];
  return issueCertificate({ name, hosts, ...begin, notAfter: inDays(days), issuer });
}

export interface CertificateDirectory {
  readonly certFile: string;
  readonly keyFile: string;
  readonly trustedCaFile: string;
  /** Replaces the certificate and its key. */
  replace(certificate: Pick<IssuedCertificate, 'cert' | 'key'>): void;
}

/** Writes the three files of a server. */
export function certificateDirectory(
  authority: IssuedCertificate,
  certificate: IssuedCertificate = certificateFrom(authority),
): CertificateDirectory {
  const directory = newDirectory();
  const [certFile, keyFile, trustedCaFile] = ['cert.pem', 'key.pem', 'ca.pem'].map((file) =>
    join(directory, file),
  ) as [string, string, string];
  const replace = ({ cert, key }: Pick<IssuedCertificate, 'cert' | 'key'>) => {
    writeFileSync(certFile, cert);
    writeFileSync(keyFile, key);
  };
  replace(certificate);
  writeFileSync(trustedCaFile, authority.cert);
  return { certFile, keyFile, trustedCaFile, replace };
}
