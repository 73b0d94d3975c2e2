/** The monotonic clock of the machine. Changing the system time cannot trigger an election. */

import type { Clock, RunningTimer } from '../raft/clock/clock.ts';

export const systemClock: Clock = {
  nowMs: () => performance.now(),
  unixMs: () => Date.now(),
  startTimer(delayMs: number, fire: () => void): RunningTimer {
    const timer = setTimeout(fire, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
  defer(task: () => void): void {
    setImmediate(task);
  },
};

/** A clock whose timers do not keep the process alive. */
export const backgroundClock: Clock = {
  ...systemClock,
  startTimer: (delayMs, fire) => {
    const timer = setTimeout(fire, delayMs).unref();
    return { cancel: () => clearTimeout(timer) };
  },
};
