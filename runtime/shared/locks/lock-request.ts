/** Carries out the effects of the chart `lock-request.machine.ts`, for one request for a lock. */

import { delays } from '../../../generated/delays.ts';
import type {
  LockRequest as Request,
  StepEffects,
  Timeout,
  TimerName,
} from '../../../generated/lock-request/role.ts';
import { start, step } from '../../../generated/lock-request/step.ts';
import {
  type LockOutcome,
  type LockRequestEvent,
  lockEndMs,
  type RequestQueued,
  renewalsAreUnconfirmed,
} from '../../../generated/lock-vocabulary.ts';
import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';
import { TimersOfChart } from '../../raft/effects/chart-timers.ts';
import { LockLostError, NodeStoppedError, NoLeaderError, RaftError } from '../../raft/errors.ts';
import { type JobOutcome, JobRun, outcomeOf } from '../../raft/leadership/job-run.ts';
import { deletion, ifAbsent, put, touch } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { revisionOf, type SharedStore } from '../shared-store.ts';
import { keysWith } from '../store-keys.ts';
import type { Lock } from './lock.ts';
import { lockPrefix, writeValue } from './lock-queues.ts';

/** The number of renewals within the time limit. Two in succession may be lost. */
const RENEWALS_PER_TTL = 4;
/** The pause before a failed removal is repeated. A full queue refuses it at once. */
const REMOVAL_PAUSE_MS = 100;

export interface LockRequestOptions {
  readonly name: string;
  readonly ttlMs: number;
  /** The job gets null if the lock is not free. */
  readonly ifAvailable: boolean;
  readonly job: (lock: Lock | null) => unknown;
}

export interface LockRequestDependencies {
  readonly clock: Clock;
  readonly store: SharedStore;
  /** The id of this server. */
  readonly server: string;
  readonly clockDrift: number;
  /** The token of the first request in the queue of a lock; undefined if this server knows none. */
  readonly firstToken: (lock: ByteString) => number | undefined;
  readonly leaderTimeoutMs: number;
  readonly reachesLeader: () => boolean;
  /** Whether only this process can remove requests: then no other one can have the lock of a running job. */
  readonly decidesAlone: () => boolean;
}

export class LockRequest {
  /** The beginning of the keys of all requests for this lock. */
  readonly lock: ByteString;
  /** Settles with the result for the program. */
  readonly result: Promise<unknown>;
  readonly #options: LockRequestOptions;
  readonly #dependencies: LockRequestDependencies;
  readonly #request: Request;
  /** Except for `leaderTimeout`, their lengths are given in intervals between two renewals. */
  readonly #timers: TimersOfChart<TimerName>;
  /** Processed in their order: an effect may cause another event. */
  readonly #events: (LockRequestEvent | Timeout)[] = [];
  #isStepping = true;
  /** Null before the request is sent. */
  #key: ByteString | null = null;
  #nextRenewal: RunningTimer | null = null;
  #run: JobRun | null = null;
  /** The result or error of the job. If the request was refused, the error that refused it. */
  #outcome: JobOutcome = { result: undefined };
  /** True if the request was refused because the lock is not free. */
  #lockIsTaken = false;
  /** The reason with which the program or the node has withdrawn the request. */
  #withdrawal: unknown;
  #joining: Promise<unknown> = Promise.resolve();
  #leaving: Promise<unknown> = Promise.resolve();
  #resolve: (result: unknown) => void = () => {};

