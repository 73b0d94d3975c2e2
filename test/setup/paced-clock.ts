/**
 * The clock of nodes that run in the test's process with real files and sockets. It follows real time, but
 * nearly stops while the event loop stalls. On a busy machine, stalls would start elections and end requests.
 */

import { backgroundClock, systemClock } from '../../runtime/node/system/system-clock.ts';
import type { Clock } from '../../runtime/raft/clock/clock.ts';

/** So much of a turn of the event loop counts in full. An election timeout takes about 20 turns. */
const TURN_MS = 20;
/** The rate for the rest of a turn. Not zero, because sliced work loops until the clock has advanced. */
const STALL_RATE = 1 / 50;

/** Bound now, because a test with fake timers replaces `performance`, and this clock must never go back. */
const realNowMs = performance.now.bind(performance);

let lastTurn = { realMs: realNowMs(), pacedMs: realNowMs() };

function nowMs(): number {
  const realMs = realNowMs() - lastTurn.realMs;
  return lastTurn.pacedMs + Math.min(realMs, TURN_MS) + Math.max(0, realMs - TURN_MS) * STALL_RATE;
}

function paced(real: Clock): Clock {
  const startTimer: Clock['startTimer'] = (delayMs, fire) => {
    const dueMs = nowMs() + delayMs;
    const fireIfDue = () => {
      const remainingMs = dueMs - nowMs();
      if (remainingMs <= 0) fire();
      else timer = real.startTimer(remainingMs, fireIfDue);
    };
    let timer = real.startTimer(delayMs, fireIfDue);
    return { cancel: () => timer.cancel() };
  };
  // Stalls hardly count, so they must not stretch election timeouts either.
  return { ...real, nowMs, startTimer, recentDelayMs: () => 0 };
}

let isPaced = false;

/** Changes the system clock of this thread, once and for good. */
export function paceClocks(): void {
  if (isPaced) return;
  isPaced = true;
  const endTurn = () => {
    lastTurn = { pacedMs: nowMs(), realMs: realNowMs() };
  };
  setInterval(endTurn, TURN_MS / 2).unref();
  for (const clock of [systemClock, backgroundClock]) Object.assign(clock, paced({ ...clock }));
}
