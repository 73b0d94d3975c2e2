/** The TLS options, for both client and peer connections. */

import type { TypesOf } from '../../raft/option-checks.ts';

export type TlsOptions = TlsFiles | SelfSignedTls;

/** Paths of PEM files. The files are reloaded when they change. */
export interface TlsFiles {
  /** The certificate of this server, followed by any intermediate CA certificates. */
  readonly certFile: string;
  /** The private key of the certificate. */
  readonly keyFile: string;
  /**
   * The trusted CA certificates. Setting this enables mutual TLS: the remote end must present a certificate
   * from one of these CAs. Default: incoming connections need no client certificate, and outgoing connections
   * require a server certificate from a public CA.
   */
  readonly trustedCaFile?: string | undefined;
}

/**
 * The server generates a self-signed certificate on each start. Connections are encrypted, but neither side
 * is authenticated.
 */
export interface SelfSignedTls {
  readonly selfSigned: true;
}

export const tlsOptions: TypesOf<TlsFiles & SelfSignedTls> = {
  certFile: 'text',
  keyFile: 'text',
  trustedCaFile: 'text',
  selfSigned: 'flag',
};

export const isSelfSigned = (options: TlsOptions): options is SelfSignedTls =>
  'selfSigned' in options && options.selfSigned === true;
