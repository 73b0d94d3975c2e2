/**
 * After a restart, a server does not know which entries of its log are committed, and its state machine
 * starts from the snapshot. Until it has applied the rest, its query results would be older than those before
 * the restart. @paper §5.3, Figure 2
 */

import type { AppendEntriesRequest } from '../messages.ts';
import type { ServerState } from '../state.ts';
import type { LogIndex, LogPosition, Term } from '../vocabulary.ts';
import { lastLogIndex, lastLogTerm, termAt } from './log.ts';

/** The entries that the state machine needs after a start. */
export interface RecoveryGoal {
  /** The end of the log at the start. The server had applied no later entry. */
  readonly logEnd: LogPosition;
  /** The latest term in which this server has heard a leader since the start; 0 if it has heard none. */
  readonly leaderTerm: Term;
  /** The commit index in the first message of that leader. */
  readonly leaderCommit: LogIndex;
}

/** The goal of a server that has just started. @paper §5.3 */
export function recoveryGoal(state: ServerState): RecoveryGoal {
  const logEnd = { index: lastLogIndex(state), term: lastLogTerm(state) };
  return { logEnd, leaderTerm: 0 as Term, leaderCommit: 0 as LogIndex };
}

/** The goal after a message of a leader. Only the first message of a new leader changes it. @paper §5.3 */
export function goalAfterRequest(
  goal: RecoveryGoal,
  { term: leaderTerm, leaderCommit }: Pick<AppendEntriesRequest, 'term' | 'leaderCommit'>,
): RecoveryGoal {
  return leaderTerm > goal.leaderTerm ? { ...goal, leaderTerm, leaderCommit } : goal;
}

/**
 * True if the state machine has everything that it had before the start, and everything that the leader had
 * committed when this server heard it first. An applied entry of the current term comes after all entries
 * that earlier leaders committed. @paper §5.4.2, §8
 */
export function hasRecovered(state: ServerState, { logEnd, leaderCommit }: RecoveryGoal): boolean {
  const { currentTerm, lastApplied } = state;
  if (lastApplied === 0 || termAt(state, lastApplied) !== currentTerm) return false;
  return lastApplied >= leaderCommit && (logEnd.term < currentTerm || lastApplied >= logEnd.index);
}
