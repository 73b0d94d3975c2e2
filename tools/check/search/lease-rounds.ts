/**
 * Determines which leaders are certain of their leadership. Only these run jobs, see runtime/raft/leadership.
 * @thesis §6.4.1
 */

import {
  cannotBeReplaced,
  type LeaseRound,
  leadershipEndMs,
  ledTerm,
  roundIsConfirmed,
} from '../../../generated/vocabulary.ts';
import type { SearchedServer } from './searched-server.ts';

/** The heartbeat rounds that a leader has started to renew its lease. */
export interface LeaseRounds {
  /** The oldest round that a majority has not confirmed. */
  readonly pending: LeaseRound | null;
  /** The latest round that a majority has confirmed. */
  readonly confirmed: LeaseRound | null;
}

export const noRounds: LeaseRounds = { pending: null, confirmed: null };

/**
 * Call after each step. `beganMs` is the time at which heartbeats were requested, if this step requested
 * them.
 */
export function roundsAfterStep({ live, rounds }: SearchedServer, beganMs: number | undefined): LeaseRounds {
  const { pending, confirmed } = rounds;
  if (pending === null) {
    if (beganMs === undefined || ledTerm(live) === null) return rounds;
    return { pending: { term: live.currentTerm, round: live.readRound, beganMs }, confirmed };
  }
  if (roundIsConfirmed(live, pending)) return { pending: null, confirmed: pending };
  return pending.term === live.currentTerm ? rounds : { pending: null, confirmed };
}

/** True if a job may run on the server. `nowMs` is the time on its clock. */
export function isSureToLead({ live, rounds: { confirmed } }: SearchedServer, nowMs: number): boolean {
  if (cannotBeReplaced(live)) return true;
  return confirmed !== null && nowMs < leadershipEndMs(live, confirmed);
}
