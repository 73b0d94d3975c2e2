/** The relation between election timeout and heartbeat interval. */

import { CommandLineError } from '../command-errors.ts';

const DEFAULT_ELECTION_TIMEOUT_MS = 400;
/** The number of heartbeats per election timeout, if only the heartbeat interval is given. */
const DEFAULT_RATIO = 8;
const MIN_RATIO = 5;
/** The range of the default heartbeat interval. Its upper end is etcd's default. */
const [SHORTEST_HEARTBEAT_MS, LONGEST_HEARTBEAT_MS] = [50, 100];

/**
 * Derives the timers that were not given. Heartbeats are most of the work of an idle cluster, so by default
 * they are as rare as the election timeout allows. Throws CommandLineError.
 */
export function timersFrom(givenElectionMs: number | undefined, givenHeartbeatMs: number | undefined) {
  const electionTimeoutMs =
    givenElectionMs ?? Math.max(DEFAULT_ELECTION_TIMEOUT_MS, DEFAULT_RATIO * (givenHeartbeatMs ?? 0));
  const allowedMs = Math.floor(electionTimeoutMs / MIN_RATIO);
  const heartbeatIntervalMs =
    givenHeartbeatMs ?? Math.min(Math.max(allowedMs, SHORTEST_HEARTBEAT_MS), LONGEST_HEARTBEAT_MS);
  validateTimers(electionTimeoutMs, heartbeatIntervalMs);
  return { electionTimeoutMs, heartbeatIntervalMs };
}

/**
 * Throws CommandLineError if the election timeout is too short for the heartbeat interval. One or two late
 * heartbeats should not cause an election. @paper §5.6
 */
function validateTimers(electionTimeoutMs: number, heartbeatIntervalMs: number): void {
  if (electionTimeoutMs >= MIN_RATIO * heartbeatIntervalMs) return;
  throw new CommandLineError(
    `Cannot use an election timeout of ${electionTimeoutMs} ms with a heartbeat every ` +
      `${heartbeatIntervalMs} ms: a few late heartbeats would trigger an election.\n` +
      `Make --election-timeout at least ${MIN_RATIO * heartbeatIntervalMs}, five times ` +
      '--heartbeat-interval, or reduce the heartbeat interval.',
  );
}
