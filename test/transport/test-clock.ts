/** The system clock, for tests with real sockets. */

import { systemClock } from '../../runtime/node/system-clock.ts';
import type { Clock, RunningTimer } from '../../runtime/raft/clock/clock.ts';

export class TestClock implements Clock {
  /** The timers that are running. */
  readonly running = new Set<RunningTimer>();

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
    this.running.add(timer);
    return timer;
  }

  defer(task: () => void): void {
    setImmediate(task);
  }
}
