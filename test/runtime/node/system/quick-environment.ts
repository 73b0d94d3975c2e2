/** Real files and sockets for members in the test's process, with small log segments and less waiting. */

import { beforeAll } from 'vitest';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import { backgroundClock, systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import type { Clock } from '../../../../runtime/raft/clock/clock.ts';
import { SMALL_SEGMENTS } from './small-segments.ts';

/** The time that one idle turn of the event loop skips. An election timeout takes about 40 turns. */
const SKIP_MS = 10;
/** Work that goes on outside the event loop: file system calls, connects, writes and child processes. */
const OUTSIDE_WORK = /Req|Connect|Write|Process/;

let skippedMs = 0;
const timers = new Set<{ readonly dueMs: number; readonly fire: () => void }>();
const nowMs = () => systemClock.nowMs() + skippedMs;

function skipping<Real extends Clock>(real: Real): Real {
  const startTimer: Clock['startTimer'] = (delayMs, task) => {
    const cancel = () => {
      timers.delete(timer);
      realTimer.cancel();
    };
    const fire = () => {
      cancel();
      task();
    };
    const timer = { dueMs: nowMs() + delayMs, fire };
    const realTimer = real.startTimer(delayMs, fire);
    timers.add(timer);
    return { cancel };
  };
  return { ...real, nowMs, startTimer, recentDelayMs: () => systemClock.recentDelayMs() };
}

export const quickEnvironment: Environment = {
  ...systemEnvironment,
  clock: skipping(systemClock),
  backgroundClock: skipping(backgroundClock),
  limits: SMALL_SEGMENTS,
};

/**
 * For the tests of the enclosing file or suite, the clocks of `quickEnvironment` run up to ten times as fast
 * while the process waits only for timers. All members must use them, and so must clients that hold locks.
 * The time of day skips nothing, so this does not suit tests of typed commands' time or of actors' timers.
 */
export function skipIdleTime(): void {
  beforeAll(() => {
    let idleMs = performance.nodeTiming.idleTime;
    const interval = setInterval(() => {
      const wasIdle = performance.nodeTiming.idleTime - idleMs > 0.5;
      idleMs = performance.nodeTiming.idleTime;
      if (wasIdle && !process.getActiveResourcesInfo().some((kind) => OUTSIDE_WORK.test(kind)))
        skippedMs += SKIP_MS;
      const atMs = nowMs();
      const due = [...timers].filter(({ dueMs }) => dueMs <= atMs);
      for (const timer of due.sort((one, other) => one.dueMs - other.dueMs))
        if (timers.has(timer)) timer.fire();
    }, 1);
    return () => clearInterval(interval);
  });
}
