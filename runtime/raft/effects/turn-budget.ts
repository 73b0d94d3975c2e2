/** The time budget per event loop turn for one kind of work, such as applying entries or catch-up sends. */

import type { Clock } from '../clock/clock.ts';

/** How long one kind of work may run before it yields to the event loop. */
export const SLICE_MS = 5;

export class TurnBudget {
  readonly #clock: Clock;
  /** The time of the last call of `isSpent`. */
  lastReadMs = 0;
  /** Null until the first call of `isSpent` in this turn. */
  #endMs: number | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call this at the start of each event loop turn. */
  begin(): void {
    this.#endMs = null;
  }

  /** The first call in a turn starts the budget. */
  isSpent(): boolean {
    this.lastReadMs = this.#clock.nowMs();
    this.#endMs ??= this.lastReadMs + SLICE_MS;
    return this.lastReadMs >= this.#endMs;
  }
}

/**
 * Whether to read the clock after `count` calls: often at first, to notice slow calls, then rarely, because
 * reading it costs more than a fast call.
 */
export const shouldReadClock = (count: number): boolean => (count & (count - 1)) === 0 || count % 64 === 0;
