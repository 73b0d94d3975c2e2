/** Mutual TLS without certificates: TLS 1.3 with a pre-shared key and (EC)DHE (RFC 8446 §2.2). */

import { scryptSync } from 'node:crypto';
import {
  type ConnectionOptions,
  connect,
  createSecureContext,
  type TlsOptions as ServerOptions,
  type TLSSocket,
} from 'node:tls';
import { defined } from '../../base/assert.ts';
import { invalidArgument } from '../../base/option-checks.ts';
import { codeOf } from '../../base/value-kinds.ts';
import { isTlsFailure, type TlsFailure } from './tls-failure.ts';
import type { SecretTls } from './tls-options.ts';

export const MIN_TLS_SECRET_LENGTH = 16;

/**
 * Node binds a pre-shared key to SHA-256, so a suite with another hash cannot use it. Some builds prefer a
 * curve that makes a handshake five times slower, and each query has a handshake of its own.
 */
const PROTOCOL = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256', ecdhCurve: 'X25519' } as const;

/** All releases must derive the same key. A recorded handshake lets others test guesses, so each is slow. */
const SALT = 'raftchart tls secret';
const SCRYPT_COST = { N: 16_384, r: 8, p: 1 };
const KEY_BYTES = 32;
const IDENTITY_BYTES = 8;

/** Ends the identity if the dialler has another key left. A rejection is then no problem to report. */
const NOT_LAST = '+';

export const NO_TLS = 'it does not use TLS';
export const SECRET_REQUIRED = 'it requires TLS with one of its secrets';
export const SHORT_SECRET = `The secret has fewer than ${MIN_TLS_SECRET_LENGTH} characters, too few for TLS.`;

export const WRONG_SECRET: TlsFailure = {
  cause: 'wrongSecret',
  reason: 'it does not have the same TLS secret',
  next: 'Give both sides the same secret',
};

interface PresharedKey {
  readonly psk: Buffer;
  /** Names the key in the handshake, in the clear. */
  readonly identity: string;
}

/** A dialler makes one attempt for each secret in turn, and then one without TLS if that is allowed. */
export class SharedSecrets {
  /** Whether an end without TLS is accepted and dialled too, while a cluster moves to a secret. */
  readonly allowsPlaintext: boolean;
  readonly #keys: readonly PresharedKey[];
  /** It trusts no CA. Otherwise a server could ignore the key, and present a certificate of a public CA. */
  readonly #dialContext = createSecureContext({ ...PROTOCOL, ca: [] });
  readonly #dialledAgain = new WeakSet<TLSSocket>();

  /** Throws InvalidOptionsError. */
  constructor(options: SecretTls, allowsPlaintext: boolean) {
    this.#keys = secretsIn(options).map(keyOf);
    this.allowsPlaintext = allowsPlaintext;
  }

  /** The server has no certificate, so only a client with one of the keys completes the handshake. */
  get serverOptions(): ServerOptions {
    const pskCallback = (socket: TLSSocket, offered: string) => {
      if (offered.endsWith(NOT_LAST)) this.#dialledAgain.add(socket);
      return this.#keys.find(({ identity }) => offered.startsWith(identity))?.psk ?? null;
    };
    return { ...PROTOCOL, pskCallback };
  }

  /** For a failed handshake of an accepted connection: whether the dialler tries another key. */
  dialsAgain(socket: TLSSocket): boolean {
    return this.#dialledAgain.has(socket);
  }

  /** Attempts count from 0. */
  usesTls(attempt: number): boolean {
    return attempt < this.#keys.length;
  }

  /** Whether another attempt follows one that has ended with this error before it was connected. */
  mayRetry(attempt: number, error: Error): boolean {
    const hasNext = this.usesTls(this.allowsPlaintext ? attempt : attempt + 1);
    // A port without TLS may just close the connection.
    return hasNext && (isTlsFailure(error) || codeOf(error) === 'ECONNRESET');
  }

  /** Whether the error shows that the remote end uses TLS, and has refused the last of the keys. */
  isLastKeyRefused(attempt: number, error: Error): boolean {
    return !this.usesTls(attempt + 1) && isAlert(error);
  }

  connect(target: ConnectionOptions, attempt: number): TLSSocket {
    const { psk, identity } = defined(this.#keys[attempt]);
    const socket: TLSSocket = connect({
      ...target,
      secureContext: this.#dialContext,
      pskCallback: () => ({ psk, identity: this.usesTls(attempt + 1) ? identity + NOT_LAST : identity }),
      rejectUnauthorized: true,
      // A handshake with a key counts as a resumed session. This check is for runtimes that ignore `ca: []`.
      checkServerIdentity: () =>
        socket.isSessionReused() ? undefined : new Error('it has a certificate instead of the TLS secret'),
    });
    return socket;
  }
}

const isAlert = (error: Error) => codeOf(error).includes('ALERT');

/** Explains a TLS failure of a connection that was dialled with a secret. */
export function explainSecretFailure(error: Error): TlsFailure {
  if (isAlert(error)) return WRONG_SECRET;
  const reason = codeOf(error).startsWith('ERR_SSL_') ? NO_TLS : 'it has a certificate, and no TLS secret';
  return { ...WRONG_SECRET, reason };
}

/**
 * The secrets without surrounding whitespace, such as the line end of a file. Throws InvalidOptionsError,
 * which never quotes a secret.
 */
export function secretsIn({ secret, ...others }: SecretTls): readonly string[] {
  const secrets: readonly unknown[] = Array.isArray(secret) ? secret : [secret];
  if (secrets.length === 0 || !secrets.every(isTlsSecret))
    throw invalidArgument(
      `Cannot use tls.secret: it must be a string of at least ${MIN_TLS_SECRET_LENGTH} characters, or a list of ` +
        'such strings. If it comes from an environment variable, check that the variable is set. ' +
        '`openssl rand -hex 16` makes a secret.',
    );
  const [other] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (other === undefined) return secrets.map((each) => each.trim());
  throw invalidArgument(
    `Cannot use tls.secret with tls.${other}: a secret replaces certificates, and always uses TLS 1.3. Remove one.`,
  );
}

export const isTlsSecret = (secret: unknown): secret is string =>
  typeof secret === 'string' && secret.trim().length >= MIN_TLS_SECRET_LENGTH;

function keyOf(secret: string): PresharedKey {
  const bytes = scryptSync(secret, SALT, KEY_BYTES + IDENTITY_BYTES, SCRYPT_COST);
  return { psk: bytes.subarray(0, KEY_BYTES), identity: bytes.toString('hex', KEY_BYTES) };
}