  constructor(options: LockRequestOptions, dependencies: LockRequestDependencies) {
    const { clockDrift } = dependencies;
    const { name, ttlMs } = options;
    this.lock = lockPrefix(name);
    this.#options = options;
    this.#dependencies = dependencies;
    this.result = new Promise((resolve) => {
      this.#resolve = resolve;
    });
    this.#timers = new TimersOfChart(
      dependencies.clock,
      delays.lockRequest,
      (delay, timer) =>
        timer === 'leaderTimeout' ? dependencies.leaderTimeoutMs : (delay * ttlMs) / RENEWALS_PER_TTL,
      (timer) => this.#send({ type: 'Timeout', timer }),
    );
    const state = { ttlMs, clockDrift, token: 0, renewedMs: Number.NEGATIVE_INFINITY };
    this.#request = start(state, this.#effects);
    this.#isStepping = false;
  }

  /** Resolves when the cluster has removed the request, or could not do it. Valid when `result` has settled. */
  get hasLeft(): Promise<unknown> {
    // A request that was withdrawn on its way into the queue begins to leave only when it has arrived.
    return this.#joining.then(() => this.#leaving);
  }

  /** The key of the request, as long as it is renewed. */
  get keyInQueue(): ByteString | null {
    const { role } = this.#request;
    return role.startsWith('waiting') || role === 'held' ? this.#key : null;
  }

  /** To be called when this server has lost or found a leader. */
  checkLeader(): void {
    this.#send({ type: this.#dependencies.reachesLeader() ? 'LeaderFound' : 'LeaderLost' });
  }

  /** To be called when the first request in the queue may have changed. */
  checkTurn(): void {
    const { clock, firstToken } = this.#dependencies;
    const { token } = this.#request;
    if (token > 0 && firstToken(this.lock) === token)
      this.#send({ type: 'TurnReached', atMs: clock.nowMs() });
  }

  /** Rejects the request with this reason, if its job has not begun. */
  withdraw(reason: unknown): void {
    this.#withdrawal = reason;
    this.#send({ type: 'RequestWithdrawn' });
  }

  /** Asks the job to end. It has the lock until then. */
  abortJob(reason: RaftError): void {
    this.#run?.abort(reason);
  }

  /** The server has stopped, so the lock cannot be renewed any more. */
  stop(reason: RaftError): void {
    this.#nextRenewal?.cancel();
    this.withdraw(reason);
    this.abortJob(reason);
    this.#send({ type: 'LockTimeEnded' });
    this.#timers.close();
  }

  readonly #effects: StepEffects = {
    joinQueue: () => {
      this.#nextRenewal?.cancel();
      this.#joining = this.#join();
    },
    leaveQueue: () => {
      this.#nextRenewal?.cancel();
      const { clock } = this.#dependencies;
      if (this.#key !== null) this.#leaving = this.#remove(this.#key, clock.nowMs() + this.#options.ttlMs);
    },
    startJob: (token) => void this.#runJob(token),
    abortJob: () => {
      this.#nextRenewal?.cancel();
      this.#run?.lose(new LockLostError(this.#options.name));
    },
    settle: (outcome) => {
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
    const { clock, store, server } = this.#dependencies;
    const { ttlMs, ifAvailable } = this.#options;
    try {
      const key = `${this.lock}${await store.uniqueName()}` as ByteString;
      // The program has given up while the session was opened, so nothing needs to be written.
      if (this.#request.role === 'withdrawn') return this.#send({ type: 'RequestRefused' });
      this.#key = key;
      const request = put(key, writeValue({ ttlMs, server }));
      const sentMs = clock.nowMs();
      const answer = await store.change(ifAvailable ? ifAbsent(keysWith(this.lock), request) : request);
      this.#lockIsTaken = answer.kind === 'txn' && !answer.succeeded;
      if (!this.#lockIsTaken) return this.#enter(key, { token: revisionOf(answer), sentMs });
    } catch (error) {
      this.#outcome = { error };
      if (error instanceof RaftError && error.outcome === 'unknown')
        return this.#send({ type: 'QueueUnanswered' });
    }
    this.#send({ type: 'RequestRefused' });
  }

  #enter(key: ByteString, queued: Omit<RequestQueued, 'type'>): void {
    this.#renewLater(key);
    this.#send({ type: 'RequestQueued', ...queued });
    this.checkLeader();
    this.checkTurn();
  }

  /** Resolves after the first attempt. If it fails, others follow until the request has expired. */
  #remove(key: ByteString, expiryMs: number): Promise<void> {
    const { clock, store } = this.#dependencies;
    return store.change(deletion(key)).then(
      () => undefined,
      (cause: unknown) => {
        if (cause instanceof NodeStoppedError || clock.nowMs() >= expiryMs) return;
        clock.startTimer(REMOVAL_PAUSE_MS, () => void this.#remove(key, expiryMs));
      },
    );
  }

  #renewLater(key: ByteString): void {
    const { clock } = this.#dependencies;
    this.#nextRenewal = clock.startTimer(this.#options.ttlMs / RENEWALS_PER_TTL, () => {
      this.#renewLater(key);
      void this.#renew(key);
    });
  }

  /** Does not wait for earlier renewals, because their answers may be lost. */
  async #renew(key: ByteString): Promise<void> {
    const { clock, store } = this.#dependencies;
    if (renewalsAreUnconfirmed(this.#request, clock.nowMs()) && !(await store.isUpToDate())) return;
    const sentMs = clock.nowMs();
    const answer = await store.attempt(touch(key)).catch(() => null);
    // The request may have begun again meanwhile, with another key.
    if (answer === null || key !== this.#key) return;
    if (answer.kind === 'refused') return this.#send({ type: 'RequestExpired' });
    this.#send({ type: 'RequestRenewed', sentMs });
    this.checkTurn();
  }

  async #runJob(token: number): Promise<void> {
    const { name, job } = this.#options;
    const run = new JobRun(
      {
        clock: this.#dependencies.clock,
        endMs: () =>
          this.#dependencies.decidesAlone() ? Number.POSITIVE_INFINITY : lockEndMs(this.#request),
        onEnded: () => this.#send({ type: 'LockTimeEnded' }),
      },
      token,
    );
    this.#run = run;
    // The job must not run within a step.
    await Promise.resolve();
    this.#outcome = await outcomeOf(() => job({ name, ...run.leadership }));
    // The timer is late if the job has blocked the event loop.
    run.check();
    run.end();
    this.#send({ type: 'JobEnded' });
  }

  #resultOf(outcome: LockOutcome): unknown {
    if (outcome === 'withdrawn') return Promise.reject(this.#withdrawal);
    if (outcome === 'leaderless') return Promise.reject(noLeader(this.#options.name));
    // The job must not run within a step.
    if (this.#lockIsTaken) return Promise.resolve(null).then(this.#options.job);
    const { error, result } = { error: undefined, result: undefined, ...this.#outcome };
    if (outcome === 'lost') return Promise.reject(new LockLostError(this.#options.name, error));
    return 'error' in this.#outcome ? Promise.reject(error) : result;
  }
}

function noLeader(name: string): NoLeaderError {
  return new NoLeaderError(
    `The request for the lock "${name}" has ended: no leader could be reached for longer than requests may take. Check ` +
      'that a majority of the servers is running and connected, then ask for the lock again.',
  );
}
