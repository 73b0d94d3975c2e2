/** Renews the leader lease while jobs need it, and computes when it expires. */

import type { Server } from '../../../generated/server/role.ts';
import {
  type HeartbeatRequested,
  type LeaseRound,
  leadershipEndMs,
  ledTerm,
  roundIsConfirmed,
  type Term,
} from '../../../generated/vocabulary.ts';
import type { Clock } from '../clock/clock.ts';

export interface LeaderLeaseDependencies {
  readonly clock: Clock;
  /** Null while the server is not running. */
  readonly server: () => Server | null;
  readonly handle: (event: HeartbeatRequested) => void;
}

export class LeaderLease {
  readonly #dependencies: LeaderLeaseDependencies;
  /** The oldest heartbeat round that a majority has not acknowledged, or null. */
  #pending: LeaseRound | null = null;
  /** The latest heartbeat round that a majority has acknowledged, or null. */
  #confirmed: LeaseRound | null = null;

  constructor(dependencies: LeaderLeaseDependencies) {
    this.#dependencies = dependencies;
  }

  /** The current term if this server is the leader, otherwise null. */
  get term(): Term | null {
    const server = this.#dependencies.server();
    return server === null ? null : ledTerm(server);
  }

  /**
   * True once this server has sent TimeoutNow for a leadership transfer. The target can win an election
   * without waiting for a timeout, so no lease is valid for the rest of the term, even if the transfer seems
   * to have failed.
   */
  get isRevoked(): boolean {
    return this.#dependencies.server()?.leaseIsRevoked === true;
  }

  /** Starts a heartbeat round. The server must be the leader. */
  renew(): void {
    const { clock, server, handle } = this.#dependencies;
    // The lease counts from before the send. A follower restarts its election timer on receipt, so a lease
    // counted from the acknowledgement could outlast that timer and overlap with a new leader.
    const beganMs = clock.nowMs();
    handle({ type: 'HeartbeatRequested', atMs: beganMs });
    const leader = server();
    if (leader !== null && this.#pending === null)
      this.#pending = { term: leader.currentTerm, round: leader.readRound, beganMs };
    this.observe();
  }

  /** Call this after each step of the core. */
  observe(): void {
    const server = this.#dependencies.server();
    const pending = this.#pending;
    if (server === null || pending === null) return;
    if (roundIsConfirmed(server, pending)) this.#confirmed = pending;
    else if (pending.term === server.currentTerm) return;
    this.#pending = null;
  }

  /**
   * When the lease for `term` expires, but no later than `maxBlockedMs` after the last acknowledged round
   * started. The result is in the past if leadership may already have ended.
   */
  endMs(term: Term, maxBlockedMs: number): number {
    const server = this.#dependencies.server();
    const round = this.#confirmed;
    if (server === null || round === null || round.term !== term) return Number.NEGATIVE_INFINITY;
    return Math.min(leadershipEndMs(server, round), round.beganMs + maxBlockedMs);
  }
}
