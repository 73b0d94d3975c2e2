/** What actors take from their machine. The simulator passes the environment of a simulated process. */

import { randomBytes, randomUUID } from 'node:crypto';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import type { Clock, Random } from '../raft/clock/clock.ts';

export interface ActorEnvironment {
  readonly clock: Pick<Clock, 'startTimer' | 'defer'>;
  readonly random: Random;
  readonly randomBytes: (count: number) => Buffer;
  readonly randomUUID: () => string;
}

export const systemEnvironment: ActorEnvironment = {
  clock: {
    startTimer(delayMs, fire) {
      const timer = setTimeout(fire, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
    defer: (task) => void setImmediate(task),
  },
  random: () => Math.random(),
  randomBytes,
  randomUUID,
};

/** Resolves after the delay, or when the signal is aborted. */
export function pause({ clock }: ActorEnvironment, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      timer.cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = clock.startTimer(delayMs, end);
    signal?.addEventListener('abort', end);
    if (signal?.aborted) end();
  });
}
