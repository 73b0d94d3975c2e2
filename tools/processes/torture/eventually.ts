/** Repeats a call that must succeed once the faults have ended. */

import { setTimeout as pause } from 'node:timers/promises';
import type { Outcome } from './gateway.ts';

/** Far longer than any recovery, because the machine may be busy with other work. */
export const PATIENCE_MS = 120_000;
const RETRY_MS = 200;

/** A check has failed in a way that makes the later ones pointless. */
export class Violation extends Error {}

/** Resolves with the first answer. Rejects with a Violation that names `what` if there is none in time. */
export async function eventually<Answer>(what: string, ask: () => Promise<Outcome<Answer>>): Promise<Answer> {
  const endMs = performance.now() + PATIENCE_MS;
  for (;;) {
    const outcome = await ask();
    if (outcome.kind === 'ok') return outcome.answer;
    if (performance.now() > endMs)
      throw new Violation(
        `Without faults, ${what} failed for ${PATIENCE_MS} ms (${outcome.kind}): ${outcome.reason}`,
      );
    await pause(RETRY_MS);
  }
}

/** For `catch`: reports a Violation, and throws any other error again. */
export const reportedTo = (onViolation: (sentence: string) => void) => (thrown: unknown) => {
  if (!(thrown instanceof Violation)) throw thrown;
  onViolation(thrown.message);
};
