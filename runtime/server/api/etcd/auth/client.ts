/** Identifies the user behind a call, from its auth token or its client certificate. */
import type { IncomingHttpHeaders } from 'node:http';
import type { Duplex } from 'node:stream';
import { type PeerCertificate, TLSSocket } from 'node:tls';
import type { ReadableAuth } from '../../../../store/auth/auth-state.ts';
import { ANONYMOUS, type Caller } from '../../../../store/auth/caller.ts';
import { byteString } from '../../../../store/byte-string.ts';
import { etcdError } from '../etcd-errors.ts';
import type { Tokens } from './tokens.ts';

/** The credentials that came with a call. */
export interface Credentials {
  readonly headers: IncomingHttpHeaders;
  /** The connection, if its client certificate may be used for authentication. */
  readonly socket?: Duplex;
}

export interface Identities {
  /** The applied users and roles. */
  readonly auth: ReadableAuth;
  readonly tokens: Tokens;
  /** Whether a client without a token is identified by its certificate's common name. */
  readonly trustsCommonNames: boolean;
}

const BEARER = /^bearer +/i;

/** The identity under which requests are sent. */
export interface Identity {
  /** Undefined while authentication is disabled. */
  readonly caller: Caller | undefined;
  /** True if authenticating again is likely to help after the token was rejected. */
  readonly mayRenewToken?: boolean;
  /**
   * Persists a use of the auth token, so that the token is still valid after this server restarts. Called
   * regularly while the client has an open stream.
   */
  keepTokenForRestart?(): void;
}

export class Client implements Identity {
  readonly #identities: Identities;
  readonly #credentials: Credentials;
  #caller: Caller | undefined;

  constructor(identities: Identities, credentials: Credentials) {
    this.#identities = identities;
    this.#credentials = credentials;
  }

  /**
   * The user of this call, or undefined while authentication is disabled. It is cached for the whole call, so
   * a stream outlives its token. Throws a ConnectError if the token is invalid.
   */
  get caller(): Caller | undefined {
    const { auth } = this.#identities;
    if (!auth.isEnabled) return undefined;
    this.#caller ??= this.#identify(auth);
    return this.#caller;
  }

  /**
   * True if the caller's user still exists. If the token could not be verified, the user is unknown;
   * authenticating again then helps if the signing key was just rotated, because the token may carry the old
   * key's signature.
   */
  get mayRenewToken(): boolean {
    const { auth, tokens } = this.#identities;
    return this.#caller === undefined ? tokens.isKeyNew : auth.users.has(this.#caller.name);
  }

  keepTokenForRestart(): void {
    const token = this.#caller && tokenIn(this.#credentials.headers);
    if (token !== undefined) this.#identities.tokens.keepForRestart(token);
  }

  #identify({ secret }: ReadableAuth): Caller {
    const { headers, socket } = this.#credentials;
    const token = tokenIn(headers);
    if (token !== undefined) {
      const caller = this.#identities.tokens.callerOf(token, secret);
      if (caller === undefined) throw etcdError('invalidToken');
      return caller;
    }
    const isNamed = this.#identities.trustsCommonNames && socket instanceof TLSSocket;
    return isNamed ? certifiedCaller(socket) : ANONYMOUS;
  }
}

/**
 * As in etcd, gRPC clients send the auth token as `token` metadata, and gateway clients may send it in the
 * `authorization` header.
 */
function tokenIn({ token, authorization }: IncomingHttpHeaders): string | undefined {
  return typeof token === 'string' ? token : authorization?.replace(BEARER, '');
}

const certifiedCallers = new WeakMap<TLSSocket, Caller>();

/** Cached per socket, because parsing a certificate costs more than a fast-path call. */
function certifiedCaller(socket: TLSSocket): Caller {
  const known = certifiedCallers.get(socket);
  if (known !== undefined) return known;
  // Without a certificate there is no subject.
  const { subject } = socket.getPeerCertificate() as Partial<PeerCertificate>;
  const name = byteString(Buffer.from([subject?.CN ?? ''].flat().at(-1) ?? ''));
  const caller = { name, since: 0 };
  certifiedCallers.set(socket, caller);
  return caller;
}
