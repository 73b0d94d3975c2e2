/**
 * Leases: a majority has promised to elect no other leader for a while. Meanwhile the leader can serve reads
 * without asking that majority, and be sure that it leads (leadership.ts). @thesis §6.4.1
 */

import type { LeaseLimits, PendingRead, ServerState } from '../state.ts';

/** All servers of the cluster use leases, or none does. @thesis §6.4.1 */
export function leasesAreEnabled({ leaseLimits }: ServerState): boolean {
  return leaseLimits !== null;
}

/**
 * A follower that acknowledged a round of heartbeats elects no other leader until the minimum election
 * timeout has passed. So the lease lasts at least that long from the start of the round. A read must see
 * every write that was acknowledged before it arrived. Therefore its arrival time must be within the lease,
 * not the time of its response. @thesis §6.4.1
 */
export function leaseCovers(state: ServerState, { atMs }: PendingRead, confirmedRound: number): boolean {
  const { leaseLimits, leaseIsRevoked, readRound, roundBeganMs } = state;
  if (leaseLimits === null || leaseIsRevoked || atMs === null || roundBeganMs === null) return false;
  return confirmedRound === readRound && atMs - roundBeganMs < leaseLengthMs(leaseLimits);
}

/**
 * An operator's request for an election does not end a lease. Without this, another server could lead during
 * the lease. @thesis §6.4.1
 */
export function leasesBindOperators({ leaseLimits }: ServerState): boolean {
  return leaseLimits !== null && leaseLimits.yieldsToOperator !== true;
}

/**
 * The lease on the leader's clock. Even if that clock is as slow as allowed, and a follower's as fast as
 * allowed, the lease ends before the follower's promise. @thesis §6.4.1
 */
export function leaseLengthMs({ minimumElectionTimeoutMs, clockDrift }: LeaseLimits): number {
  return (minimumElectionTimeoutMs * (1 - clockDrift)) / (1 + clockDrift);
}

/**
 * TimeoutNow makes the target ask for votes, and followers that hear this leader may vote for it. It may
 * arrive at any time, so this term has no lease any more. @thesis §3.10, §6.4.1
 */
export function revokeLease(state: ServerState): void {
  state.leaseIsRevoked = state.leaseLimits !== null;
}

/** After a restart, the server does not know what it promised before. @thesis §6.4.1 */
export function oldLeaseMayBeInForce(state: ServerState): boolean {
  return state.mayHaveGrantedLease;
}

/**
 * The server waits as if it had just heard a leader. This is the longest promise that it can have made.
 * @thesis §6.4.1
 */
export function waitOutOldLease(state: ServerState): void {
  state.mayHaveGrantedLease = false;
}
