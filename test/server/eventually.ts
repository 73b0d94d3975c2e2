/** Waits for events in other processes. */

import { setTimeout as pause } from 'node:timers/promises';

const POLL_MS = 5;

/**
 * Ends a test that hangs. It is long, because a busy machine can take many times as long as an idle one, and
 * no test checks speed.
 */
export const HUNG_MS = 240_000;

/** The pause between two checks. */
export const pollPause = () => pause(POLL_MS);

/**
 * Repeats `find` until it returns neither undefined nor false. `what` names the awaited event in the error.
 */
export async function eventually<Found>(
  what: string,
  find: () => Found | undefined | false,
  deadlineMs = HUNG_MS,
): Promise<Found> {
  const end = performance.now() + deadlineMs;
  for (;;) {
    const found = find();
    if (found !== undefined && found !== false) return found;
    if (performance.now() > end) throw new Error(`Waited ${deadlineMs} ms in vain: ${what}.`);
    await pollPause();
  }
}

/** The errors with which a healthy cluster may respond during an election, or when it is slow. */
const UNAVAILABLE = /etcdserver: (no leader|request timed out)/;

/**
 * Retries a call while the cluster is unavailable, as etcd clients do: on a busy machine, an election can
 * happen at any time. Any other error rejects. The call must be idempotent.
 */
export async function whenAvailable<Result>(call: () => Promise<Result>): Promise<Result> {
  for (const end = performance.now() + HUNG_MS; ; await pollPause()) {
    try {
      return await call();
    } catch (error) {
      if (!UNAVAILABLE.test(String(error)) || performance.now() > end) throw error;
    }
  }
}
