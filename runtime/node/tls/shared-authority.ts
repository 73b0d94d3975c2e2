/** Refuses a member whose peer port would admit the certificates of its clients. */

import { invalidArgument } from '../../base/option-checks.ts';
import { hasSigned } from './certificate-chain.ts';
import { readTrustedAuthority } from './certificate-files.ts';
import { hasAuthority, type TlsOptions } from './tls-options.ts';

/**
 * Throws InvalidOptionsError if the peers' CA is also that of the clients, or has issued it, and no list of
 * common names tells the two apart. Keys are compared, because a renewed CA may keep its key.
 */
export function refuseSharedAuthority(peers: TlsOptions | undefined, clients: TlsOptions | undefined): void {
  if (!hasAuthority(peers) || !hasAuthority(clients)) return;
  // `allowedHosts` is not enough, because one recipe often gives all certificates the same hosts.
  if (peers.allowedCommonNames != null) return;
  const ofPeers = readTrustedAuthority(peers.trustedCaFile).authorities;
  const isShared = readTrustedAuthority(clients.trustedCaFile).authorities.some((ofClients) =>
    ofPeers.some((ca) => ca.publicKey.equals(ofClients.publicKey) || hasSigned(ca, ofClients)),
  );
  if (isShared)
    throw invalidArgument(
      `Cannot use ${peers.trustedCaFile} for peers and ${clients.trustedCaFile} for clients: the certificates of ` +
        'clients would be valid for the peer port too, so a client could act as a member. ' +
        "Set tls.allowedCommonNames to the names in the members' " +
        'certificates, or give the peers a CA of their own. See docs/operations/certificates.md.',
    );
}
