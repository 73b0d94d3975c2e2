/** The certificates of a run with mutual TLS. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issueCertificate } from '../../../runtime/node/tls/certificate.ts';

const VALID_MS = 30 * 86_400_000;

/** Writes the servers' certificate files. Returns the server flags and the TLS options for clients. */
export function issueCertificates(directory: string) {
  const notAfter = new Date(Date.now() + VALID_MS);
  const issuer = issueCertificate({ name: 'torture authority', hosts: [], notAfter });
  const server = issueCertificate({ name: 'server', hosts: ['127.0.0.1'], notAfter, issuer });
  // The client certificate's common name is root, to check that the gateway does not treat a call without an
  // auth token as coming from that user.
  const { cert, key } = issueCertificate({ name: 'root', hosts: [], notAfter, issuer });
  const files = { 'cert-file': server.cert, 'key-file': server.key, 'trusted-ca-file': issuer.cert };
  const flags: Record<string, string> = { 'client-cert-auth': 'yes', 'peer-client-cert-auth': 'yes' };
  for (const [flag, content] of Object.entries(files)) {
    const path = join(directory, `${flag}.pem`);
    writeFileSync(path, content, { mode: 0o600 });
    flags[flag] = path;
    flags[`peer-${flag}`] = path;
  }
  return { flags, tls: { ca: issuer.cert, cert, key } };
}
