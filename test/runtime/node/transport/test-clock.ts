/** The system clock, for tests with real sockets. */

import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import type { Clock, RunningTimer } from '../../../../runtime/raft/clock/clock.ts';

export class TestClock implements Clock {
  /** The timers that are running. */
  readonly running = new Map<RunningTimer, { readonly delayMs: number; readonly fire: () => void }>();

  nowMs(): number {
    return systemClock.nowMs();
  }

  startTimer(delayMs: number, fire: () => void): RunningTimer {
    const timeout = systemClock.startTimer(delayMs, () => {
      this.running.delete(timer);
      fire();
    });
    const timer: RunningTimer = {
      cancel: () => {
        timeout.cancel();
        this.running.delete(timer);
      },
    };
    this.running.set(timer, { delayMs, fire });
    return timer;
  }

  /** Fires the running timers that were started with at most this delay. */
  expire(maxDelayMs: number): void {
    for (const [timer, { delayMs, fire }] of [...this.running]) {
      if (delayMs > maxDelayMs || !this.running.has(timer)) continue;
      timer.cancel();
      fire();
    }
  }

  defer(task: () => void): void {
    setImmediate(task);
  }
}
