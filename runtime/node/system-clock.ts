/** The monotonic clock of the machine. Changing the system time cannot trigger an election. */

import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import { RecentDelay } from './recent-delay.ts';

const recentDelay = new RecentDelay();

function startMeasuredTimer(delayMs: number, fire: () => void): NodeJS.Timeout {
  const dueMs = performance.now() + delayMs;
  return setTimeout(() => {
    recentDelay.observe(dueMs, performance.now());
    fire();
  }, delayMs);
}

export const systemClock: Clock = {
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
