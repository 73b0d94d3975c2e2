/**
 * The lengths of the server's timers. A chart names a timer under `after`, and `delays` in its setup() gives the
 * number of heartbeat intervals until it expires. Only a timer of another length needs a case here.
 */

/** Chosen by the application. */
export interface TimerLengths {
  /** The shortest election timeout. The actual one is random in [this, 2 × this). @paper §5.2 */
  readonly electionTimeoutMs: number;
  /** Time between two heartbeats; at most a fifth of electionTimeoutMs. @paper §5.6 */
  readonly heartbeatIntervalMs: number;
}

/** The length of a timer that starts now. `random` gives a number from 0 to 1. */
export function timerLengthMs(
  timer: string,
  heartbeats: number,
  { electionTimeoutMs, heartbeatIntervalMs }: TimerLengths,
  random: () => number,
): number {
  switch (timer) {
    // Otherwise servers would start elections at the same time, and split the votes. @paper §5.2
    case 'electionTimeout':
      return electionTimeoutMs * (1 + random());
    case 'minimumElectionTimeout':
      return electionTimeoutMs;
    default:
      return heartbeats * heartbeatIntervalMs;
  }
}
