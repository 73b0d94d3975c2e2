/** Waits for events in other processes. */

import { setTimeout as pause } from 'node:timers/promises';

const POLL_MS = 5;
/** The pause between two requests. Each costs the client and the server about a millisecond of CPU time. */
export const RETRY_MS = 40;

/**
 * Ends a test that hangs. It is long, because a busy machine can take many times as long as an idle one, and
 * no test checks speed.
 */
export const HUNG_MS = 240_000;

/** The pause between two checks. */
export const pollPause = () => pause(POLL_MS);

/**
 * Repeats `find` until it returns neither undefined nor false. `what` names the awaited event in the error.
 * A `find` that sends requests needs a longer `pollMs`, or it slows the servers down.
 */
export async function eventually<Found>(
  what: string,
  find: () => Found | undefined | false | Promise<Found | undefined | false>,
  { deadlineMs = HUNG_MS, pollMs = POLL_MS } = {},
): Promise<Found> {
  for (const end = performance.now() + deadlineMs; ; await pause(pollMs)) {
    const found = await find();
    if (found !== undefined && found !== false) return found;
    if (performance.now() > end) throw new Error(`Waited ${deadlineMs} ms in vain: ${what}.`);
  }
}

/** The errors with which a healthy cluster may respond during an election, or when it is slow. */
const UNAVAILABLE = /etcdserver: (no leader|request timed out)/;

/**
 * Retries a call while the cluster is unavailable, as etcd clients do: on a busy machine, an election can
 * happen at any time. Any error that does not match `temporary` rejects. The call must be idempotent.
 */
export async function whenAvailable<Result>(
  call: () => Promise<Result>,
  temporary = UNAVAILABLE,
  pollMs = RETRY_MS,
): Promise<Result> {
  for (const end = performance.now() + HUNG_MS; ; await pause(pollMs)) {
    try {
      return await call();
    } catch (error) {
      if (!temporary.test(String(error)) || performance.now() > end) throw error;
    }
  }
}
