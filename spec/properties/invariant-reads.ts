/**
 * The aspects that each invariant reads. Checks are pure functions, so while these aspects are unchanged, the
 * last result holds. See server-changes.ts.
 */

import { ALL_ASPECTS, aspect } from './server-changes.ts';

const {
  roleAndTerm,
  log,
  indexes,
  snapshot,
  configurations,
  disk,
  leaderState,
  sentMessages,
  appliedEntries,
} = aspect;
const { preVoteRequest, heartbeatTimeout, cluster, alwaysChanged } = aspect;

const readsById: Readonly<Record<string, number>> = {
  I1: roleAndTerm,
  I2: roleAndTerm | log | disk,
  I3: roleAndTerm | indexes,
  I4: appliedEntries,
  I5: roleAndTerm | log,
  I6: roleAndTerm | disk | sentMessages,
  I7: roleAndTerm | indexes,
  /** The other disks can change at any time, and this disk must hold the entries that they lack. */
  I8: alwaysChanged,
  I9: roleAndTerm | log | indexes,
  I10: cluster,
  I11: roleAndTerm | configurations,
  I12: roleAndTerm | log | indexes | leaderState,
  I13: roleAndTerm | log | indexes | snapshot | disk | leaderState,
  I14: sentMessages,
  I18: preVoteRequest,
  /** The lists of requests are changed in place, so changes are not visible. */
  I19: alwaysChanged,
  I20: roleAndTerm,
  I21: roleAndTerm | indexes,
  /** Committed entries stay committed, so commits by other servers do not matter. */
  I22: roleAndTerm | log | indexes | snapshot | disk,
  I23: roleAndTerm | indexes | configurations,
  I24: roleAndTerm | indexes | configurations,
  I25: roleAndTerm,
  I26: log,
  I27: heartbeatTimeout,
  I28: roleAndTerm | leaderState,
  I29: roleAndTerm | indexes | configurations,
  I30: roleAndTerm | log | configurations,
  I75: roleAndTerm,
};

/** Returns the aspects as bits; ALL_ASPECTS for an unknown invariant. */
export function readsOf(id: string): number {
  return readsById[id] ?? ALL_ASPECTS;
}
