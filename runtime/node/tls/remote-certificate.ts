/** The checks of a remote certificate beyond its signature by a trusted CA. */

import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate } from 'node:tls';
import { isRevoked, type RevocationList } from './revocation-list.ts';
import type { TlsFailure } from './tls-failure.ts';
import { isValidFor } from './tls-failure.ts';
import type { TlsFiles } from './tls-options.ts';

const NOT_ALLOWED = 'Give it another certificate, or add the name to the allowed ones';

/** Returns null if the certificate is accepted. */
export function checkRemoteCertificate(
  remote: DetailedPeerCertificate,
  { allowedCommonNames, allowedHosts }: TlsFiles,
  revoked: readonly RevocationList[] | undefined,
): TlsFailure | null {
  if (revoked && chainOf(remote).some((link) => isRevoked(revoked, serialNumberOf(link), link.raw)))
    return { cause: 'revoked', reason: 'its certificate is revoked', next: 'Give it a new one' };
  const name = remote.subject?.CN;
  if (allowedCommonNames !== undefined && ![...allowedCommonNames].some((allowed) => allowed === name)) {
    const reason = `the common name of its certificate, ${JSON.stringify(name ?? '')}, is not allowed`;
    return { cause: 'commonName', reason, next: NOT_ALLOWED };
  }
  if (
    allowedHosts !== undefined &&
    ![...allowedHosts].some((host) => isValidFor(new X509Certificate(remote.raw), host))
  )
    return { cause: 'host', reason: 'its certificate is for none of the allowed hosts', next: NOT_ALLOWED };
  return null;
}

/**
 * The certificate and its intermediate CAs. The root is left out: it often has the serial number 1, like the
 * first certificate that it has issued.
 */
function chainOf(remote: DetailedPeerCertificate): DetailedPeerCertificate[] {
  const issuer: DetailedPeerCertificate | undefined = remote.issuerCertificate;
  return issuer === undefined || issuer.issuerCertificate === issuer
    ? [remote]
    : [remote, ...chainOf(issuer)];
}

export const serialNumberOf = ({ serialNumber }: { readonly serialNumber: string }) =>
  serialNumber.startsWith('-') ? -BigInt(`0x${serialNumber.slice(1)}`) : BigInt(`0x${serialNumber}`);
