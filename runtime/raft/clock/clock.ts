/** Time and randomness, which the core itself does not use. */

export interface RunningTimer {
  /** The timer does not fire afterwards, even if it is already due. */
  cancel(): void;
}

export interface Clock {
  /** Milliseconds on a monotonic clock with an arbitrary origin. */
  nowMs(): number;
  /** Calls `fire` once, after `delayMs` (>= 0) or later, never before this call returns. */
  startTimer(delayMs: number, fire: () => void): RunningTimer;
  /** Runs `task` after the events that are already queued, and before any timer. */
  defer(task: () => void): void;
}

/** Uniform in [0, 1). */
export type Random = () => number;

/** Resolves when `work` completes or the timeout expires. `work` must not reject. */
export function settledWithin(clock: Clock, timeoutMs: number, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const deadline = clock.startTimer(timeoutMs, resolve);
    void work.then(() => {
      deadline.cancel();
      resolve();
    });
  });
}
