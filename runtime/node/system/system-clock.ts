/** The monotonic clock of the machine. Changing the system time cannot trigger an election. */

import type { Clock, RunningTimer } from '../../raft/clock/clock.ts';
import { MAX_TIMER_MS } from '../../raft/option-ranges.ts';
import { RecentDelay } from './recent-delay.ts';

const recentDelay = new RecentDelay();

function startMeasuredTimer(delayMs: number, fire: () => void): NodeJS.Timeout {
  const dueMs = performance.now() + delayMs;
  // Node rounds down both the delay and the start time. A timer that fires early must be started again.
  const wholeMs = Math.min(Math.ceil(delayMs) + 1, MAX_TIMER_MS);
  return setTimeout(() => {
    recentDelay.observe(dueMs, performance.now());
    fire();
  }, wholeMs);
}

export const systemClock: Required<Clock> = {
  nowMs: () => performance.now(),
  unixMs: () => Date.now(),
  startTimer(delayMs: number, fire: () => void): RunningTimer {
    const timer = startMeasuredTimer(delayMs, fire);
    return { cancel: () => clearTimeout(timer) };
  },
  defer(task: () => void): void {
    setImmediate(task);
  },
  recentDelayMs: () => recentDelay.at(performance.now()),
};

/** A clock whose timers do not keep the process alive. */
export const backgroundClock: Clock = {
  ...systemClock,
  startTimer: (delayMs, fire) => {
    const timer = startMeasuredTimer(delayMs, fire).unref();
    return { cancel: () => clearTimeout(timer) };
  },
};
