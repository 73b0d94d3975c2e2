/**
 * Verifies certificates if several trusted CAs have one name, as during a rotation. Without key identifiers,
 * OpenSSL tries only one of them and reports a bad signature. Go tries them all. This check must admit
 * nothing that OpenSSL would refuse with the right CA, so it refuses what it does not implement.
 */

import { createHook } from 'node:async_hooks';
import type { X509Certificate } from 'node:crypto';
import {
  type ConnectionOptions,
  checkServerIdentity,
  connect,
  createSecureContext,
  type TLSSocket,
} from 'node:tls';
import { hasSigned, isCurrent, linkedByName } from './certificate-chain.ts';
import type { Certificates } from './certificate-files.ts';
import { extensionsIn, signatureAlgorithmOf } from './revocation-list.ts';

/** For each role, its extended key usage, and the bits of the key usage of which it needs one. */
const ROLES = {
  server: { purpose: '1.3.6.1.5.5.7.3.1', usageBits: 0xa8 },
  client: { purpose: '1.3.6.1.5.5.7.3.2', usageBits: 0x88 },
};
type Role = keyof typeof ROLES;

const BASIC_CONSTRAINTS = '551d13';
const KEY_USAGE = '551d0f';
/** The alternative names and the extended key usage. */
const KNOWN_EXTENSIONS = ['551d11', '551d25'];
/**
 * What OpenSSL enforces even if it is not critical: name constraints, Netscape's certificate type, proxy
 * certificates, and the two extensions of RFC 3779.
 */
const ENFORCED_EXTENSIONS = /^(551d1e|6086480186f8420101|2b060105050701(0e|07|08))$/;
/** RSA, RSA-PSS and ECDSA with SHA-256, SHA-384 or SHA-512; Ed25519 and Ed448. */
const STRONG_SIGNATURES = [
  /^06092a864886f70d01010[b-d]/,
  /^06092a864886f70d01010a30..a0..30..060960864801650304020[1-3]/,
  /^06082a8648ce3d04030[2-4]/,
  /^06032b657[01]/,
];
/** The key type EC, followed by the parameters of a curve instead of its name. */
const EXPLICIT_CURVE = Buffer.from('06072a8648ce3d020130', 'hex');

/** Like `tls.connect`. With an untrusted server, the socket is destroyed before it sends any data. */
export function connectTrusting(trusted: Certificates, options: ConnectionOptions): TLSSocket {
  if (trusted.sameNameCas === undefined || options.rejectUnauthorized === false) return connect(options);
  const { host = '', checkServerIdentity: checkIdentity = checkServerIdentity } = options;
  const socket = connect({ ...options, rejectUnauthorized: false }, () => {
    const code = socket.authorizationError;
    const rejection = Object.assign(new Error(`its certificate was rejected (${code})`), { code });
    const isAccepted = isTrusted(socket, trusted, 'server', options.ciphers);
    const error = isAccepted ? checkIdentity(host, socket.getPeerCertificate()) : rejection;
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
export function isTrusted(socket: TLSSocket, trusted: Certificates, role: Role, ciphers?: string): boolean {
  if (String(socket.authorizationError) !== 'CERT_SIGNATURE_FAILURE') return socket.authorized;
  try {
    const chain = signedChain(linkedByName(socket), trusted.sameNameCas ?? []);
    // This throws if a key is too short for OpenSSL's security level, which `ciphers` can raise.
    createSecureContext({ cert: chain.join(''), ciphers });
    // The signature of the trusted CA's own certificate does not count.
    return (
      chain.slice(0, -1).every(hasStrongSignature) && chain.every((link, at) => isUsable(link, at, role))
    );
  } catch {
    // A chain that is too weak, or cannot be parsed or verified, is not trusted.
    return false;
  }
}

/** Returns the certificate and its issuers, up to one of `authorities`. Throws if there is no such chain. */
function signedChain(sent: X509Certificate[], authorities: readonly X509Certificate[]): X509Certificate[] {
  for (const [at, link] of sent.entries()) {
    const isIssuer = (ca?: X509Certificate) => ca?.ca === true && isCurrent(ca) && hasSigned(ca, link);
    const anchor = authorities.find(isIssuer);
    if (anchor !== undefined) return [...sent.slice(0, at + 1), anchor];
    if (!isIssuer(sent[at + 1])) break;
  }
  throw new Error('No trusted CA signed it.');
}

const hasStrongSignature = ({ raw }: X509Certificate) =>
  STRONG_SIGNATURES.some((algorithm) => algorithm.test(signatureAlgorithmOf(raw)));

/** Node reports only OpenSSL's last error, so the bad signature may hide any other (RFC 5280 §6.1). */
function isUsable(link: X509Certificate, depth: number, role: Role): boolean {
  const { purpose, usageBits } = ROLES[role];
  if (!isCurrent(link) || link.raw.includes(EXPLICIT_CURVE)) return false;
  if (link.keyUsage?.includes(purpose) === false) return false;
  return extensionsIn(link.raw).every(({ id, isCritical, value }) => {
    // The limit on the CAs below this one, if any, follows the flag `cA`.
    if (id === BASIC_CONSTRAINTS) return depth - 1 <= (value[7] ?? depth);
    // The bits follow the tag, the length and the number of unused bits. `ca` has checked those of an issuer.
    if (id === KEY_USAGE) return depth > 0 || ((value[3] ?? 0) & usageBits) !== 0;
    return !ENFORCED_EXTENSIONS.test(id) && (!isCritical || KNOWN_EXTENSIONS.includes(id));
  });
}
