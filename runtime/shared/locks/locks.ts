/** Distributed locks with an interface like the Web Locks API, for members and for clients. */

import { InvalidOptionsError, type NodeStoppedError, QueueFullError } from '../../raft/errors.ts';
import { formatValue } from '../../raft/format-value.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../raft/option-checks.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { abortable, type CallOptions } from '../abort.ts';
import type { SharedStore } from '../shared-store.ts';
import { isName, keysWith, MAX_NAME_BYTES } from '../store-keys.ts';
import type { Lock, LockMode } from './lock.ts';
import { allLocks, lockPrefix, MAX_TTL_MS } from './lock-commands.ts';
import { type LockSnapshot, queryLocks } from './lock-query.ts';
import { LockRequest, type LockRequestDependencies } from './lock-request.ts';

const DEFAULT_TTL_MS = 10_000;
/** A lock must outlive an election, during which it cannot be renewed. */
const MIN_TTL_ELECTION_TIMEOUTS = 3;
/**
 * The maximum number of lock requests per process. A name has at most 1 KiB, so this also bounds the memory
 * on the servers.
 */
const MAX_REQUESTS = 32_768;
/** The renewals of more requests than this would keep the disks of the servers busy with small batches. */
const MAX_UNALIGNED_REQUESTS = 100;

export interface LockOptions {
  /**
   * Any number of 'shared' requests can hold the lock together, but none together with an 'exclusive' one.
   * Default: 'exclusive'.
   */
  readonly mode?: LockMode;
  /**
   * The time to live in milliseconds: how long after this process fails another one can get the lock. The
   * lock is renewed automatically while the job runs. From three election timeouts to 24 hours. Default:
   * 10,000, or three election timeouts if that is longer.
   */
  readonly ttlMs?: number;
  /** Cancels the request unless its job has started. The call then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * If true, the request does not wait: the job is called with null if a conflicting request holds the lock
   * or waits for it. Default: false.
   */
  readonly ifAvailable?: boolean;
}

/** The valid options. The minimum of `ttlMs` depends on the node's election timeout. */
export const lockOptions = (minTtlMs: number): TypesOf<LockOptions> => ({
  mode: 'any',
  ttlMs: { least: minTtlMs, most: MAX_TTL_MS, whole: false },
  signal: 'any',
  ifAvailable: 'flag',
});

export type LockJob<Result> = (lock: Lock) => Result | PromiseLike<Result>;

export interface LocksDependencies extends LockRequestDependencies {
  readonly store: LockRequestDependencies['store'] & Pick<SharedStore, 'readPage'>;
  readonly electionTimeoutMs: number;
}

export class Locks {
  readonly #dependencies: LocksDependencies;
  readonly #requests = new Set<LockRequest>();
  /** Null while there are no requests. */
  #reachesLeader: boolean | null = null;
  /** Set when the node is closed. */
  #closing: NodeStoppedError | null = null;

