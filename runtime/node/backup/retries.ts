/** How backups and restores get past an election. */

import {
  NoLeaderError,
  NotLeaderError,
  OutcomeUnknownError,
  QueueFullError,
  RequestTimeoutError,
} from '../../base/errors.ts';
import { type Clock, pause } from '../../raft/clock/clock.ts';

/** How often a backup reads one page, or a restore sends one write, before it gives up. */
export const MAX_ATTEMPTS = 5;
/** The pause after the first failure. It grows with each further one, to outlast an election. */
export const RETRY_MS = 500;

/** Whether a request may succeed if it is repeated, for example after an election. */
export function isTransient(cause: unknown): boolean {
  const kinds = [NoLeaderError, NotLeaderError, OutcomeUnknownError, QueueFullError, RequestTimeoutError];
  return kinds.some((kind) => cause instanceof kind);
}

/** Makes the request up to MAX_ATTEMPTS times, as long as it fails with an error that may pass. */
export async function withRetries<Result>(
  clock: Pick<Clock, 'startTimer'>,
  request: () => Promise<Result>,
  mayPass = isTransient,
): Promise<Result> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await request();
    } catch (cause) {
      if (attempt === MAX_ATTEMPTS || !mayPass(cause)) throw cause;
    }
    await pause(clock, attempt * RETRY_MS);
  }
}
