/**
 * The clock of nodes that run in the test's process with real files and sockets. It follows the real time, but
 * leaves out stalls of the event loop: on a busy machine they would start elections and expire requests.
 */

import { afterAll } from 'vitest';
import { backgroundClock, systemClock } from '../runtime/node/system-clock.ts';
import type { Clock } from '../runtime/raft/clock/clock.ts';

/** The most time that passes in one turn of the event loop. An election timeout then takes 20 turns or more. */
const TURN_MS = 20;

let lastTurn = { realMs: performance.now(), pacedMs: performance.now() };
const nowMs = () => lastTurn.pacedMs + Math.min(performance.now() - lastTurn.realMs, TURN_MS);
const turns = setInterval(() => {
  lastTurn = { pacedMs: nowMs(), realMs: performance.now() };
}, TURN_MS / 2).unref();
afterAll(() => clearInterval(turns));

function paced(real: Clock): Clock {
  const startTimer: Clock['startTimer'] = (delayMs, fire) => {
    const dueMs = nowMs() + delayMs;
    const fireIfDue = () => {
      if (nowMs() >= dueMs) fire();
      else timer = real.startTimer(dueMs - nowMs(), fireIfDue);
    };
    let timer = real.startTimer(delayMs, fireIfDue);
    return { cancel: () => timer.cancel() };
  };
  return { ...real, nowMs, startTimer };
}

for (const clock of [systemClock, backgroundClock]) {
  const real = { ...clock };
  Object.assign(clock, paced(real));
  afterAll(() => void Object.assign(clock, real));
}
