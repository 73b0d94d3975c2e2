/**
 * A quorum has acknowledged a committed entry in the entry's own term. Every later leader needs the vote of
 * one of these servers, which still has the entry, and votes only for a log that is as up-to-date.
 */

import {
  type ClusterHistory,
  type ClusterView,
  configurationOf,
  type DiskView,
  entryIn,
  formatPosition,
  holds,
  isLeader,
  type LogView,
  lastIndexOf,
  logOf,
  type PreviousView,
  type ServerView,
  sameEntry,
  survivingLog,
  termIn,
} from '../properties/cluster-view.ts';
import { votingServers } from '../properties/majorities.ts';
import type { LogIndex, NodeId } from '../vocabulary.ts';
import { hasWon } from './election-safety.ts';
import type { RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';
import { isElectionQuorum } from './quorums.ts';

export const leaderCompleteness: Guarantee = {
  name: 'leader completeness',
  meaning: 'A committed entry is never lost: every later leader has it.',
  lemmas: [
    {
      id: 'I13',
      name: 'matchIndex is durable on the follower',
      meaning: 'The entries up to the matchIndex of a follower are on the disk of that follower.',
      paper: '§5.3',
      check: matchIndexIsDurable,
      checkHistory: matchIndexWasAcknowledged,
    },
    {
      id: 'I39',
      name: 'sessions are not reused',
      meaning: 'After a lost connection or a removal, a follower gets a session with a new number.',
      paper: '§5.3, §6',
      checkHistory: sessionsAreNew,
    },
    {
      id: 'I21',
      name: 'no server can win an election without the committed entries',
      meaning: 'A server that lacks committed entries cannot get the votes of a majority.',
      paper: '§5.4.1, Figure 8',
      check: committedIsUnelectable,
    },
    {
      id: 'I3',
      name: 'leader completeness',
      meaning: 'An entry that was committed in a term is in the log of the leader of every later term.',
      paper: '§5.4, Figure 3',
      check: leadersHaveCommitted,
    },
  ],
};

function matchIndexIsDurable(
  own: ServerView,
  _before: PreviousView,
  { servers, step }: ClusterView,
): string | null {
  const wrong = own.running ? falseMatchIndexOf(own, step.server, servers) : null;
  if (wrong !== null) return wrong;
  for (const leader of servers.values()) {
    const matchIndex = leader.running ? leader.state.followers.get(step.server)?.matchIndex : undefined;
    const belief =
      matchIndex === undefined ? null : falseMatchIndex(leader, step.server, matchIndex, own.disk);
    if (belief !== null) return belief;
  }
  return null;
}

/** Checks the server's belief about its own disk, and a leader's beliefs about the disks of its followers. */
function falseMatchIndexOf(
  own: ServerView,
  server: NodeId,
  disks: ReadonlyMap<NodeId, ServerView>,
): string | null {
  const { durableIndex, followers } = own.state;
  const wrong = knowsItsSnapshot(own) ? falseMatchIndex(own, server, durableIndex, own.disk) : null;
  if (wrong !== null) return wrong;
  for (const [id, { matchIndex }] of followers) {
    const disk = disks.get(id)?.disk;
    const belief = disk === undefined ? null : falseMatchIndex(own, id, matchIndex, disk);
    if (belief !== null) return belief;
  }
  return null;
}

/**
 * Finds a matchIndex, or durableIndex, that the disk does not confirm. Servers with a newer term are skipped.
 */
function falseMatchIndex(leader: ServerView, id: NodeId, index: LogIndex, disk: DiskView): string | null {
  const { state } = leader;
  const log = survivingLog(disk);
  if (index === 0 || disk.currentTerm > state.currentTerm || index <= log.logStart.index) return null;
  const entry = entryIn(state, index);
  if (entry !== undefined && sameEntry(entryIn(log, index), entry)) return null;
  if (index <= state.logStart.index && index <= lastIndexOf(log)) return null;
  return `${leader.state.id} counts index ${index} as durable on ${id}, but it is not.`;
}

/** If false, the server has a newer snapshot on its disk, which may have replaced entries of its log. */
function knowsItsSnapshot({ state, disk }: ServerView): boolean {
  return disk.snapshot?.lastIncludedIndex === state.snapshot?.lastIncludedIndex;
}

function matchIndexWasAcknowledged({ state, term }: RecordedStep): string | null {
  return firstOf(state.followers.values(), ({ id, matchIndex, session }) =>
    matchIndex <= (term.of(id).acknowledgedInSession[session] ?? 0)
      ? null
      : `It counts index ${matchIndex} for ${id}, which has not acknowledged it in this term and session.`,
  );
}

/** Otherwise a late acknowledgement would count for a server that has been replaced by an empty one. */
function sessionsAreNew({ newSessions, term }: RecordedStep): string | null {
  return firstOf(newSessions, ([id, before]) =>
    term.of(id).session > before ? null : `It continues with ${id} in session ${term.of(id).session}.`,
  );
}

/** A majority of replicas is not enough: Figure 8 shows one that a later leader could replace. */
function committedIsUnelectable(
  { running, state }: ServerView,
  _before: PreviousView,
  { servers }: ClusterView,
  past: ClusterHistory,
): string | null {
  const { commitIndex } = state;
  const entry = entryIn(state, commitIndex);
  if (!running || commitIndex <= past.committed.length || entry === undefined) return null;
  for (const [id, rival] of servers) {
    const configuration = configurationOf(rival);
    if (holds(logOf(rival), entry) || !votingServers(configuration).includes(id)) continue;
    const supporters = [...servers].filter(([, voter]) => wouldVoteFor(logOf(voter), logOf(rival)));
    const votes = supporters.map(([voter]) => voter);
    if (isElectionQuorum(configuration, (voter) => votes.includes(voter)))
      return `Without index ${commitIndex}, ${id} could win the votes of ${votes.join(', ')}.`;
  }
  return null;
}

/** @paper §5.4.1 */
function wouldVoteFor(voter: LogView, candidate: LogView): boolean {
  const ownTerm = termIn(voter, lastIndexOf(voter));
  const term = termIn(candidate, lastIndexOf(candidate));
  return term === ownTerm ? lastIndexOf(candidate) >= lastIndexOf(voter) : term > ownTerm;
}

function leadersHaveCommitted(
  own: ServerView,
  before: PreviousView,
  { servers }: ClusterView,
  past: ClusterHistory,
): string | null {
  const { currentTerm, commitIndex } = own.state;
  if (!own.running) return null;
  const missing = hasWon(own, before) ? missingCommitted(own, past) : null;
  const entry = entryIn(own.state, commitIndex);
  if (missing !== null || commitIndex <= past.committed.length || entry === undefined) return missing;
  for (const other of servers.values()) {
    const { state } = other;
    if (!isLeader(other) || state.currentTerm <= currentTerm) continue;
    if (!holds(state, entry))
      return `${state.id} leads term ${state.currentTerm} without index ${commitIndex}, committed in ${currentTerm}.`;
  }
  return null;
}

function missingCommitted(leader: ServerView, past: ClusterHistory): string | null {
  const { state } = leader;
  let last = past.committed.length;
  while (last > 0 && (past.committed[last - 1]?.in ?? 0) >= state.currentTerm) last -= 1;
  const expected = past.committed[last - 1]?.entry;
  if (expected === undefined || holds(state, expected)) return null;
  return `${state.id} leads term ${state.currentTerm} without the committed ${formatPosition(last, expected.term)}.`;
}
