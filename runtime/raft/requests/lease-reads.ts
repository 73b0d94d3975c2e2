/** The `leaseReads` option, and the parameters of the leader lease. */

import type { LeaseLimits } from '../../../generated/vocabulary.ts';
import type { Clock } from '../clock/clock.ts';
import type { TimerLengths } from '../effects/chart-timers.ts';

/**
 * With lease reads, a leader serves reads without a heartbeat round for almost an election timeout after
 * sending the last message that a majority acknowledged. This is safe only if no clock drifts by more than
 * `clockDrift`. A suspended machine, whose clock stops, violates that bound. Leases are used once all voters
 * have this option. @thesis §6.4.1
 */
export interface LeaseReads {
  /** The maximum relative clock drift of any server, from 0 to 0.5. */
  readonly clockDrift: number;
}

/** The clock drift that `whileLeading` tolerates unless `leaseReads` specifies another. */
const CLOCK_DRIFT = 0.05;

/**
 * Every server honours leader leases, because any application may use `whileLeading`. If lease reads are off,
 * an operator may nevertheless force an election against a healthy leader at any time.
 */
export function leaseLimitsOf(
  leaseReads: LeaseReads | undefined,
  { electionTimeoutMs: minimumElectionTimeoutMs }: TimerLengths,
): LeaseLimits {
  if (leaseReads === undefined)
    return { minimumElectionTimeoutMs, clockDrift: CLOCK_DRIFT, yieldsToOperator: true };
  return { minimumElectionTimeoutMs, clockDrift: leaseReads.clockDrift };
}

/** The settings of a node that lease reads need. */
export interface LeaseSettings {
  readonly leaseLimits: LeaseLimits;
  readonly clock: Clock;
}

/** The clock that timestamps reads, or null if lease reads are off. */
export function leaseClockOf({ leaseLimits, clock }: LeaseSettings): (() => number) | null {
  return leaseLimits.yieldsToOperator === true ? null : () => clock.nowMs();
}
