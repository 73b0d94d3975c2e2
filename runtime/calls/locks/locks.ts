/** Distributed locks with an interface like the Web Locks API, for members and for clients. */

import { delays } from '../../../generated/delays.ts';
import type {
  LockRequest as Request,
  StepEffects,
  Timeout,
  TimerName,
} from '../../../generated/lock-request/role.ts';
import { start, step } from '../../../generated/lock-request/step.ts';
import {
  type LockMode,
  type LockOutcome,
  type LockRequestEvent,
  lockEndMs,
  type RequestQueued,
  renewalIsStale,
  renewalsAreUnconfirmed,
} from '../../../generated/lock-vocabulary.ts';
import {
  InvalidOptionsError,
  LockLostError,
  NodeStoppedError,
  NoLeaderError,
  OutcomeUnknownError,
  QueueFullError,
  RaftError,
} from '../../base/errors.ts';
import { formatValue } from '../../base/format-value.ts';
import { invalidArgument, type TypesOf, validateOptions } from '../../base/option-checks.ts';
import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';
import { TimersOfChart } from '../../raft/effects/timers-of-chart.ts';
import { validateSignal } from '../../raft/leadership/job-arguments.ts';
import { type JobOutcome, JobRun, outcomeOf } from '../../raft/leadership/job-run.ts';
import { deletion, touch } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { abortable, type CallOptions, onAbort } from '../abort.ts';
import { revisionOf, type SharedStore } from '../shared-store.ts';
import { isName, keysWith, MAX_NAME_BYTES } from '../store-keys.ts';
import { allLocks, joinCommand, lockPrefix, MAX_TTL_MS, requestKey } from './lock-commands.ts';
import { type LockSnapshot, queryLocks } from './lock-queues.ts';
import { DEFAULT_TTL_MS, lockTimerLengthMs, RENEWALS_PER_TTL } from './lock-timers.ts';

/** The minimum TTL. A lock must outlive an election, during which it cannot be renewed. */
const MIN_TTL_ELECTION_TIMEOUTS = 3;
/**
 * The maximum number of lock requests per process. A name has at most 1 KiB, so this also bounds the memory
 * on the servers.
 */
const MAX_REQUESTS = 32_768;
/** The request count above which renewals are aligned, or small batches would keep the disks busy. */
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
const lockOptions = (minTtlMs: number): TypesOf<LockOptions> => ({
  mode: 'any',
  ttlMs: { least: minTtlMs, most: MAX_TTL_MS, whole: false },
  signal: 'any',
  ifAvailable: 'flag',
});

export type LockJob<Result> = (lock: Lock) => Result | PromiseLike<Result>;

export interface LocksDependencies extends LockRequestDependencies {
  readonly store: LockRequestDependencies['store'] & Pick<SharedStore, 'readPage' | 'windows'>;
  readonly electionTimeoutMs: number;
  /** True for a client, whose `electionTimeoutMs` and `clockDrift` are guesses until it has a session. */
  readonly learnsTiming?: boolean;
}

export class Locks {
  readonly #dependencies: LocksDependencies;
  readonly #requests = new Set<LockRequest>();
  /** Whether a leader was reachable at the last `observe`. Null while there are no requests. */
  #reachesLeader: boolean | null = null;
  /** The error for further requests. Set when the node is closed. */
  #closing: NodeStoppedError | null = null;
  #knowsTiming: boolean;

