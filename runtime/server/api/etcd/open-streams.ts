/** Ends streams that may not continue: for lack of permissions, because of an alarm, or without a leader. */

import type { Recheck } from './auth/gate.ts';
import type { BackendClient, Call } from './backend-client.ts';
import { connectErrorOf, etcdError } from './etcd-errors.ts';

const DEFAULT_ELECTION_TIMEOUT_MS = 400;
/**
 * As in etcd, there is a check in each election timeout, and a stream ends when so many in succession found
 * no leader.
 */
const MOST_CHECKS_WITHOUT_LEADER = 3;
/** A server that has just started may wait longer: for the other servers, and for its first leader. */
const MOST_CHECKS_AT_START = 20;

interface OpenStream {
  /** Ends the stream, or a part of it, if the gate no longer admits it. */
  review(): void;
  fail(error: unknown): void;
}

/**
 * A stream reviews itself before each answer. The regular check here also ends those that are idle, or whose
 * clients do not read.
 */
export class OpenStreams {
  readonly #backend: BackendClient;
  readonly #electionTimeoutMs: number;
  readonly #streams = new Map<OpenStream, Call['client']>();
  /** For streams with Go's `clientv3.WithRequireLeader`: how many checks in succession found no leader. */
  readonly #checksWithoutLeader = new Map<OpenStream, number>();
  #basis: object | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(backend: BackendClient, electionTimeoutMs = DEFAULT_ELECTION_TIMEOUT_MS) {
    this.#backend = backend;
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  add(stream: OpenStream, { client, requiresLeader }: Call): void {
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
   * Passes the answers of a stream on until the call is cancelled, `recheck` returns an error, or a required
   * leader is missing for some time.
   */
  async *guard<Answer>(answers: AsyncIterable<Answer>, call: Call, recheck: Recheck): AsyncGenerator<Answer> {
    const { signal } = call;
    const stream = new GuardedStream(answers[Symbol.asyncIterator](), recheck);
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
   * Go's client gives up a watch after the error `no leader`. After `request timed out` it tries again, maybe
   * on another server. So a stream that never had a leader ends with the second one.
   */
  #checkLeader(): void {
    const { leaderId, hasRecovered } = this.#backend.status();
    const isStarting = hasRecovered === false;
    const most = isStarting ? MOST_CHECKS_AT_START : MOST_CHECKS_WITHOUT_LEADER;
    for (const [stream, checks] of this.#checksWithoutLeader) {
      this.#checksWithoutLeader.set(stream, leaderId === null ? checks + 1 : 0);
      if (leaderId === null && checks + 1 >= most)
        stream.fail(etcdError(isStarting ? 'timeout' : 'noLeader'));
    }
  }
}

class GuardedStream<Answer> implements OpenStream {
  readonly #answers: AsyncIterator<Answer>;
  readonly #recheck: Recheck;
  #reject = (_: unknown): void => undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(answers: AsyncIterator<Answer>, recheck: Recheck) {
    this.#answers = answers;
    this.#recheck = recheck;
  }

  async next(): Promise<IteratorResult<Answer>> {
    if (this.#failure !== undefined) throw this.#failure.error;
    const next = await new Promise<IteratorResult<Answer>>((resolve, reject) => {
      this.#reject = reject;
      this.#answers.next().then(resolve, reject);
    });
    const refusal = next.done === true ? undefined : this.#recheck();
    if (refusal !== undefined) throw refusal;
    return next;
  }

  review(): void {
    const refusal = this.#recheck();
    if (refusal !== undefined) this.fail(refusal);
  }

  /** Releases at once, because a client that does not read never asks for the error. */
  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#reject(error);
    this.release();
  }

  /** Frees what the method holds, such as a snapshot. */
  release(): void {
    // It settles when the client has ended the stream.
    this.#answers.return?.().catch(() => undefined);
  }
}
