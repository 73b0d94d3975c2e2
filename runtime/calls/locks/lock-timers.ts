/** The lengths of the lock request chart's timers. The generator reads them too, to find starved timers. */

export const DEFAULT_TTL_MS = 10_000;

/** The number of renewals per TTL. The lock survives the loss of two in a row. */
export const RENEWALS_PER_TTL = 4;

interface LockTimerLengths {
  readonly ttlMs: number;
  readonly leaderTimeoutMs: number;
}

/**
 * The length of a timer. `delay` is its number in the chart, which counts renewal intervals, except for
 * `leaderTimeout`.
 */
export function lockTimerLengthMs(timer: string, delay: number, lengths: LockTimerLengths): number {
  return delay * (timer === 'leaderTimeout' ? lengths.leaderTimeoutMs : lengths.ttlMs / RENEWALS_PER_TTL);
}