  constructor(dependencies: LocksDependencies) {
    this.#dependencies = dependencies;
    this.#knowsTiming = dependencies.learnsTiming !== true;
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
    if (!this.#knowsTiming) await this.#learnTiming(checkedRequest([name, second, third]).options);
    const minTtlMs = MIN_TTL_ELECTION_TIMEOUTS * this.#dependencies.electionTimeoutMs;
    const { options, job } = checkedRequest([name, second, third], minTtlMs);
    const {
      ttlMs = Math.max(DEFAULT_TTL_MS, minTtlMs),
      mode = 'exclusive',
      signal,
      ifAvailable = false,
    } = options;
    if (this.#closing !== null) throw this.#closing;
    if (this.#requests.size >= MAX_REQUESTS)
      throw new QueueFullError(
        `Cannot request the lock "${name}": this process already has ${MAX_REQUESTS} requests for locks, which is the ` +
          'limit. Wait until some have finished, then try again.',
      );
    const alignsRenewals = this.#requests.size >= MAX_UNALIGNED_REQUESTS;
    const { writes } = this.#dependencies.store.windows;
    return (await writes.underLock(job, this.#dependencies.clock, (longer) =>
      this.#run({ name, mode, ttlMs, ifAvailable, alignsRenewals, job: longer }, signal),
    )) as Result;
  }

  async #run(options: LockRequestOptions, signal: AbortSignal | undefined): Promise<unknown> {
    const request = new LockRequest(options, this.#dependencies);
    const stopListening = onAbort(signal, () => request.withdraw(signal?.reason));
    this.#requests.add(request);
    try {
      return await request.result;
    } finally {
      stopListening();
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

  /** Tells the requests if a leader was lost or found. Call it when `reachesLeader` may have changed. */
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
    this.#closing ??= refusalFor(reason);
    for (const request of this.#requests) {
      request.withdraw(this.#closing);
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

  /** Rejects the waiting requests, and gives up the held locks. Call it when the server or client stops. */
  stop(reason: NodeStoppedError): void {
    this.#closing = refusalFor(reason);
    for (const request of this.#requests) request.stop(reason, this.#closing);
  }

  /** The keys of the requests that this process is renewing. */
  protected renewedKeys(): ReadonlySet<ByteString> {
    return new Set([...this.#requests].flatMap(({ keyInQueue }) => keyInQueue ?? []));
  }

  /** Learns the timing by opening the session, which is needed anyway. The caller reports an abort. */
  async #learnTiming({ signal }: LockOptions): Promise<void> {
    if (this.#closing !== null) return;
    try {
      await abortable('locks.request', { signal }, () => this.#dependencies.store.uniqueName());
      this.#knowsTiming = true;
    } catch (error) {
      if (!signal?.aborted) throw error;
    }
  }
}

/** The error of a request whose job has not run. */
const refusalFor = ({ message, cause }: NodeStoppedError) =>
  new NodeStoppedError(message, { cause, outcome: 'refused' });

/** Reads the arguments of `locks.request`. Throws InvalidOptionsError, or the reason of an aborted signal. */
export function checkedRequest([name, second, third]: readonly unknown[], minTtlMs = 0) {
  const options: LockOptions = typeof second === 'function' ? {} : (second ?? {});
  const job = typeof second === 'function' ? second : third;
  checkArguments(name, job);
  validateOptions('locks.request', options, lockOptions(minTtlMs));
  validateMode(options.mode);
  validateSignal('locks.request', options.signal);
  if (options.signal?.aborted) throw options.signal.reason;
  return { options, job: job as LockRequestOptions['job'] };
}

function checkName(verb: 'request' | 'query', name: unknown): void {
  if (!isName(name))
    throw new InvalidOptionsError(
      `Cannot ${verb} the lock ${formatValue(name)}: a name must be a well-formed string of 1 to ${MAX_NAME_BYTES} bytes.`,
    );
}

function validateMode(mode: unknown): void {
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

export type { LockMode };

/** A granted lock, as it is passed to the job. */
export interface Lock {
  readonly name: string;
  readonly mode: LockMode;
  /**
   * The fencing token: an integer greater than the token of every earlier holder of this lock, unless both
   * are shared. Pass it to the protected resource, which should reject a token lower than the highest that it
   * has seen from a conflicting holder. That stops a job that keeps running after it has lost the lock.
   */
  readonly token: number;
  /** Aborted when the lock may have been lost, or when the node is closed. The job should then return. */
  readonly signal: AbortSignal;
  /**
   * True while no conflicting request can hold the lock. It reads the clock on each call, so unlike `signal`
   * it is correct even right after the process was paused or its event loop was blocked.
   */
  readonly isHeld: () => boolean;
}

/** Aligned renewals are sent at this many times per interval, so each is up to 2% of it early or late. */
const SLOTS_PER_INTERVAL = 25;
/**
 * The delay before a failed removal is retried. QueueFullError is immediate, so retrying without a delay
 * would busy-loop.
 */
const REMOVAL_RETRY_MS = 100;

interface LockRequestOptions {
  readonly name: string;
  readonly mode: LockMode;
  readonly ttlMs: number;
  /** If the lock is taken, run the job with null instead of waiting. */
  readonly ifAvailable: boolean;
  readonly job: (lock: Lock | null) => unknown;
  /** Renews together with other requests, so that they share a batch of the log and its fsync. */
  readonly alignsRenewals: boolean;
}

/**
 * Tells lock requests when their turn has come. A member reads the queues in its replica of the store; a
 * client asks a member.
 */
export interface LockTurns {
  /**
   * Calls `onTurn` once, possibly synchronously, when the request with this key is in its queue and no older
   * request conflicts with it. The key need not exist yet. The call may come late, even after the request has
   * expired, but never early. Calls `onError` instead if the turn will never be reported.
   *
   * Returns a function that cancels the wait. The caller always calls it in the end.
   */
  waitForTurn(key: ByteString, onTurn: () => void, onError: (error: unknown) => void): () => void;
}

interface LockRequestDependencies {
  readonly clock: Clock;
  readonly store: Pick<SharedStore, 'uniqueName' | 'change' | 'attempt' | 'isUpToDate'>;
  readonly turns: LockTurns;
  /** The id of this member or client. */
  readonly id: string;
  readonly clockDrift: number;
  /** A waiting request is rejected after this long without a leader. */
  readonly leaderTimeoutMs: number;
  /** Whether this process is the leader, or can reach it. */
  readonly reachesLeader: () => boolean;
  /** Returns the error for a missing leader, whose cause a client knows. Default: a general NoLeaderError. */
  readonly noLeaderError?: () => Error;
  /**
   * Whether this process is the leader and no other can be elected without its vote. Such a leader never
   * expires its own requests, so no other process can get the lock of a running job. Default: false.
   */
  readonly isIrreplaceableLeader?: () => boolean;
}

type TopLevel<Role> = Role extends `${infer State}.${string}` ? State : Role;

/** Runs the chart `lock-request.machine.ts` for one lock request, and performs its effects. */
class LockRequest {
  /** Settles with the result of `locks.request`. */
  readonly result: Promise<unknown>;
  readonly #options: LockRequestOptions;
  readonly #dependencies: LockRequestDependencies;
  readonly #request: Request;
  readonly #timers: TimersOfChart<TimerName>;
  /** The events that wait for their step, because an effect may raise another event during a step. */
  readonly #events: (LockRequestEvent | Timeout)[] = [];
  #isStepping = true;
  /** The request's key in the store. Null until the request is sent. */
  #key: ByteString | null = null;
  /** When the turn of `#key` was reported, which may happen before its write is confirmed. */
  #turnMs: number | null = null;
  #cancelTurn: () => void = () => {};
  #nextRenewal: RunningTimer | null = null;
  /** The latest renewal, until it has ended. */
  #pendingRenewal: Promise<void> | null = null;
  #run: JobRun | null = null;
  /** The result or error of the job. If the request was refused, the error that refused it. */
  #outcome: JobOutcome = { result: undefined };
  /** True if an `ifAvailable` request found the lock taken. */
  #lockIsTaken = false;
  /** The reason for which the application or the node withdrew the request. */
  #withdrawal: unknown;
  #joining: Promise<unknown> = Promise.resolve();
  #leaving: Promise<unknown> = Promise.resolve();
  #resolve: (result: unknown) => void = () => {};

  constructor(options: LockRequestOptions, dependencies: LockRequestDependencies) {
    const { clockDrift } = dependencies;
    const { ttlMs } = options;
    this.#options = options;
    this.#dependencies = dependencies;
    this.result = new Promise((resolve) => {
      this.#resolve = resolve;
    });
    this.#timers = new TimersOfChart(
      dependencies.clock,
      delays.lockRequest,
      (delay, timer) =>
        lockTimerLengthMs(timer, delay, { ttlMs, leaderTimeoutMs: dependencies.leaderTimeoutMs }),
      (timer) => this.#send({ type: 'Timeout', timer }),
    );
    const state = { ttlMs, clockDrift, token: 0, renewedMs: Number.NEGATIVE_INFINITY };
    this.#request = start(state, this.#effects);
    this.#isStepping = false;
  }

  /** Resolves after the first attempt to remove the request. Read it only after `result` has settled. */
  get hasLeft(): Promise<unknown> {
    // A request that was withdrawn while it was being enqueued is removed only after the enqueue ends.
    return this.#joining.then(() => this.#leaving);
  }

  /** The request's key while it is being renewed; otherwise null. */
  get keyInQueue(): ByteString | null {
    return this.#isIn('waiting') || this.#isIn('held') ? this.#key : null;
  }

  /** True in a top-level state of the chart, and in the states inside it. */
  #isIn(state: TopLevel<Request['role']>): boolean {
    const { role } = this.#request;
    return role === state || role.startsWith(`${state}.`);
  }

  /** Tells the chart whether a leader is reachable. Call it when this process has lost or found one. */
  checkLeader(): void {
    this.#send({ type: this.#dependencies.reachesLeader() ? 'LeaderFound' : 'LeaderLost' });
  }

  /** Rejects the request with this reason, unless its job has started. */
  withdraw(reason: unknown): void {
    this.#withdrawal = reason;
    this.#send({ type: 'RequestWithdrawn' });
  }

  /** Aborts the job's signal. The job keeps the lock until it returns. */
  abortJob(reason: RaftError): void {
    this.#run?.abort(reason);
  }

  /** Ends the request when the server has stopped. The lock cannot be renewed, so it is lost at once. */
  stop(reason: RaftError, refusal: RaftError): void {
    this.#stopWaiting();
    this.withdraw(refusal);
    this.abortJob(reason);
    this.#send({ type: 'LockTimeEnded' });
    this.#timers.close();
  }

  readonly #effects: StepEffects = {
    joinQueue: () => {
      this.#stopWaiting();
      this.#joining = this.#join();
    },
    leaveQueue: () => {
      this.#stopWaiting();
      const { clock } = this.#dependencies;
      if (this.#key !== null) this.#leaving = this.#remove(this.#key, clock.nowMs() + this.#options.ttlMs);
    },
    startJob: (token) => void this.#runJob(token),
    abortJob: () => {
      this.#nextRenewal?.cancel();
      this.#run?.lose(new LockLostError(this.#options.name));
    },
    settle: (outcome) => {
      this.#cancelTurn();
      this.#timers.close();
      this.#resolve(this.#resultOf(outcome));
    },
    startTimer: (timer) => this.#timers.start(timer),
    cancelTimer: (timer) => this.#timers.cancel(timer),
    took: () => {},
  };

  #send(event: LockRequestEvent | Timeout): void {
    this.#events.push(event);
    if (this.#isStepping) return;
    this.#isStepping = true;
    for (let next = this.#events.shift(); next !== undefined; next = this.#events.shift())
      step(this.#request, next, this.#effects);
    this.#isStepping = false;
  }

  async #join(): Promise<void> {
    const { clock, store, id } = this.#dependencies;
    const { name, mode, ttlMs, ifAvailable } = this.#options;
    try {
      const key = requestKey(name, mode, await store.uniqueName());
      // The request was withdrawn while the session was being opened, so there is nothing to write.
      if (this.#isIn('withdrawn')) return this.#send({ type: 'RequestRefused' });
      this.#key = key;
      // Before the write, so that a client gets a free lock in one round trip.
      this.#waitForTurn(key);
      // The holder counts its TTL from before the write, and the servers from when they apply it. So however
      // long the response is delayed, the holder gives up the lock before any leader can expire it.
      const sentMs = clock.nowMs();
      const response = await store.change(joinCommand(key, { ttlMs, server: id }, ifAvailable));
      this.#lockIsTaken = response.kind === 'txn' && !response.succeeded;
      if (!this.#lockIsTaken) return this.#onQueued(key, { token: revisionOf(response), sentMs });
    } catch (error) {
      this.#outcome = { error };
      if (error instanceof RaftError && error.outcome === 'unknown')
        return this.#send({ type: 'QueueUnanswered' });
    }
    this.#send({ type: 'RequestRefused' });
  }

  #onQueued(key: ByteString, queued: Omit<RequestQueued, 'type'>): void {
    // The TTL has been running since the write was sent.
    const isDue = this.#dependencies.clock.nowMs() - queued.sentMs > this.#options.ttlMs / RENEWALS_PER_TTL;
    this.#scheduleRenewal(key, isDue ? 0 : undefined);
    this.#send({ type: 'RequestQueued', ...queued });
    this.checkLeader();
    this.#checkTurn();
  }

  #waitForTurn(key: ByteString): void {
    const onTurn = () => {
      this.#turnMs = this.#dependencies.clock.nowMs();
      if (key === this.keyInQueue && renewalIsStale(this.#request, this.#turnMs))
        this.#scheduleRenewal(key, 0);
      this.#checkTurn();
    };
    const cancel = this.#dependencies.turns.waitForTurn(key, onTurn, (error) => this.withdraw(error));
    this.#cancelTurn = () => {
      this.#cancelTurn = () => {};
      cancel();
    };
  }

  /** Reports the turn to the chart. Also called after each renewal, because no job begins on a stale one. */
  #checkTurn(): void {
    if (this.#turnMs === null || renewalIsStale(this.#request, this.#turnMs)) return;
    this.#send({ type: 'TurnReached', atMs: this.#dependencies.clock.nowMs() });
  }

  /** Stops renewing and forgets the turn: a request that rejoins must not use that of its expired key. */
  #stopWaiting(): void {
    this.#nextRenewal?.cancel();
    this.#cancelTurn();
    this.#turnMs = null;
  }

  /**
   * Deletes the request's key, and resolves after the first attempt. Failures are retried in the background
   * until the request would have expired anyway.
   */
  #remove(key: ByteString, expiryMs: number): Promise<void> {
    const { clock, store } = this.#dependencies;
    return store.change(deletion(key)).then(
      () => undefined,
      (cause: unknown) => {
        if (cause instanceof NodeStoppedError || clock.nowMs() >= expiryMs) return;
        clock.startTimer(REMOVAL_RETRY_MS, () => void this.#remove(key, expiryMs));
      },
    );
  }

  /** Schedules the next renewal. It does not usually wait for earlier ones, whose responses may be lost. */
  #scheduleRenewal(key: ByteString, delayMs?: number): void {
    const { clock } = this.#dependencies;
    const intervalMs = this.#options.ttlMs / RENEWALS_PER_TTL;
    const slotMs = intervalMs / SLOTS_PER_INTERVAL;
    const shiftMs = this.#options.alignsRenewals ? slotMs / 2 - (clock.nowMs() % slotMs) : 0;
    this.#nextRenewal?.cancel();
    this.#nextRenewal = clock.startTimer(delayMs ?? intervalMs + shiftMs, () => {
      this.#scheduleRenewal(key);
      if (this.#pendingRenewal !== null && renewalsAreUnconfirmed(this.#request, clock.nowMs())) return;
      const renewal: Promise<void> = this.#renew(key).finally(() => {
        if (this.#pendingRenewal === renewal) this.#pendingRenewal = null;
      });
      this.#pendingRenewal = renewal;
    });
  }

  async #renew(key: ByteString): Promise<void> {
    const { clock, store } = this.#dependencies;
    // A lagging server could keep renewing a request without ever learning that it has been granted, and so
    // block all other processes.
    if (renewalsAreUnconfirmed(this.#request, clock.nowMs()) && !(await store.isUpToDate())) return;
    const sentMs = clock.nowMs();
    const response = await store.attempt(touch(key)).catch((error: unknown) => {
      // It was lost with a member or a leader. The next one waits until another is reached.
      if (error instanceof OutcomeUnknownError && key === this.keyInQueue) this.#scheduleRenewal(key, 0);
      return null;
    });
    // The request may have been enqueued again meanwhile, under another key.
    if (response === null || key !== this.#key) return;
    // The leader has deleted the key. A renewal never recreates it: the lock may have a new holder.
    if (response.kind === 'refused') return this.#send({ type: 'RequestExpired' });
    this.#send({ type: 'RequestRenewed', sentMs });
    this.#checkTurn();
  }

  async #runJob(token: number): Promise<void> {
    const { name, mode, job } = this.#options;
    const { clock, isIrreplaceableLeader } = this.#dependencies;
    let isReleased = false;
    const endMs = () => {
      // Work that the job has left running must not rely on the rest of the TTL: the next job starts at once.
      if (isReleased) return Number.NEGATIVE_INFINITY;
      return isIrreplaceableLeader?.() ? Number.POSITIVE_INFINITY : lockEndMs(this.#request);
    };
    const run = new JobRun({ clock, endMs, onEnded: () => this.#send({ type: 'LockTimeEnded' }) }, token);
    this.#run = run;
    // Application code must not run inside a step of the chart.
    await Promise.resolve();
    this.#outcome = await outcomeOf(() => job(Object.assign(run.leadership, { name, mode })));
    // If the job blocked the event loop beyond the TTL, the timer has not fired yet. Check the clock, so that
    // a lost lock is not reported as a success.
    run.check();
    run.end();
    isReleased = true;
    this.#send({ type: 'JobEnded' });
  }

  #resultOf(outcome: LockOutcome): unknown {
    if (outcome === 'withdrawn') return Promise.reject(this.#withdrawal);
    if (outcome === 'leaderless')
      return Promise.reject(this.#dependencies.noLeaderError?.() ?? noLeader(this.#options.name));
    // Deferred, because application code must not run inside a step of the chart.
    if (this.#lockIsTaken) return Promise.resolve(null).then(this.#options.job);
    const { error, result } = { error: undefined, result: undefined, ...this.#outcome };
    if (outcome === 'lost') return Promise.reject(new LockLostError(this.#options.name, error));
    return 'error' in this.#outcome ? Promise.reject(error) : result;
  }
}

function noLeader(name: string): NoLeaderError {
  return new NoLeaderError(
    `The request for the lock "${name}" failed: no leader was reachable within the request timeout. Check ` +
      'that a majority of the servers is running and connected, then request the lock again.',
  );
}
