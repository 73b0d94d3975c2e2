/**
 * Resolves host names. getaddrinfo can take many seconds, cannot be cancelled, and occupies a thread of the
 * pool that also does file I/O, so concurrent lookups of a name are coalesced. A result is cached for as long
 * as its lookup took. If a new lookup times out or fails, the previous result is used.
 */

import dns, { type LookupAddress } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { promisify } from 'node:util';
import { codeOf, messageOf } from '../../base/value-kinds.ts';

type Addresses = readonly LookupAddress[];

/** A lookup that has been running for this long may never finish, so another one is started. */
const LOST_MS = 15_000;

export interface LookupAttempt {
  /** How long a connection waits for a lookup. The lookup continues after that. */
  readonly timeoutMs: number;
  /**
   * The number of failed connection attempts so far. If a host has several addresses, each attempt starts
   * with a different one.
   */
  readonly failures: number;
}

interface Result {
  readonly found: Addresses;
  readonly freshUntilMs: number;
}

interface Running {
  readonly result: Promise<Addresses>;
  readonly beganMs: number;
}

/** The message contains the host, the elapsed time and the reason. */
export class LookupFailedError extends Error {
  override readonly name = 'LookupFailedError';
  readonly host: string;
  readonly code: string;

  constructor(host: string, reason: { readonly message: string; readonly code: string }, cause?: unknown) {
    super(reason.message, { cause });
    this.host = host;
    this.code = reason.code;
  }
}

export class HostLookup {
  readonly #resolveHost: (host: string) => Promise<Addresses>;
  readonly #running = new Map<string, Running>();
  readonly #latest = new Map<string, Result>();
  readonly #failures = new Map<string, string>();

  /** `resolveHost` returns all addresses of a host, in the order in which they should be tried. */
  constructor(resolveHost: (host: string) => Promise<Addresses> = resolveWithSystem) {
    this.#resolveHost = resolveHost;
  }

  /** Why the last lookup of the host failed or timed out; null if it succeeded. */
  failureOf(host: string): string | null {
    return this.#failures.get(host) ?? null;
  }

  /** Returns a function for the option `lookup` of `net.connect`. */
  forConnection({ timeoutMs, failures }: LookupAttempt): LookupFunction {
    return (host, { all }, callback) => {
      const response = (found: Addresses) => {
        const first = failures % found.length;
        const rotated = [...found.slice(first), ...found.slice(0, first)];
        if (all === true) callback(null, rotated);
        else callback(null, rotated[0]?.address ?? '', rotated[0]?.family);
      };
      this.#find(host, timeoutMs).then(response, (error: LookupFailedError) => callback(error, ''));
    };
  }

  /** Rejects with LookupFailedError if there is no result in time and no previous one. */
  async #find(host: string, timeoutMs: number): Promise<Addresses> {
    const latest = this.#latest.get(host);
    if (latest !== undefined && performance.now() < latest.freshUntilMs) return latest.found;
    const running = this.#running.get(host);
    const isLost = running !== undefined && performance.now() - running.beganMs > LOST_MS;
    const { result, beganMs } = running === undefined || isLost ? this.#begin(host) : running;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        const message = `the lookup of ${host} has not finished after ${elapsedMs(beganMs)} ms`;
        this.#failures.set(host, message);
        reject(new LookupFailedError(host, { message, code: 'ETIMEDOUT' }));
      }, timeoutMs);
    });
    try {
      return await Promise.race([result, late]);
    } catch (error) {
      if (latest === undefined) throw error;
      return latest.found;
    } finally {
      clearTimeout(timer);
    }
  }

  #begin(host: string): Running {
    const beganMs = performance.now();
    const running = { result: this.#resolve(host, beganMs), beganMs };
    this.#running.set(host, running);
    const end = () => {
      if (this.#running.get(host) === running) this.#running.delete(host);
    };
    // Also prevents an unhandled rejection if the lookup fails after all connections have given up.
    running.result.then(end, end);
    return running;
  }

  async #resolve(host: string, beganMs: number): Promise<Addresses> {
    try {
      const found = await this.#resolveHost(host);
      if (found.length === 0) throw new Error('it has no address');
      const nowMs = performance.now();
      this.#latest.set(host, { found, freshUntilMs: 2 * nowMs - beganMs });
      this.#failures.delete(host);
      return found;
    } catch (cause) {
      const reason = messageOf(cause);
      const code = codeOf(cause) || 'ENOTFOUND';
      const message = `the lookup of ${host} failed after ${elapsedMs(beganMs)} ms: ${reason}`;
      this.#failures.set(host, message);
      throw new LookupFailedError(host, { message, code }, cause);
    }
  }
}

/** Returns all addresses, in the system's order of preference. */
function resolveWithSystem(host: string): Promise<Addresses> {
  return promisify(dns.lookup)(host, { all: true });
}

/** Shared by the whole process, because the process has one thread pool. */
export const hostLookup = new HostLookup();

const elapsedMs = (beganMs: number) => Math.round(performance.now() - beganMs);
