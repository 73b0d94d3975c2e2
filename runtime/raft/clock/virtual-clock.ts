/** A clock that advances only on request, for tests, simulation and the browser. */

import type { Clock, RunningTimer } from './clock.ts';

interface Due extends RunningTimer {
  readonly atMs: number;
  readonly fire: () => void;
  cancelled: boolean;
}

export class VirtualClock implements Clock {
  private time = 0;
  /** In the order in which they were started, in which they fire if they are due at the same time. */
  private timers: Due[] = [];
  private deferred: (() => void)[] = [];

  nowMs(): number {
    return this.time;
  }

  startTimer(delayMs: number, fire: () => void): RunningTimer {
    const due: Due = {
      atMs: this.time + Math.max(0, delayMs),
      fire,
      cancelled: false,
      cancel() {
        this.cancelled = true;
      },
    };
    this.timers.push(due);
    return due;
  }

  defer(task: () => void): void {
    this.deferred.push(task);
  }

  /** Runs deferred tasks, including those that they defer, until none is left. Time does not advance. */
  runDeferred(): void {
    while (this.deferred.length > 0) {
      const tasks = this.deferred;
      this.deferred = [];
      for (const task of tasks) task();
    }
  }

  /** Moves the time forward. Timers fire in order, each with the clock set to its deadline. */
  advance(byMs: number): void {
    const until = this.time + byMs;
    this.runDeferred();
    for (let next = this.takeDue(until); next !== null; next = this.takeDue(until)) {
      this.time = Math.max(this.time, next.atMs);
      next.fire();
      this.runDeferred();
    }
    this.time = until;
  }

  private takeDue(until: number): Due | null {
    this.timers = this.timers.filter((timer) => !timer.cancelled);
    let first: Due | null = null;
    for (const timer of this.timers) {
      if (timer.atMs > until) continue;
      if (first === null || timer.atMs < first.atMs) first = timer;
    }
    if (first !== null) this.timers.splice(this.timers.indexOf(first), 1);
    return first;
  }
}
