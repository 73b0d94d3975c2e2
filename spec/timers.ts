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

/** Delays up to this share of the election timeout, as from garbage collection, do not stretch it. */
const TOLERATED_DELAY_SHARE = 1 / 10;
const MAX_STRETCH = 4;

/**
 * The factor by which a timer that is due becomes longer. If this server's own timers are late, the silence
 * of its peers is weak evidence: their messages are probably delayed too. The factor is at least 1, because
 * leases rely on a lower bound of the election timeouts. @paper §5.6
 */
export function timerStretch(timer: string, lengths: TimerLengths, recentDelayMs: number): number {
  if (timer !== 'electionTimeout' && timer !== 'minimumElectionTimeout') return 1;
  const share = recentDelayMs / lengths.electionTimeoutMs;
  return Math.min(MAX_STRETCH, Math.max(1, share / TOLERATED_DELAY_SHARE));
}
