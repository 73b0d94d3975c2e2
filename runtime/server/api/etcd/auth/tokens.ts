/**
 * Auth tokens. A token names its user and is signed with the cluster's key, so every server accepts it, even
 * after a restart, and authenticating writes nothing to the log.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Caller } from '../../../../store/auth/caller.ts';
import type { ByteString } from '../../../../store/byte-string.ts';
import type { EtcdBackend } from '../etcd-backend.ts';
import { TokenUses } from './token-uses.ts';

export interface TokenExpiry {
  readonly lifeMs: number;
  /** Whether each use on this server extends the lifetime. Otherwise it counts from the time of issue. */
  readonly isRenewedByUse: boolean;
}

/** As in etcd. */
export const DEFAULT_TOKEN_EXPIRY: TokenExpiry = { lifeMs: 300_000, isRenewedByUse: true };

/**
 * A token has four dot-separated fields: the user name, the auth revision at which the password was set
 * (never 0), the time of issue in milliseconds, and the signature.
 */
const TOKEN = /^(([\w-]*)\.([1-9]\d{0,15})\.(\d{1,16}))\.([\w-]{43})$/;
/** Expired tokens are evicted when the cache reaches this size, or twice its size after the last sweep. */
const FEW_TOKENS = 1000;
const NEW_KEY_MS = 60_000;

interface KnownToken {
  readonly caller: Caller;
  endMs: number;
  /** The last use that was persisted. */
  savedUseMs: number;
}

const byNode = new WeakMap<EtcdBackend, Tokens>();

/** All ports of a server share the tokens, so that a use at one port renews the token for the others. */
export function tokensOf(node: EtcdBackend, expiry: TokenExpiry): Tokens {
  const { dataDir } = node;
  if (dataDir === undefined || !expiry.isRenewedByUse) return new Tokens(expiry);
  const tokens = byNode.get(node) ?? new Tokens(expiry, Date.now, new TokenUses(dataDir, expiry.lifeMs));
  byNode.set(node, tokens);
  return tokens;
}

export class Tokens {
  readonly #expiry: TokenExpiry;
  readonly #nowMs: () => number;
  /** Cache of verified tokens. */
  readonly #known = new Map<string, KnownToken>();
  /** The key with which the cached tokens were verified. */
  #secret: Uint8Array = new Uint8Array(0);
  #replacedMs = Number.NEGATIVE_INFINITY;
  #maxKnown = FEW_TOKENS;
  readonly #uses: TokenUses | undefined;

  /** @param nowMs Wall-clock time, because a token's time of issue may come from another server. */
  constructor(expiry: TokenExpiry, nowMs: () => number = Date.now, uses?: TokenUses) {
    this.#expiry = expiry;
    this.#nowMs = nowMs;
    this.#uses = uses;
  }

  /** True for a minute after {@link callerOf} has noticed that the key was replaced. */
  get isKeyNew(): boolean {
    return this.#nowMs() - this.#replacedMs < NEW_KEY_MS;
  }

  issue({ name, since }: Caller, secret: Uint8Array): string {
    const content = `${Buffer.from(name, 'latin1').toString('base64url')}.${since}.${this.#nowMs()}`;
    return `${content}.${signature(content, secret).toString('base64url')}`;
  }

  /** Returns undefined if the token has expired or was not signed with `secret`. */
  callerOf(token: string, secret: Uint8Array): Caller | undefined {
    // A restored cluster has no key until the first login, and anyone could forge a token with an empty key.
    if (secret.length === 0) return undefined;
    const nowMs = this.#nowMs();
    if (secret !== this.#secret && Buffer.compare(secret, this.#secret) !== 0) {
      this.#known.clear();
      if (this.#secret.length > 0) this.#replacedMs = nowMs;
    }
    this.#secret = secret;
    const known = this.#known.get(token) ?? this.#read(token, secret);
    if (known === undefined || known.endMs <= nowMs) return undefined;
    if (this.#expiry.isRenewedByUse) known.endMs = nowMs + this.#expiry.lifeMs;
    this.#saveUse(token, known, nowMs);
    return known.caller;
  }

  /** Persists a use of an open stream's token, so that the client can reconnect with it after a restart. */
  keepForRestart(token: string): void {
    if (this.#uses === undefined) return;
    const known = this.#known.get(token) ?? this.#read(token, this.#secret);
    if (known !== undefined) this.#saveUse(token, known, this.#nowMs());
  }

  #saveUse(token: string, known: KnownToken, nowMs: number): void {
    if (this.#uses === undefined || nowMs - known.savedUseMs < this.#uses.intervalMs) return;
    known.savedUseMs = nowMs;
    void this.#uses.save(token, nowMs);
  }

  #read(token: string, secret: Uint8Array): KnownToken | undefined {
    const [, content = '', name = '', since, loginMs, signed = ''] = TOKEN.exec(token) ?? [];
    if (content === '' || !timingSafeEqual(signature(content, secret), Buffer.from(signed, 'base64url')))
      return undefined;
    const caller = {
      name: Buffer.from(name, 'base64url').toString('latin1') as ByteString,
      since: Number(since),
    };
    const savedUseMs = Math.max(Number(loginMs), this.#uses?.savedUseMs(token) ?? 0);
    const lastUseMs = this.#uses?.latestUseMs(savedUseMs) ?? savedUseMs;
    const known = { caller, endMs: lastUseMs + this.#expiry.lifeMs, savedUseMs };
    this.#remember(token, known);
    return known;
  }

  #remember(token: string, known: KnownToken): void {
    if (this.#known.size >= this.#maxKnown) {
      const nowMs = this.#nowMs();
      for (const [other, { endMs }] of this.#known) if (endMs <= nowMs) this.#known.delete(other);
      this.#maxKnown = Math.max(FEW_TOKENS, 2 * this.#known.size);
    }
    if (known.endMs > this.#nowMs()) this.#known.set(token, known);
  }
}

const signature = (content: string, secret: Uint8Array): Buffer =>
  createHmac('sha256', secret).update(content).digest();
