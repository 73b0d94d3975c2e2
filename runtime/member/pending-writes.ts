/** Keeps a lock's release, and a close, from overtaking writes that the program has not awaited. */

import { NodeStoppedError } from '../base/errors.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import { type JobOutcome, outcomeOf } from '../raft/leadership/job-run.ts';

/**
 * A close gives up if no call has ended for two checks. One would not do: after the event loop was blocked,
 * timers run before the responses are read.
 */
const CHECK_MS = 250;

interface Queue {
  readonly callCount: number;
  /** Resolves when the writes that are pending now have ended. */
  drained(): Promise<unknown> | undefined;
  refuseWaiting(error: Error): void;
}

type Job = (lock: { isHeld(): boolean } | null) => unknown;

export class PendingWrites {
  /** How many calls have ended. */
  endCount = 0;
  readonly #queues: ReadonlyMap<string, Queue>;
  /** The function that ends each wait, and whether a close may call it. */
  readonly #waits = new Map<() => void, boolean>();

  constructor(queues: ReadonlyMap<string, Queue>) {
    this.#queues = queues;
  }

  /** Resolves when the writes that are pending now have ended, or when a close gives up. Never rejects. */
  ended(queues = [...this.#queues.values()], { mayGiveUp = true } = {}): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        this.#waits.delete(end);
        resolve();
      };
      this.#waits.set(end, mayGiveUp);
      void Promise.all(queues.map((queue) => queue.drained())).then(end);
    });
  }

  /**
   * Calls `request` with a job that keeps its lock until the writes of `job` have ended. It skips queues that
   * got no call meanwhile, so that an unrelated import does not hold the lock. If the lock is lost after
   * `job` has ended, the call still settles like `job`, or else a job that is done would be run again.
   */
  async underLock(job: (lock: never) => unknown, request: (job: Job) => Promise<unknown>): Promise<unknown> {
    let done: JobOutcome | undefined;
    const settle = (outcome: JobOutcome) =>
      'error' in outcome ? Promise.reject(outcome.error) : outcome.result;
    const longer: Job = async (lock) => {
      const before = new Map([...this.#queues.values()].map((queue) => [queue, queue.callCount]));
      const outcome = await outcomeOf(() => job(lock as never));
      const used = [...this.#queues.values()].filter((queue) => queue.callCount > (before.get(queue) ?? 0));
      if (used.length > 0 && lock?.isHeld() === true) {
        done = outcome;
        // If a close runs out of time, the lock expires, instead of being released ahead of these writes.
        await this.ended(used, { mayGiveUp: false });
      }
      return settle(outcome);
    };
    try {
      return await request(longer);
    } catch (error) {
      return await settle(done ?? { error });
    }
  }

  /**
   * Settles like `closing`, and meanwhile limits the waits, so that a backlog leaves time to release the
   * locks and to hand over. After half of the time, calls that still wait are refused. After three quarters,
   * or if the cluster does not respond, those in flight are left behind too.
   */
  async during<Result>(clock: Clock, timeoutMs: number, closing: Promise<Result>): Promise<Result> {
    const startMs = clock.nowMs();
    let timer: RunningTimer | undefined;
    const checkLater = (stalledChecks: number) => {
      const [endCount, hadWaits] = [this.endCount, this.#waits.size > 0];
      timer = clock.startTimer(Math.min(CHECK_MS, timeoutMs > 4 ? timeoutMs / 4 : 1), () => {
        const stalled = hadWaits && this.endCount === endCount ? stalledChecks + 1 : 0;
        this.#giveUp(stalled >= 2 ? 1 : (clock.nowMs() - startMs) / timeoutMs);
        checkLater(stalled);
      });
    };
    checkLater(0);
    try {
      return await closing;
    } finally {
      timer?.cancel();
    }
  }

  /** `usedShare` is the part of the close's time that has passed. */
  #giveUp(usedShare: number): void {
    if (usedShare < 1 / 2 || this.#waits.size === 0) return;
    const message = 'Nothing was changed: the node or client was closed while the call waited to be sent.';
    const error = new NodeStoppedError(message, { outcome: 'refused' });
    for (const queue of this.#queues.values()) queue.refuseWaiting(error);
    if (usedShare >= 3 / 4) for (const [end, mayGiveUp] of this.#waits) if (mayGiveUp) end();
  }
}
