/** Retries a call that must succeed once the faults have ended. */

import { setTimeout as pause } from 'node:timers/promises';
import type { Outcome } from '../workload/store.ts';

/** How long to retry. Far longer than any recovery takes, because the machine may be busy with other work. */
export const RETRY_TIMEOUT_MS = 120_000;
const RETRY_MS = 200;
const POLL_MS = 20;

/** Thrown when a check fails in a way that makes the remaining checks pointless. */
export class Violation extends Error {}

/** Returns the first successful response. Rejects with a Violation that names `what` on timeout. */
export async function eventually<Result>(
  what: string,
  send: () => Promise<Outcome<Result>>,
): Promise<Result> {
  const endMs = performance.now() + RETRY_TIMEOUT_MS;
  for (;;) {
    const outcome = await send();
    if (outcome.kind === 'ok') return outcome.answer;
    if (performance.now() > endMs)
      throw new Violation(
        `Without faults, ${what} failed for ${RETRY_TIMEOUT_MS} ms (${outcome.kind}): ${outcome.reason}`,
      );
    await pause(RETRY_MS);
  }
}

/** Repeats `attempt` until it returns neither null nor false. Returns null after `maxMs`. */
export async function poll<Result>(
  maxMs: number,
  attempt: () => Result | null | false | Promise<Result | null | false>,
): Promise<Result | null> {
  for (const endMs = performance.now() + maxMs; ; await pause(POLL_MS)) {
    const result = await attempt();
    if (result !== null && result !== false) return result;
    if (performance.now() > endMs) return null;
  }
}

/** For `catch`: reports a Violation, and rethrows any other error. */
export const reportedTo = (onViolation: (message: string) => void) => (thrown: unknown) => {
  if (!(thrown instanceof Violation)) throw thrown;
  onViolation(thrown.message);
};
