/** Runs the chart `lock-request.machine.ts` for one lock request, and performs its effects. */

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
import { TimersOfChart } from '../../raft/effects/timers-of-chart.ts';
import { LockLostError, NodeStoppedError, NoLeaderError, RaftError } from '../../raft/errors.ts';
import { type JobOutcome, JobRun, outcomeOf } from '../../raft/leadership/job-run.ts';
import { deletion, touch } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import { revisionOf, type SharedStore } from '../shared-store.ts';
import type { Lock, LockMode } from './lock.ts';
import { joinCommand, requestKey } from './lock-commands.ts';

/** The number of renewals per TTL. The lock survives the loss of two in a row. */
const RENEWALS_PER_TTL = 4;
/** Aligned renewals are sent at this many times per interval, so each is up to 2% of it early or late. */
const SLOTS_PER_INTERVAL = 25;
/**
 * The delay before a failed removal is retried. QueueFullError is immediate, so retrying without a delay
 * would busy-loop.
 */
const REMOVAL_RETRY_MS = 100;

export interface LockRequestOptions {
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

export interface LockRequestDependencies {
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
  /**
   * Whether this process is the leader and no other can be elected without its vote. Such a leader never
   * expires its own requests, so no other process can get the lock of a running job. Default: false.
   */
  readonly isIrreplaceableLeader?: () => boolean;
}

export class LockRequest {
  /** Settles with the result of `locks.request`. */
  readonly result: Promise<unknown>;
  readonly #options: LockRequestOptions;
  readonly #dependencies: LockRequestDependencies;
  readonly #request: Request;
  /** The chart's timers. Except for `leaderTimeout`, their delays are multiples of the renewal interval. */
  readonly #timers: TimersOfChart<TimerName>;
  /** Events are queued, because an effect may raise another event during a step. */
  readonly #events: (LockRequestEvent | Timeout)[] = [];
  #isStepping = true;
  /** Null until the request is sent. */
  #key: ByteString | null = null;
  /** True once the turn of `#key` has been reported, which may happen before its write is confirmed. */
  #hasTurn = false;
  #cancelTurn: () => void = () => {};
  #nextRenewal: RunningTimer | null = null;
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
        timer === 'leaderTimeout' ? dependencies.leaderTimeoutMs : (delay * ttlMs) / RENEWALS_PER_TTL,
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
    const { role } = this.#request;
    return role.startsWith('waiting') || role === 'held' ? this.#key : null;
  }

  /** Call when this process has lost or found a leader. */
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

  /** Call when the server has stopped. The lock can no longer be renewed, so it is lost at once. */
  stop(reason: RaftError): void {
    this.#stopWaiting();
    this.withdraw(reason);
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
      if (this.#request.role === 'withdrawn') return this.#send({ type: 'RequestRefused' });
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
    this.#scheduleRenewal(key);
    this.#send({ type: 'RequestQueued', ...queued });
    this.checkLeader();
    this.#checkTurn();
  }

  #waitForTurn(key: ByteString): void {
    const onTurn = () => {
      this.#hasTurn = true;
      this.#checkTurn();
    };
    const cancel = this.#dependencies.turns.waitForTurn(key, onTurn, (error) => this.withdraw(error));
    this.#cancelTurn = () => {
      this.#cancelTurn = () => {};
      cancel();
    };
  }

  /** Also called after each renewal, because the chart ignores a turn while the last renewal is too old. */
  #checkTurn(): void {
    if (this.#hasTurn) this.#send({ type: 'TurnReached', atMs: this.#dependencies.clock.nowMs() });
  }

  /** Forgets the turn too: a request that joins the queue again must not use that of its expired key. */
  #stopWaiting(): void {
    this.#nextRenewal?.cancel();
    this.#cancelTurn();
    this.#hasTurn = false;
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

  #scheduleRenewal(key: ByteString): void {
    const { clock } = this.#dependencies;
    const intervalMs = this.#options.ttlMs / RENEWALS_PER_TTL;
    const slotMs = intervalMs / SLOTS_PER_INTERVAL;
    const shiftMs = this.#options.alignsRenewals ? slotMs / 2 - (clock.nowMs() % slotMs) : 0;
    this.#nextRenewal = clock.startTimer(intervalMs + shiftMs, () => {
      this.#scheduleRenewal(key);
      void this.#renew(key);
    });
  }

  /** Renews the request without waiting for earlier renewals, whose responses may be lost. */
  async #renew(key: ByteString): Promise<void> {
    const { clock, store } = this.#dependencies;
    // A lagging server could keep renewing a request without ever learning that it has been granted, and so
    // block all other processes.
    if (renewalsAreUnconfirmed(this.#request, clock.nowMs()) && !(await store.isUpToDate())) return;
    const sentMs = clock.nowMs();
    const response = await store.attempt(touch(key)).catch(() => null);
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
    if (outcome === 'leaderless') return Promise.reject(noLeader(this.#options.name));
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
