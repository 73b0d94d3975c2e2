/**
 * A virtual clock that runs by itself, up to ten times as fast as real time. It pauses while the
 * process stalls, so a busy machine causes no elections and no timeouts.
 */

import { clearInterval, setImmediate, setInterval } from 'node:timers';
import type { RunningTimer } from '../../raft/clock/clock.ts';
import { VirtualClock } from '../../raft/clock/virtual-clock.ts';
import { systemClock } from '../system/system-clock.ts';

/** The time that passes per turn of the event loop. */
const STEP_MS = 10;
/** Simulating the heartbeats of a longer time would take seconds. */
const MAX_SIMULATED_MS = 60_000;

/** Bound at import, because a test may install fake timers later. */
const real = { setImmediate, setInterval, clearInterval };

export class RunningClock extends VirtualClock {
  readonly #interval = real.setInterval(() => this.advance(STEP_MS), 1);
  #isScheduled = false;
  #hasStopped = false;
  #skippedMs = 0;

  unixMs(): number {
    return Date.now() + this.#skippedMs;
  }

  override startTimer(delayMs: number, fire: () => void): RunningTimer {
    return this.#hasStopped ? systemClock.startTimer(delayMs, fire) : super.startTimer(delayMs, fire);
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

  /** Pending and later timers still fire, or a call that pauses before a retry would never settle. */
  stop(): void {
    this.#hasStopped = true;
    real.clearInterval(this.#interval);
    this.advance(MAX_SIMULATED_MS);
  }
}