  constructor(dependencies: LocksDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Acquires the lock `name` (1 to 1,024 bytes of UTF-8), runs the job, releases the lock, and resolves with
   * the job's result. Requests from all processes are granted in FIFO order. See docs/library/locks.md.
   *
   * Rejects with the job's error; with the reason of `signal`; with LockLostError if another process may have
   * acquired the lock before the job returned; with InvalidOptionsError for an invalid argument; with
   * QueueFullError above 32,768 requests in this process; and with the errors of `propose`.
   */
  request<Result>(name: string, job: LockJob<Result>): Promise<Result>;
  request<Result>(
    name: string,
    options: LockOptions & { readonly ifAvailable: true },
    job: (lock: Lock | null) => Result | PromiseLike<Result>,
  ): Promise<Result>;
  request<Result>(name: string, options: LockOptions, job: LockJob<Result>): Promise<Result>;
  async request<Result>(
    name: string,
    second?: LockOptions | LockJob<Result> | null,
    third?: (lock: never) => Result | PromiseLike<Result>,
  ): Promise<Result> {
    const [options, job] = typeof second === 'function' ? [{}, second] : [second ?? {}, third];
    const minTtlMs = MIN_TTL_ELECTION_TIMEOUTS * this.#dependencies.electionTimeoutMs;
    checkArguments(name, job);
    validateOptions('locks.request', options, lockOptions(minTtlMs));
    const {
      ttlMs = Math.max(DEFAULT_TTL_MS, minTtlMs),
      mode = 'exclusive',
      signal,
      ifAvailable = false,
    } = options;
    validateMode(mode);
    validateSignal('locks.request', signal);
    if (signal?.aborted) throw signal.reason;
    if (this.#closing !== null) throw this.#closing;
    if (this.#requests.size >= MAX_REQUESTS)
      throw new QueueFullError(
        `Cannot request the lock "${name}": this process already has ${MAX_REQUESTS} requests for locks, which is the ` +
          'limit. Wait until some have finished, then try again.',
      );
    const alignsRenewals = this.#requests.size >= MAX_UNALIGNED_REQUESTS;
    const request = new LockRequest(
      { name, mode, ttlMs, ifAvailable, alignsRenewals, job: job as (lock: Lock | null) => unknown },
      this.#dependencies,
    );
    const onAbort = () => request.withdraw(signal?.reason);
    signal?.addEventListener('abort', onAbort);
    this.#requests.add(request);
    try {
      return (await request.result) as Result;
    } finally {
      signal?.removeEventListener('abort', onAbort);
      void request.hasLeft.then(() => this.#requests.delete(request));
    }
  }

  /**
   * Lists the held and the pending requests of all processes: for the lock `name`, or else for all locks. It
   * is a linearizable read. Rejects with InvalidOptionsError for an invalid name, and like `read`.
   */
  async query(name?: string, options?: CallOptions): Promise<LockSnapshot> {
    if (name !== undefined) checkName('query', name);
    if (this.#closing !== null) throw this.#closing;
    const { store } = this.#dependencies;
    const keys = name === undefined ? allLocks : keysWith(lockPrefix(name));
    return await abortable('locks.query', options, (abort) =>
      queryLocks({ readPage: (query, maxBytes) => store.readPage(query, maxBytes, abort) }, keys),
    );
  }

  /**
   * @internal True while this process holds or awaits a lock. The group must not be quiesced then, because
   * renewal and expiry depend on timers.
   */
  get isUsed(): boolean {
    return this.#requests.size > 0;
  }

  /** Call when `reachesLeader` may have changed. */
  observe(): void {
    const reachesLeader = this.#requests.size === 0 ? null : this.#dependencies.reachesLeader();
    if (reachesLeader === this.#reachesLeader) return;
    this.#reachesLeader = reachesLeader;
    for (const request of this.#requests) request.checkLeader();
  }

  /**
   * Rejects the waiting requests and aborts the signals of running jobs, which keep their locks until they
   * return. Resolves when all requests have left their queues.
   */
  async close(reason: NodeStoppedError): Promise<void> {
    this.#closing ??= reason;
    for (const request of this.#requests) {
      request.withdraw(reason);
      request.abortJob(reason);
    }
    const ended = [...this.#requests].map((request) =>
      request.result.then(
        () => request.hasLeft,
        () => request.hasLeft,
      ),
    );
    await Promise.all(ended);
  }

  /** Call when the server or client has stopped. */
  stop(reason: NodeStoppedError): void {
    this.#closing = reason;
    for (const request of this.#requests) request.stop(reason);
  }

  /** The keys of the requests that this process is renewing. */
  protected renewedKeys(): ReadonlySet<ByteString> {
    return new Set([...this.#requests].flatMap(({ keyInQueue }) => keyInQueue ?? []));
  }
}

function checkName(verb: 'request' | 'query', name: unknown): void {
  if (!isName(name))
    throw new InvalidOptionsError(
      `Cannot ${verb} the lock ${formatValue(name)}: a name must be a well-formed string of 1 to ${MAX_NAME_BYTES} bytes.`,
    );
}

/** Throws InvalidOptionsError. */
export function validateMode(mode: unknown): void {
  if (mode !== undefined && mode !== 'exclusive' && mode !== 'shared')
    throw invalidArgument(
      `Cannot use ${formatValue(mode)} as mode of locks.request: it must be 'exclusive' or 'shared'. Correct ` +
        'it, or leave it out.',
    );
}

function checkArguments(name: unknown, job: unknown): void {
  checkName('request', name);
  if (typeof job !== 'function')
    throw new InvalidOptionsError(
      `Cannot request the lock "${name}": the job is ${formatValue(job)}. Pass a function as the last argument.`,
    );
}
