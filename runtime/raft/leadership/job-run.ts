/** One execution of a leader job or a lock job. Only one process may run such a job at a time. */

import type { RaftError } from '../../base/errors.ts';
import type { Clock, RunningTimer } from '../clock/clock.ts';

/** The argument of a leader job. */
export interface Leadership {
  /**
   * The fencing token: an integer greater than the token of every earlier run, on any server. A resource that
   * rejects tokens below the highest it has seen is safe from a job that outlives its leadership.
   */
  readonly token: number;
  /** Aborted when this server may have lost leadership, or the node is closed. The job should then end. */
  readonly signal: AbortSignal;
  /**
   * True while no other server can be the leader. It reads the clock on each call, so it is correct even
   * right after a process pause or a blocked event loop, when `signal` has not been aborted yet.
   */
  readonly isHeld: () => boolean;
}

export interface JobRunDependencies {
  readonly clock: Clock;
  /** When the lease expires. From then on, another process may run the job. */
  readonly endMs: () => number;
  /** Called when the lease expires, or earlier if a step ends the leadership. */
  readonly onEnded: () => void;
}

/** Caps the timer: Node accepts no delay above 24 days, and a lease may be unlimited. */
const LONGEST_ALARM_MS = 1000;

/** The key of a job's JobRun. It is a property of `isHeld`, and not of `Leadership`, which is public API. */
const RUN = Symbol('run');
const runOf = ({ isHeld }: Pick<Leadership, 'isHeld'>) => (isHeld as { [RUN]?: JobRun })[RUN];

/** When the job's lease expires. For jobs that run in a different thread from their node. */
export function endMsOf(leadership: Pick<Leadership, 'isHeld'>): number {
  return runOf(leadership)?.endMs ?? Number.NEGATIVE_INFINITY;
}

/**
 * Node creates a signal at its first use, which is expensive, and most short jobs never use it. All jobs
 * share this getter: V8 would keep one for each, and all that it refers to, until a full garbage collection.
 */
const lazySignal = {
  enumerable: true,
  get(this: Leadership) {
    return runOf(this)?.signal;
  },
};

export class JobRun {
  readonly leadership: Leadership;
  readonly #dependencies: JobRunDependencies;
  readonly #controller = new AbortController();
  #isLost = false;
  #hasExpired = false;
  #hasEnded = false;
  #alarm: RunningTimer | null = null;
  #alarmMs = 0;

  constructor(dependencies: JobRunDependencies, token: number) {
    this.#dependencies = dependencies;
    const isHeld = () => this.#isHeld();
    isHeld[RUN] = this;
    this.leadership = Object.defineProperty({ token, isHeld }, 'signal', lazySignal) as never;
    this.#watchClock();
  }

  /** True if the leadership ended before the job did. */
  get isLost(): boolean {
    return this.#isLost;
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  get isAborted(): boolean {
    return this.signal.aborted;
  }

  get endMs(): number {
    return this.#isLost ? Number.NEGATIVE_INFINITY : this.#dependencies.endMs();
  }

  /** Call this after each step of the core, because a step may end leadership before the lease expires. */
  check(): void {
    if (this.#isLost || this.#hasEnded) return;
    if (this.#isHeld()) this.#watchClock();
    else this.#dependencies.onEnded();
  }

  lose(reason: RaftError): void {
    this.#isLost = true;
    this.end();
    this.abort(reason);
  }

  /** Asks the job to end. In contrast to `lose`, the job keeps its leadership or lock until it has ended. */
  abort(reason: RaftError): void {
    if (!this.isAborted) this.#controller.abort(reason);
  }

  /**
   * The job has ended. If it has seen the expiry before the timer has fired, it may have left work undone, so
   * the run is lost. One that has not looked has done its work, and would outlast its next lease too.
   */
  end(): void {
    if (this.#hasExpired) this.check();
    this.#hasEnded = true;
    this.#alarm?.cancel();
  }

  /**
   * Reads the clock instead of relying on the timer: after a process pause the job can resume before the
   * timer fires, while another server is already running it. A late renewal does not revive the run, because
   * the job may have seen the expiry, and be about to return with its work undone.
   */
  #isHeld(): boolean {
    this.#hasExpired ||= this.#dependencies.clock.nowMs() >= this.endMs;
    return !this.#hasExpired;
  }

  /**
   * Arms a timer for the lease expiry. Usually the lease has been renewed by the time the timer fires, and
   * `check` arms it again.
   */
  #watchClock(): void {
    const { clock, endMs } = this.#dependencies;
    const nowMs = clock.nowMs();
    const alarmMs = Math.min(endMs(), nowMs + LONGEST_ALARM_MS);
    if (this.#alarm !== null && this.#alarmMs <= alarmMs) return;
    this.#alarm?.cancel();
    this.#alarmMs = alarmMs;
    this.#alarm = clock.startTimer(Math.max(0, alarmMs - nowMs), () => {
      this.#alarm = null;
      this.check();
    });
  }
}

/** What a job returned or threw. */
export type JobOutcome = { readonly result: unknown } | { readonly error: unknown };

export async function outcomeOf(run: () => unknown): Promise<JobOutcome> {
  try {
    return { result: await run() };
  } catch (error) {
    return { error };
  }
}
