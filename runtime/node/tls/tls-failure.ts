/** Explains why a TLS handshake has failed. In the messages, "it" is the remote end. */

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { codeOf } from '../../base/value-kinds.ts';

export interface TlsFailure {
  /** Identifies the kind of failure, independently of addresses, so that reports can be deduplicated. */
  readonly cause: string;
  readonly reason: string;
  /** What the operator should do. */
  readonly next: string;
}

const RENEW = 'Renew it, or correct the clocks of both machines';
const SHARE_AUTHORITY = 'Give it a certificate from a CA that this server trusts';

const noCertificate = ['it sent no certificate', SHARE_AUTHORITY] as const;
const unknownAuthority = ['its certificate is signed by an unknown authority', SHARE_AUTHORITY] as const;

/** The reason and the fix for each Node error code. A null reason means that Node's message is better. */
const causes: Readonly<Record<string, readonly [reason: string | null, next: string]>> = {
  ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE: noCertificate,
  // Node's code for a missing certificate. OpenSSL's own, for a trusted CA that is no anchor, cannot occur.
  UNABLE_TO_GET_ISSUER_CERT: noCertificate,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownAuthority,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownAuthority,
  SELF_SIGNED_CERT_IN_CHAIN: unknownAuthority,
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownAuthority,
  CERT_SIGNATURE_FAILURE: unknownAuthority,
  CERT_HAS_EXPIRED: ['its certificate has expired', RENEW],
  CERT_NOT_YET_VALID: ['its certificate is not valid yet', RENEW],
  INVALID_PURPOSE: [
    'its certificate does not permit this key usage',
    'Issue one with extendedKeyUsage=serverAuth,clientAuth and keyUsage=digitalSignature, or without them',
  ],
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: [
    'it does not trust the CA of our certificate',
    'Give it the certificate of that CA',
  ],
  ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE: [
    'it does not accept our certificate',
    'Give it the certificate of the CA that issued ours',
  ],
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: ['it reports that our certificate has expired', RENEW],
  ERR_TLS_CERT_ALTNAME_INVALID: [null, 'Use a name in its certificate, or issue one for this name'],
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: ['it requires a certificate', 'Give this server one'],
  ERR_SSL_WRONG_VERSION_NUMBER: [
    'it does not use TLS, and this server does',
    'Use TLS on both sides, or on neither',
  ],
  ERR_SSL_UNSUPPORTED_PROTOCOL: ['it supports no TLS version that this server accepts', 'Update it'],
  ERR_SSL_NO_SHARED_CIPHER: ['it has no cipher that this server accepts', 'Update it'],
  ERR_SSL_NO_APPLICATION_PROTOCOL: [
    'it speaks neither HTTP/2 nor HTTP/1.1',
    'Check that it is meant to connect to this port',
  ],
};
/** Clients send these generic alerts for any problem with a certificate. */
const vagueAlerts: readonly string[] = [
  'ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE',
  'ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN',
];

/** True if an error of a connection comes from its TLS handshake. */
export function isTlsFailure(error: Error): boolean {
  const code = codeOf(error);
  return code in causes || /^ERR_(SSL|TLS)_/.test(code);
}

/**
 * @param error Null if the handshake completed but the remote certificate was rejected.
 * @param certificate Our own certificate in PEM, if this is the accepting side.
 */
export function explainTlsFailure(error: Error | null, socket?: TLSSocket, certificate?: string): TlsFailure {
  // Node's types declare `authorizationError` as an Error, but its value is the error code.
  const rejection = socket?.authorizationError as unknown;
  // OpenSSL 3.2 has renamed the alerts of SSLv3.
  const code = typeof rejection === 'string' ? rejection : codeOf(error).replace('SSL/TLS', 'SSLV3');
  if (certificate !== undefined && vagueAlerts.includes(code)) {
    const fault = diagnoseOwnCertificate(new X509Certificate(certificate), socket);
    if (fault !== null) return fault;
  }
  const other =
    typeof rejection === 'string' ? `its certificate was rejected (${rejection})` : error?.message;
  const [reason, next] = causes[code] ?? [null, 'Check the certificates and CAs of both sides'];
  return { cause: code, reason: reason ?? other ?? noCertificate[0], next };
}

/** Diagnoses our own certificate. Returns null if it is unexpired and matches the name that was dialled. */
function diagnoseOwnCertificate(
  certificate: X509Certificate,
  socket: TLSSocket | undefined,
): TlsFailure | null {
  const { validTo, subjectAltName } = certificate;
  if (Date.parse(validTo) < Date.now())
    return {
      cause: 'expired',
      reason: `our certificate expired on ${validTo}`,
      next: 'Renew it. This server reloads the file without a restart',
    };
  // Clients send host names in SNI, but not IP addresses.
  const dialledName =
    (socket as { servername?: string | false } | undefined)?.servername || socket?.localAddress;
  if (dialledName === undefined || isValidFor(certificate, dialledName)) return null;
  const names =
    subjectAltName?.replace(/DNS:|IP Address:/g, '') ?? 'no name, because it has no subjectAltName';
  return {
    cause: 'otherName',
    reason: `it connected to ${dialledName}, and our certificate is for ${names}`,
    next: 'Let it use a name in the certificate, or issue one for this name',
  };
}

/** `host` is a name or an IP address. */
export function isValidFor(certificate: X509Certificate, host: string): boolean {
  const found =
    isIP(host) === 0 ? certificate.checkHost(host, { subject: 'never' }) : certificate.checkIP(host);
  return found !== undefined;
}
