/** Locks for the processes of a cluster, in the form of the Web Locks API. */

import type { Server } from '../../../generated/server/role.ts';
import { cannotBeReplaced, ledTerm } from '../../../generated/vocabulary.ts';
import type { Clock } from '../../raft/clock/clock.ts';
import { InvalidOptionsError, type NodeStoppedError, QueueFullError } from '../../raft/errors.ts';
import { formatValue } from '../../raft/format-value.ts';
import { refuseSignal } from '../../raft/leadership/job-arguments.ts';
import { refuseOptions, type TypesOf } from '../../raft/option-checks.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { NodeMachine } from '../node-machine.ts';
import type { SharedStore } from '../shared-store.ts';
import { isName, MAX_NAME_BYTES } from '../store-keys.ts';
import type { Lock } from './lock.ts';
import { LockExpiry } from './lock-expiry.ts';
import { allLocks, LockQueues } from './lock-queues.ts';
import { LockRequest } from './lock-request.ts';

const DEFAULT_TTL_MS = 10_000;
/** The lock must outlive an election, in which it cannot be renewed. */
const LEAST_ELECTION_TIMEOUTS = 3;
/** For one process. A name has at most 1 KiB, so this also bounds the bytes that the servers keep. */
const MAX_REQUESTS = 32_768;
const MAX_TTL_MS = 24 * 60 * 60 * 1000;

export interface LockOptions {
  /**
   * The time, in milliseconds, after which another process can get the lock if this one fails. At least three
   * election timeouts. While the job runs, its process renews the lock. Default: 10,000, or three election
   * timeouts if they are longer.
   */
  readonly ttlMs?: number;
  /** Ends the request, if its job has not begun. */
  readonly signal?: AbortSignal | undefined;
  /** Do not wait: the job gets null if another process has the lock, or waits for it. Default: false. */
  readonly ifAvailable?: boolean;
}

/** `leastTtlMs`: the least value of `ttlMs`, which depends on the node. */
export const lockOptions = (leastTtlMs: number): TypesOf<LockOptions> => ({
  ttlMs: { least: leastTtlMs, most: MAX_TTL_MS, whole: false },
  signal: 'any',
  ifAvailable: 'flag',
});

export type LockJob<Result> = (lock: Lock) => Result | PromiseLike<Result>;

export interface LocksDependencies {
  readonly clock: Clock;
  readonly id: string;
  readonly clockDrift: number;
  readonly electionTimeoutMs: number;
  readonly machine: NodeMachine;
  readonly store: SharedStore;
  /** A request that waits is rejected after this time without a leader. */
  readonly leaderTimeoutMs: number;
  /** Null while the server does not run. */
  readonly server: () => Server | null;
  /** Whether this server leads, or is connected to the leader. */
  readonly reachesLeader: () => boolean;
  /** False before the start: locks from a snapshot are read then, and their time must be measured. */
  readonly isStopped: () => boolean;
}

export class Locks {
  readonly #dependencies: LocksDependencies;
  readonly #queues: LockQueues;
  readonly #expiry: LockExpiry;
  readonly #requests = new Set<LockRequest>();
  /** Null while there are no requests. */
  #reachesLeader: boolean | null = null;
  /** Set when the node is closed. */
  #closing: NodeStoppedError | null = null;

  constructor(dependencies: LocksDependencies) {
    const { clock, machine, store, server, isStopped } = dependencies;
    this.#dependencies = dependencies;
    this.#queues = new LockQueues({ clock, onChange: (lock) => this.#checkTurns(lock) });
    this.#expiry = new LockExpiry({
      clock,
      store,
      entries: () => this.#queues.entries,
      leads: () => {
        const running = server();
        return running !== null && ledTerm(running) !== null;
      },
      cannotExpire: (key) => this.#decidesAlone() && this.#isInQueue(key),
      isStopped,
    });
    machine.whenStoreIsUsed(() => store.follow(allLocks, this.#queues));
  }

  /**
   * Runs the job when this process has the lock `name`, and resolves with its result. Requests for a lock are
   * served in their order, from all processes of the cluster. Rejects with the error of the job, with the
   * reason of `signal`, with LockLostError if another process may have got the lock before the job has ended,
   * and as `propose` does. See locks/README.md.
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
    const leastTtlMs = LEAST_ELECTION_TIMEOUTS * this.#dependencies.electionTimeoutMs;
    refuseRequest(name, job);
    refuseOptions('locks.request', options, lockOptions(leastTtlMs));
    const { ttlMs = Math.max(DEFAULT_TTL_MS, leastTtlMs), signal, ifAvailable = false } = options;
    refuseSignal('locks.request', signal);
    if (signal?.aborted) throw signal.reason;
    if (this.#closing !== null) throw this.#closing;
    if (this.#requests.size >= MAX_REQUESTS)
      throw new QueueFullError(
        `Cannot request the lock "${name}": this process already has ${MAX_REQUESTS} requests for locks, which is the ` +
          'limit. Wait until some have ended, then try again.',
      );
    const request = new LockRequest(
      { name, ttlMs, ifAvailable, job: job as (lock: Lock | null) => unknown },
      {
        ...this.#dependencies,
        server: this.#dependencies.id,
        firstToken: (lock) => this.#queues.first(lock)?.token,
        decidesAlone: () => this.#decidesAlone(),
      },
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

  /** @internal True while any process has a lock or waits for one. Timers then renew and expire requests. */
  get isUsed(): boolean {
    return this.#requests.size > 0 || this.#queues.entries.size > 0;
  }

  /** To be called after each step of the core. */
  observe(): void {
    const reachesLeader = this.#requests.size === 0 ? null : this.#dependencies.reachesLeader();
    if (reachesLeader === this.#reachesLeader) return;
    this.#reachesLeader = reachesLeader;
    for (const request of this.#requests) request.checkLeader();
  }

  /**
   * Rejects waiting requests, and asks all jobs to end. They have their locks until then. Resolves when their
   * requests have left the queues.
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

  /** The server has stopped. */
  stop(reason: NodeStoppedError): void {
    this.#closing = reason;
    for (const request of this.#requests) request.stop(reason);
  }

  /** Whether only this process can remove requests: no other server can lead before it has stepped down. */
  #decidesAlone(): boolean {
    const server = this.#dependencies.server();
    return server !== null && cannotBeReplaced(server);
  }

  #isInQueue(key: ByteString): boolean {
    return [...this.#requests].some(({ keyInQueue }) => keyInQueue === key);
  }

  #checkTurns(lock: ByteString): void {
    this.#expiry.begin();
    for (const request of this.#requests) if (request.lock === lock) request.checkTurn();
  }
}

function refuseRequest(name: unknown, job: unknown): void {
  if (!isName(name))
    throw new InvalidOptionsError(
      `Cannot request the lock ${formatValue(name)}: a name is a text of 1 to ${MAX_NAME_BYTES} bytes. Correct it.`,
    );
  if (typeof job !== 'function')
    throw new InvalidOptionsError(
      `Cannot request the lock "${name}": the job is ${formatValue(job)}. Pass a function as the last argument.`,
    );
}
