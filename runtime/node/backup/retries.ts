/** How backups and restores get past an election. */

import {
  NoLeaderError,
  NotLeaderError,
  OutcomeUnknownError,
  QueueFullError,
  RequestTimeoutError,
} from '../../base/errors.ts';

/** How often a backup reads one page, or a restore sends one write, before it gives up. */
export const MAX_ATTEMPTS = 5;
/** The pause after the first failure. It grows with each further one, to outlast an election. */
export const RETRY_MS = 500;

/** Whether a request may succeed if it is repeated, for example after an election. */
export function isTransient(cause: unknown): boolean {
  const kinds = [NoLeaderError, NotLeaderError, OutcomeUnknownError, QueueFullError, RequestTimeoutError];
  return kinds.some((kind) => cause instanceof kind);
}
