/** The runtime's sources of time and randomness. The core is deterministic and uses neither. */

export interface RunningTimer {
  /** The timer does not fire afterwards, even if it is already due. */
  cancel(): void;
}

export interface Clock {
  /** Milliseconds on a monotonic clock with an arbitrary origin. */
  nowMs(): number;
  /** Unix time in milliseconds, for the commands of typed machines. Default: `nowMs`. */
  unixMs?(): number;
  /** Calls `fire` once, after `delayMs` (>= 0) or later, never before this call returns. */
  startTimer(delayMs: number, fire: () => void): RunningTimer;
  /** Runs `task` after the events that are already queued, and before any timer. */
  defer(task: () => void): void;
  /**
   * Optional: how late timers have recently fired. On a machine that is short of CPU time, a server then
   * waits longer before it suspects its peers.
   */
  recentDelayMs?(): number;
}

/** Uniform in [0, 1). */
export type Random = () => number;

export const pause = (clock: Pick<Clock, 'startTimer'>, ms: number) =>
  new Promise<void>((resolve) => clock.startTimer(ms, resolve));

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
