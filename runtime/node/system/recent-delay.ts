/** Tracks how late timers fire, which shows whether the process gets the CPU when it needs it. */

/** A delay is half forgotten after this time. */
const HALF_LIFE_MS = 5000;
/** A longer delay counts as this much, so that a process that was suspended soon forgets it. */
const MAX_DELAY_MS = 1000;

export class RecentDelay {
  #delayMs = 0;
  #measuredAtMs = 0;

  /** The longest recent delay, reduced according to its age. */
  at(nowMs: number): number {
    // Time can go back if an application's tests use fake timers.
    return this.#delayMs * 0.5 ** (Math.abs(nowMs - this.#measuredAtMs) / HALF_LIFE_MS);
  }

  /** Call this when a timer fires. */
  observe(dueMs: number, nowMs: number): void {
    this.#delayMs = Math.min(MAX_DELAY_MS, Math.max(nowMs - dueMs, this.at(nowMs)));
    this.#measuredAtMs = nowMs;
  }
}
