/** Closes open streams when permissions are revoked, an alarm is raised, or a required leader is lost. */

import type { Recheck } from './auth/gate.ts';
import type { BackendClient, Call } from './backend-client.ts';
import { connectErrorOf, etcdError } from './etcd-errors.ts';

const DEFAULT_ELECTION_TIMEOUT_MS = 400;
/**
 * As in etcd, streams are checked once per election timeout, and closed after this many consecutive checks
 * without a leader.
 */
const MAX_CHECKS_WITHOUT_LEADER = 3;
/** A server that has just started waits longer, for its peers and the first election. */
const MAX_CHECKS_AT_START = 20;

interface OpenStream {
  /** Closes the stream, or some of its watches, if the gate no longer admits them. */
  review(): void;
  fail(error: unknown): void;
}

/**
 * Each stream rechecks its permissions before every response. This class adds a periodic check, which covers
 * idle streams and clients that do not read.
 */
export class OpenStreams {
  readonly #backend: BackendClient;
  readonly #electionTimeoutMs: number;
  readonly #streams = new Map<OpenStream, Call['client']>();
  /** Consecutive checks without a leader, for each stream with `clientv3.WithRequireLeader`. */
  readonly #checksWithoutLeader = new Map<OpenStream, number>();
  #basis: object | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(backend: BackendClient, electionTimeoutMs = DEFAULT_ELECTION_TIMEOUT_MS) {
    this.#backend = backend;
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  add(stream: OpenStream, { client, requiresLeader }: Omit<Call, 'signal'>): void {
    this.#streams.set(stream, client);
    if (requiresLeader === true) this.#checksWithoutLeader.set(stream, 0);
    this.#timer ??= setInterval(() => this.#check(), this.#electionTimeoutMs).unref();
  }

  delete(stream: OpenStream): void {
    this.#streams.delete(stream);
    this.#checksWithoutLeader.delete(stream);
    if (this.#streams.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /**
   * Forwards a stream's responses until the call is cancelled, `recheck` returns an error, or a required
   * leader has been missing for too long.
   */
  async *guard<Response>(
    responses: AsyncIterable<Response>,
    call: Call,
    recheck: Recheck,
  ): AsyncGenerator<Response> {
    const { signal } = call;
    const stream = new GuardedStream(responses[Symbol.asyncIterator](), recheck);
    const cancel = () => stream.fail(connectErrorOf(signal.reason));
    signal.addEventListener('abort', cancel, { once: true });
    this.add(stream, call);
    try {
      if (signal.aborted) cancel();
      for (let next = await stream.next(); next.done !== true; next = await stream.next()) yield next.value;
    } finally {
      signal.removeEventListener('abort', cancel);
      this.delete(stream);
      stream.release();
    }
  }

  #check(): void {
    const { basis } = this.#backend.gate;
    if (basis !== this.#basis) for (const stream of this.#streams.keys()) stream.review();
    this.#basis = basis;
    for (const client of this.#streams.values()) client.keepTokenForRestart?.();
    try {
      if (this.#checksWithoutLeader.size > 0) this.#checkLeader();
    } catch (thrown) {
      // The node has stopped.
      for (const stream of this.#streams.keys()) stream.fail(connectErrorOf(thrown));
    }
  }

  /**
   * The Go client abandons a watch on `no leader`, but retries on `request timed out`, possibly on another
   * server. So a server that is still starting returns the latter.
   */
  #checkLeader(): void {
    const { leaderId, hasRecovered } = this.#backend.status();
    const isStarting = !hasRecovered;
    const maxChecks = isStarting ? MAX_CHECKS_AT_START : MAX_CHECKS_WITHOUT_LEADER;
    for (const [stream, checks] of this.#checksWithoutLeader) {
      this.#checksWithoutLeader.set(stream, leaderId === null ? checks + 1 : 0);
      if (leaderId === null && checks + 1 >= maxChecks)
        stream.fail(etcdError(isStarting ? 'timeout' : 'noLeader'));
    }
  }
}

class GuardedStream<Response> implements OpenStream {
  readonly #responses: AsyncIterator<Response>;
  readonly #recheck: Recheck;
  #reject = (_: unknown): void => undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(responses: AsyncIterator<Response>, recheck: Recheck) {
    this.#responses = responses;
    this.#recheck = recheck;
  }

  async next(): Promise<IteratorResult<Response>> {
    if (this.#failure !== undefined) throw this.#failure.error;
    const next = await new Promise<IteratorResult<Response>>((resolve, reject) => {
      this.#reject = reject;
      this.#responses.next().then(resolve, reject);
    });
    const rejection = next.done === true ? undefined : this.#recheck();
    if (rejection !== undefined) throw rejection;
    return next;
  }

  review(): void {
    const rejection = this.#recheck();
    if (rejection !== undefined) this.fail(rejection);
  }

  /**
   * Fails the stream and releases its resources at once. Waiting for the next read would leak them if the
   * client has stopped reading.
   */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#reject(error);
    this.release();
  }

  /** Ends the service method's generator, which frees its resources, such as a snapshot. */
  release(): void {
    // Do not await this: it may settle only when the client ends the stream.
    this.#responses.return?.().catch(() => undefined);
  }
}
