/**
 * Verifies certificates if several trusted CAs have one name, as during a rotation. Without key identifiers,
 * OpenSSL tries only one of them and reports a bad signature. Go tries them all.
 */

import { createHook } from 'node:async_hooks';
import { X509Certificate } from 'node:crypto';
import {
  type ConnectionOptions,
  checkServerIdentity,
  connect,
  createSecureContext,
  type DetailedPeerCertificate,
  type TLSSocket,
} from 'node:tls';
import type { Certificates } from './certificate-files.ts';
import { serialNumberOf } from './remote-certificate.ts';
import { extensionsIn, isRevoked } from './revocation-list.ts';

const PURPOSES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' };
type Role = keyof typeof PURPOSES;

const BASIC_CONSTRAINTS = '551d13';
const NAME_CONSTRAINTS = '551d1e';
/** The key usage, the alternative names and the extended key usage. */
const KNOWN_EXTENSIONS = ['551d0f', '551d11', '551d25'];

/** Like `tls.connect`. With an untrusted server, the socket is destroyed before it sends any data. */
export function connectTrusting(trusted: Certificates, options: ConnectionOptions): TLSSocket {
  if (trusted.sameNameCas === undefined || options.rejectUnauthorized === false) return connect(options);
  const { host = '', checkServerIdentity: checkIdentity = checkServerIdentity } = options;
  const socket = connect({ ...options, rejectUnauthorized: false }, () => {
    const code = socket.authorizationError;
    const rejection = Object.assign(new Error(`its certificate was rejected (${code})`), { code });
    const error =
      checkIdentity(host, socket.getPeerCertificate(true)) ??
      (isTrusted(socket, trusted, 'server') ? undefined : rejection);
    if (error !== undefined) socket.destroy(error);
  });
  return socket;
}

/**
 * On a server, the bad signature stays in OpenSSL's error queue. If the rest of the handshake arrives in a
 * later read, Node takes it for a failure. Ignoring it is safe: OpenSSL never continues after a real one.
 */
export function ignoringStaleErrors(beginHandshake: () => void): void {
  // A server reveals its socket only after the handshake, so only a hook can reach the handle in time.
  const handles: { onerror?: (error: Error) => void; getPeerFinished?: () => unknown }[] = [];
  const hook = createHook({ init: (_, type, __, handle) => type === 'TLSWRAP' && handles.push(handle) });
  hook.enable();
  beginHandshake();
  hook.disable();
  for (const handle of handles) {
    const { onerror } = handle;
    handle.onerror = (error) => {
      const isStale = handle.getPeerFinished?.() === undefined && !error.message.includes('SSL routines');
      if (!isStale) onerror?.call(handle, error);
    };
  }
}

/** Whether the remote end, which has `role`, has a certificate from a trusted CA. */
export function isTrusted(socket: TLSSocket, trusted: Certificates, role: Role): boolean {
  if (String(socket.authorizationError) !== 'CERT_SIGNATURE_FAILURE') return socket.authorized;
  try {
    const chain = signedChain(socket.getPeerCertificate(true), trusted.sameNameCas ?? []);
    // This throws if OpenSSL considers a key or a digest too weak.
    createSecureContext({ cert: chain.join('') });
    return chain.every((link, depth) => isUsable(link, depth, role) && !isListed(link, trusted));
  } catch {
    // A chain that is too weak, or cannot be parsed or verified, is not trusted.
    return false;
  }
}

/** Returns the certificate and its issuers, up to one of `authorities`. Throws if there is no such chain. */
function signedChain(
  sent: DetailedPeerCertificate,
  authorities: readonly X509Certificate[],
): X509Certificate[] {
  const link = new X509Certificate(sent.raw);
  const isIssuer = (ca: X509Certificate) => ca.ca && link.checkIssued(ca) && link.verify(ca.publicKey);
  const anchor = authorities.filter(isCurrent).find(isIssuer);
  if (anchor !== undefined) return [link, anchor];
  const next = sent.issuerCertificate ?? sent;
  if (next === sent || !isIssuer(new X509Certificate(next.raw))) throw new Error('No trusted CA signed it.');
  return [link, ...signedChain(next, authorities)];
}

/**
 * Node reports only OpenSSL's last error, so the bad signature may hide any other (RFC 5280 §6.1). A
 * restriction that is not implemented here, such as a name constraint, makes the certificate unusable.
 */
function isUsable(link: X509Certificate, depth: number, role: Role): boolean {
  if (!isCurrent(link) || link.keyUsage?.includes(PURPOSES[role]) === false) return false;
  return extensionsIn(link.raw).every(({ id, isCritical, value }) => {
    // The limit on the CAs below this one, if any, follows the flag `cA`.
    if (id === BASIC_CONSTRAINTS) return depth - 1 <= (value[7] ?? depth);
    return id !== NAME_CONSTRAINTS && (!isCritical || KNOWN_EXTENSIONS.includes(id));
  });
}

const isCurrent = ({ validFrom, validTo }: X509Certificate) =>
  Date.parse(validFrom) <= Date.now() && Date.now() <= Date.parse(validTo);

/** The usual check for revocation follows Node's chain, which ends with the wrong CA. */
const isListed = (link: X509Certificate, { revoked = [] }: Certificates) =>
  link.issuer !== link.subject && isRevoked(revoked, serialNumberOf(link), link.raw);
