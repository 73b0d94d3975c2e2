/** Application thread: runs the leader and lock jobs of a node that runs in a worker thread. */

import type { RaftError } from '../../base/errors.ts';
import { type JobOutcome, JobRun, outcomeOf } from '../../raft/leadership/job-run.ts';
import type { LeaderJob } from '../../raft/leadership/leader-jobs.ts';
import { JobTimes, threadClock } from './job-times.ts';
import type { JobEnd, JobStart } from './thread-calls.ts';

export interface MainJob {
  readonly run: LeaderJob<unknown>;
  /** The job loses its leadership if this thread is blocked for this long. */
  readonly maxBlockedMs: number;
  /** Returns the reason with which the job's signal is aborted when its lease expires. */
  readonly lostError: () => RaftError;
}

interface Call {
  readonly job: MainJob;
  run: JobRun | null;
  /** Settles when the last run has ended. */
  outcome: Promise<JobOutcome>;
}

const noOutcome: JobOutcome = { result: undefined };
/** How many times per `maxBlockedMs` this thread records that its event loop is responsive. */
const HEARTBEATS_PER_LIMIT = 4;
const MAX_HEARTBEAT_MS = 1000;

export class MainJobs {
  readonly #calls = new Map<number, Call>();
  readonly #ends = new Set<Promise<unknown>>();
  #callCount = 0;
  #stopReason: RaftError | null = null;

  /**
   * Registers a job and calls `request` with its id, which asks the node's thread to schedule it. Returns the
   * response to that request, and the outcome of the job's last run.
   */
  perform<End>(
    job: MainJob,
    request: (id: number) => Promise<End>,
  ): Promise<readonly [end: End, outcome: JobOutcome]> {
    const ended = this.#perform(job, request);
    this.#ends.add(ended);
    const forget = () => this.#ends.delete(ended);
    ended.then(forget, forget);
    return ended;
  }

  /** True if no call of `perform` is pending. */
  get isEmpty(): boolean {
    return this.#ends.size === 0;
  }

  /** Resolves when all pending calls of `perform` have settled. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.#ends);
  }

  /** Starts one run of a job, unless its lease expired while this thread was blocked. */
  async start({ id, token, memory }: JobStart): Promise<JobEnd> {
    const call = this.#calls.get(id) as Call;
    const { run: job, maxBlockedMs, lostError } = call.job;
    const times = new JobTimes(maxBlockedMs, memory);
    call.outcome = Promise.resolve(noOutcome);
    if (this.#stopReason !== null || threadClock.nowMs() >= times.endMs)
      return { hasFailed: false, isLost: true };
    const onEnded = () => {
      times.revoke();
      run.lose(lostError());
    };
    const run = new JobRun({ clock: threadClock, endMs: () => times.endMs, onEnded }, token);
    const heartbeatMs = Math.min(MAX_HEARTBEAT_MS, maxBlockedMs / HEARTBEATS_PER_LIMIT);
    const heartbeats = setInterval(() => {
      // After this thread was blocked, the heartbeat is due before the run's own timer, and would hide it.
      run.check();
      times.recordHeartbeat();
    }, heartbeatMs).unref();
    call.run = run;
    call.outcome = outcomeOf(() => job(run.leadership));
    const outcome = await call.outcome;
    clearInterval(heartbeats);
    run.end();
    return { hasFailed: 'error' in outcome, isLost: run.isLost };
  }

  /** Aborts the job's signal. */
  abort(id: number, reason: RaftError): void {
    const run = this.#calls.get(id)?.run;
    run?.abort(reason);
    run?.check();
  }

  /** Call this when the node has stopped. All running jobs lose their leadership or lock. */
  stop(reason: RaftError): void {
    this.#stopReason ??= reason;
    for (const { run } of this.#calls.values()) run?.lose(reason);
  }

  async #perform<End>(
    job: MainJob,
    request: (id: number) => Promise<End>,
  ): Promise<readonly [End, JobOutcome]> {
    this.#callCount += 1;
    const id = this.#callCount;
    const call: Call = { job, run: null, outcome: Promise.resolve(noOutcome) };
    this.#calls.set(id, call);
    try {
      return [await request(id), await call.outcome];
    } finally {
      // The job may still be running if the node's thread has crashed.
      await call.outcome;
      this.#calls.delete(id);
    }
  }
}

/** Returns or throws what the job has returned or thrown. */
export function resultOf(outcome: JobOutcome): unknown {
  if ('error' in outcome) throw outcome.error;
  return outcome.result;
}
