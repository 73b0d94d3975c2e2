/** The checks of a remote certificate beyond its signature by a trusted CA. */

import type { PeerCertificate, TLSSocket } from 'node:tls';
import { fromDer, hasSigned, signersOf } from './certificate-chain.ts';
import type { Certificates } from './certificate-files.ts';
import { isRevoked, type RevocationList } from './revocation-list.ts';
import type { RevocationWatch } from './revocation-watch.ts';
import { isValidFor, type TlsFailure } from './tls-failure.ts';
import type { TlsFiles } from './tls-options.ts';

const NOT_ALLOWED = 'Give it another certificate, or add the name to the allowed ones';
const REVOKED = { cause: 'revoked', reason: 'its certificate is revoked', next: 'Give it a new one' };
const UNKNOWN_CHAIN = {
  cause: 'unknownChain',
  reason: 'the chain of its certificate is unknown, so it cannot be checked for revocation',
  next: 'Let it send only its own chain, or add its intermediate CAs to the file of trusted CAs',
};

/** Returns null if the certificate is accepted. `watch` applies later revocation lists to the connection. */
export function checkRemoteCertificate(
  socket: TLSSocket,
  { allowedCommonNames, allowedHosts }: TlsFiles,
  certificates: Certificates,
  watch: RevocationWatch,
): TlsFailure | null {
  const remote = socket.getPeerCertificate();
  const revocation = checkRevocation(socket, remote, certificates, watch);
  if (revocation !== null) return revocation;
  const name = remote.subject?.CN;
  if (allowedCommonNames !== undefined && ![...allowedCommonNames].some((allowed) => allowed === name)) {
    const reason = `the common name of its certificate, ${JSON.stringify(name ?? '')}, is not allowed`;
    return { cause: 'commonName', reason, next: NOT_ALLOWED };
  }
  if (allowedHosts !== undefined && ![...allowedHosts].some((host) => isValidFor(fromDer(remote.raw), host)))
    return { cause: 'host', reason: 'its certificate is for none of the allowed hosts', next: NOT_ALLOWED };
  return null;
}

function checkRevocation(
  socket: TLSSocket,
  remote: PeerCertificate,
  certificates: Certificates,
  watch: RevocationWatch,
) {
  const { revoked, authorities = [] } = certificates;
  if (revoked === undefined) return null;
  if (isRevoked(revoked, serialNumberOf(remote), remote.raw)) return REVOKED;
  const chain = signersOf(socket, authorities);
  if (chain === null) return UNKNOWN_CHAIN;
  // A root is left out: it often has the serial number 1, like the first certificate that it has issued.
  const isRevokedBy = (lists: readonly RevocationList[]) =>
    chain.some(
      (link, at) => isRevoked(lists, serialNumberOf(link), link.raw) && (at === 0 || !hasSigned(link, link)),
    );
  if (isRevokedBy(revoked)) return REVOKED;
  // The watch keeps this chain. Finding it again could fail after a rotation, and close a valid connection.
  watch.add(socket, isRevokedBy);
  return null;
}

const serialNumberOf = ({ serialNumber }: { readonly serialNumber: string }) =>
  serialNumber.startsWith('-') ? -BigInt(`0x${serialNumber.slice(1)}`) : BigInt(`0x${serialNumber}`);
