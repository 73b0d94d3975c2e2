/**
 * The clock of one group. While the group is quiesced its timers are suspended, so it uses no CPU time. Any
 * activity of the server starts a timer or defers a task, so `startTimer` and `defer` wake the group.
 */

import { defined } from '../base/assert.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';

export class GroupClock implements Clock {
  readonly #clock: Clock;
  /** The active timers, in any order. */
  readonly #timers: PausableTimer[] = [];
  /** Null while the group is awake. */
  #quiescedSinceMs: number | null = null;
  #totalQuiescedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isQuiesced(): boolean {
    return this.#quiescedSinceMs !== null;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  /** The time for the deadlines of timers. It stops while the group is quiesced, unlike that of leases. */
  timerMs(): number {
    return (this.#quiescedSinceMs ?? this.nowMs()) - this.#totalQuiescedMs;
  }

  recentDelayMs(): number {
    return this.#clock.recentDelayMs?.() ?? 0;
  }

  startTimer(delayMs: number, fire: () => void): RunningTimer {
    this.wake();
    const timer = new PausableTimer(this.#timers, this.timerMs() + delayMs, fire);
    timer.run(this.#clock, delayMs);
    return timer;
  }

  defer(task: () => void): void {
    this.wake();
    this.#clock.defer(task);
  }

  /** Like `defer`, for the rest of a timer's work. If the group is quiesced meanwhile, the task waits. */
  deferAsTimer(task: () => void): void {
    this.#clock.defer(() => {
      if (this.isQuiesced) new PausableTimer(this.#timers, this.timerMs(), task);
      else task();
    });
  }

  quiesce(): void {
    if (this.isQuiesced) return;
    this.#quiescedSinceMs = this.nowMs();
    for (const timer of this.#timers) timer.pause();
  }

  /** Resumes each timer with the time that it had left. */
  wake(): void {
    if (this.#quiescedSinceMs === null) return;
    this.#totalQuiescedMs += this.nowMs() - this.#quiescedSinceMs;
    this.#quiescedSinceMs = null;
    for (const timer of this.#timers) timer.run(this.#clock, timer.dueMs - this.timerMs());
  }
}

class PausableTimer implements RunningTimer {
  readonly dueMs: number;
  /** The group's active timers. This timer is at index `#position` until it fires or is canceled. */
  readonly #timers: PausableTimer[];
  #position: number;
  readonly #fire: () => void;
  /** Null while the group is quiesced. */
  #running: RunningTimer | null = null;

  constructor(timers: PausableTimer[], dueMs: number, fire: () => void) {
    this.dueMs = dueMs;
    this.#timers = timers;
    this.#position = timers.length;
    this.#fire = fire;
    timers.push(this);
  }

  run(clock: Clock, delayMs: number): void {
    this.#running = clock.startTimer(Math.max(0, delayMs), () => {
      this.#remove();
      this.#fire();
    });
  }

  pause(): void {
    this.#running?.cancel();
    this.#running = null;
  }

  cancel(): void {
    this.pause();
    this.#remove();
  }

  /** Removes the timer from the list in constant time, by moving the last one into its slot. */
  #remove(): void {
    if (this.#timers[this.#position] !== this) return;
    const last = defined(this.#timers.pop());
    if (last === this) return;
    this.#timers[this.#position] = last;
    last.#position = this.#position;
  }
}
