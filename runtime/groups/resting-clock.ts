/**
 * The clock of one group. While the group rests, its timers stand still, so it costs nothing. The server uses
 * its clock for everything that it does, and each use ends the rest.
 */

import type { Clock, RunningTimer } from '../raft/clock/clock.ts';

export class RestingClock implements Clock {
  readonly #clock: Clock;
  /** In any order. */
  readonly #timers: PausableTimer[] = [];
  /** Null while the group does not rest. */
  #restingSinceMs: number | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isResting(): boolean {
    return this.#restingSinceMs !== null;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  startTimer(delayMs: number, fire: () => void): RunningTimer {
    this.wake();
    const timer = new PausableTimer(this.#timers, this.nowMs() + delayMs, fire);
    timer.run(this.#clock);
    return timer;
  }

  defer(task: () => void): void {
    this.wake();
    this.#clock.defer(task);
  }

  rest(): void {
    if (this.isResting) return;
    this.#restingSinceMs = this.nowMs();
    for (const timer of this.#timers) timer.pause();
  }

  /** The timers go on with the time that they had left. */
  wake(): void {
    if (this.#restingSinceMs === null) return;
    const restedMs = this.nowMs() - this.#restingSinceMs;
    this.#restingSinceMs = null;
    for (const timer of this.#timers) {
      timer.dueMs += restedMs;
      timer.run(this.#clock);
    }
  }
}

class PausableTimer implements RunningTimer {
  dueMs: number;
  /** The timers of the group, with this one at `position` until it ends. */
  readonly #group: PausableTimer[];
  #position: number;
  readonly #fire: () => void;
  /** Null while the group rests. */
  #running: RunningTimer | null = null;

  constructor(group: PausableTimer[], dueMs: number, fire: () => void) {
    this.dueMs = dueMs;
    this.#group = group;
    this.#position = group.length;
    this.#fire = fire;
    group.push(this);
  }

  run(clock: Clock): void {
    this.#running = clock.startTimer(Math.max(0, this.dueMs - clock.nowMs()), () => {
      this.#end();
      this.#fire();
    });
  }

  pause(): void {
    this.#running?.cancel();
    this.#running = null;
  }

  cancel(): void {
    this.pause();
    this.#end();
  }

  #end(): void {
    if (this.#group[this.#position] !== this) return;
    const last = this.#group.pop() as PausableTimer;
    if (last === this) return;
    this.#group[this.#position] = last;
    last.#position = this.#position;
  }
}
