/** The relation between election timeout and heartbeat interval. */

import { CommandRefusedError } from '../command-errors.ts';

/** The default number of heartbeats per election timeout. */
const DEFAULT_RATIO = 8;
const MIN_RATIO = 5;

/** Returns the default election timeout, or a longer one if the heartbeat interval requires it. */
export function electionTimeoutFor(heartbeatIntervalMs: number, defaultMs: number): number {
  return Math.max(defaultMs, DEFAULT_RATIO * heartbeatIntervalMs);
}

/**
 * Throws CommandRefusedError if the election timeout is too short for the heartbeat interval. One or two late
 * heartbeats should not cause an election. @paper §5.6
 */
export function validateTimers(electionTimeoutMs: number, heartbeatIntervalMs: number): void {
  if (electionTimeoutMs >= MIN_RATIO * heartbeatIntervalMs) return;
  throw new CommandRefusedError(
    `Cannot use an election timeout of ${electionTimeoutMs} ms with a heartbeat every ` +
      `${heartbeatIntervalMs} ms: a few late heartbeats would trigger an election.\n` +
      `Make --election-timeout at least ${MIN_RATIO * heartbeatIntervalMs}, five times ` +
      '--heartbeat-interval, or reduce the heartbeat interval.',
  );
}
