/**
 * A virtual clock that runs by itself, up to ten times as fast as real time. It pauses while the
 * process stalls, so a busy machine causes no elections and no timeouts.
 */

import { clearInterval, setImmediate, setInterval } from 'node:timers';
import { VirtualClock } from '../../raft/clock/virtual-clock.ts';

/** The time that passes per turn of the event loop. */
const STEP_MS = 10;
/** Simulating the heartbeats of a longer time would take seconds. */
const MAX_SIMULATED_MS = 60_000;

/** Bound at import, because a test may install fake timers later. */
const real = { setImmediate, setInterval, clearInterval };

export class RunningClock extends VirtualClock {
  readonly #interval = real.setInterval(() => this.advance(STEP_MS), 1);
  #isScheduled = false;
  #skippedMs = 0;

  unixMs(): number {
    return Date.now() + this.#skippedMs;
  }

  /** Deferred tasks do not wait for the next step, so messages take no time. */
  override defer(task: () => void): void {
    super.defer(task);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    real.setImmediate(() => {
      this.#isScheduled = false;
      this.runDeferred();
    });
  }

  /** Moves Unix time by `ms` at once, and runs the timers as fast as possible. */
  async skip(ms: number): Promise<void> {
    this.#skippedMs += ms;
    for (const endMs = this.nowMs() + Math.min(ms, MAX_SIMULATED_MS); this.nowMs() < endMs; )
      await this.step();
  }

  /** Advances by one step, and lets the promises that it has settled continue. */
  step(): Promise<void> {
    this.advance(STEP_MS);
    return new Promise((resolve) => real.setImmediate(resolve));
  }

  stop(): void {
    real.clearInterval(this.#interval);
  }
}
