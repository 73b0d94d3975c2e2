/** Finds out in whose name a client calls: by its token, or by the name in its certificate. */
import type { IncomingHttpHeaders } from 'node:http';
import type { Duplex } from 'node:stream';
import { type PeerCertificate, TLSSocket } from 'node:tls';
import type { ReadableAuth } from '../../../../store/auth/auth-state.ts';
import { ANONYMOUS, type Caller } from '../../../../store/auth/caller.ts';
import { byteString } from '../../../../store/byte-string.ts';
import { etcdError } from '../etcd-errors.ts';
import type { Tokens } from './tokens.ts';

/** What a call says about its client. */
export interface Credentials {
  readonly headers: IncomingHttpHeaders;
  /** The connection, if the name in the certificate of the client counts. */
  readonly socket?: Duplex;
}

export interface Identities {
  /** The users that this server has applied. */
  readonly auth: ReadableAuth;
  readonly tokens: Tokens;
  /** Whether a client without a token has the common name in its certificate as its user. */
  readonly trustsCommonNames: boolean;
}

const BEARER = /^bearer +/i;

/** In whose name requests are sent. */
export interface Identity {
  /** Undefined while authentication is disabled. */
  readonly caller: Caller | undefined;
  /** True if a new login is likely to help after the token was refused. */
  readonly mayRenewToken?: boolean;
  /** Called regularly while the client has an open stream. */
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
   * The caller for the requests of this call; undefined while authentication is disabled. It stays the same
   * until the call ends, so that a stream outlives its token. Throws a ConnectError if the token is invalid.
   */
  get caller(): Caller | undefined {
    const { auth } = this.#identities;
    if (!auth.isEnabled) return undefined;
    this.#caller ??= this.#identify(auth);
    return this.#caller;
  }

  /** A token that could not be verified names no user, but may have been signed with the previous key. */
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

/** As in etcd, `token` is metadata of gRPC, and `authorization` also a header of the gateway. */
function tokenIn({ token, authorization }: IncomingHttpHeaders): string | undefined {
  return typeof token === 'string' ? token : authorization?.replace(BEARER, '');
}

const certifiedCallers = new WeakMap<TLSSocket, Caller>();

/** Reading a certificate takes longer than a short call. */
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
