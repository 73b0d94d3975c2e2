/**
 * Finds the issuers of a remote certificate. Node does not reveal the chain that OpenSSL has verified: its
 * `issuerCertificate` follows names and no signatures, through whatever the remote end has sent.
 */

import { X509Certificate } from 'node:crypto';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { asPem } from './certificate.ts';

/** Each pair of certificates may cost the check of a signature, and a handshake has room for hundreds. */
const MAX_CERTIFICATES = 12;

/**
 * Returns the remote certificate, followed by every CA that has signed it or one of these CAs. That includes
 * the verified chain. Returns null if none of them is trusted, because a part of the chain is then unknown.
 */
export function signersOf(socket: TLSSocket, trusted: readonly X509Certificate[]): X509Certificate[] | null {
  const linked = linkedByName(socket);
  // OpenSSL takes the same issuers as Node, except that it passes over an expired one.
  const expiredAt = linked.findIndex((link) => !isCurrent(link));
  const chosen = expiredAt < 0 ? linked : linked.slice(0, expiredAt);
  // Only the second list is complete, whatever the order. But Node 20 and 24 leak the memory of its CAs.
  return signersAmong(chosen, trusted) ?? signersAmong(allSent(socket), trusted);
}

function signersAmong([remote, ...sent]: X509Certificate[], trusted: readonly X509Certificate[]) {
  // Down from the trusted CAs first. Anybody can make a certificate with a CA's name and key, or with a key
  // whose signatures take long to check.
  const proven = new Set(trusted.filter(isCurrent));
  const sentCas = sent.filter((one) => one.ca && isCurrent(one));
  for (const ca of proven)
    for (const one of sentCas) if (!proven.has(one) && hasSigned(ca, one)) proven.add(one);
  const found = new Set(remote && [remote]);
  for (const link of found) for (const ca of proven) if (!found.has(ca) && hasSigned(ca, link)) found.add(ca);
  const signers = [...found];
  return signers.some(({ raw }) => trusted.some((ca) => ca.raw.equals(raw))) ? signers : null;
}

/** The remote certificate, and what Node takes for its issuers. Out of order, some may be missing. */
export function linkedByName(socket: TLSSocket): X509Certificate[] {
  const links: X509Certificate[] = [];
  let link: Partial<DetailedPeerCertificate> | undefined = socket.getPeerCertificate(true);
  while (link?.raw !== undefined && links.length < MAX_CERTIFICATES) {
    links.push(fromDer(link.raw));
    link = link.issuerCertificate === link ? undefined : link.issuerCertificate;
  }
  return links;
}

function allSent(socket: TLSSocket): X509Certificate[] {
  const sent: X509Certificate[] = [];
  // Here `issuerCertificate` is the next certificate of the handshake.
  for (let next = socket.getPeerX509Certificate(); next !== undefined; next = next.issuerCertificate)
    sent.push(next);
  return sent.slice(0, MAX_CERTIFICATES);
}

/** Node looks for PEM first, and would find another certificate in an extension of this one. */
export const fromDer = (der: Buffer) => new X509Certificate(asPem('CERTIFICATE', der));

export const hasSigned = (ca: X509Certificate, link: X509Certificate) =>
  link.checkIssued(ca) && link.verify(ca.publicKey);

export const isCurrent = ({ validFrom, validTo }: X509Certificate) =>
  Date.parse(validFrom) <= Date.now() && Date.now() <= Date.parse(validTo);
