/**
 * The safety properties that must hold in a cluster after every step. Each check is a pure function, and
 * examines the server that made the step. invariant-checker.ts runs the checks and records the history.
 */

import {
  type Check,
  type ClusterHistory,
  configurationOf,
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
  seenEntryAt,
  termIn,
  unchangedThrough,
} from './cluster-view.ts';
import {
  committedIsDurable,
  matchIndexIsDurable,
  persistBeforeSend,
  snapshotIsCommitted,
  termAndVoteNeverRegress,
} from './invariants-of-durability.ts';
import {
  candidatesAreVoters,
  heartbeatsReachAllFollowers,
  leadersDoNotBecomeCandidates,
  matchIndexNeverDecreases,
  neededVotersAreNotReplaced,
  noCommandsDuringTransfer,
  noStaleLeaderState,
} from './invariants-of-leadership.ts';
import {
  latestConfigurationIsUsed,
  leaderIsMember,
  majoritiesIntersect,
  oneChangeAtATime,
} from './invariants-of-membership.ts';
import { includesMajority, votingServers } from './majorities.ts';
import type { LogEntry, NodeId } from './vocabulary.ts';

export interface Violation {
  readonly id: string;
  readonly name: string;
  readonly server: NodeId;
  /** A sentence that describes the violation. */
  readonly seen: string;
}

export interface Invariant {
  readonly id: string;
  readonly name: string;
  /** The property in a sentence. */
  readonly meaning: string;
  readonly paper: string;
  /**
   * True if a violation is a safety violation in itself: two leaders in a term, or a committed entry that
   * changes. Every other invariant is internal to this design, which another design may break and still be
   * safe.
   */
  readonly isHarm?: true;
  readonly check: Check;
}

const electionSafety: Check = (own, _before, { step }, past) => {
  const { state } = own;
  const other = isLeader(own) ? past.leaders.get(state.currentTerm) : undefined;
  return other === undefined || other === step.server
    ? null
    : `${other} has led term ${state.currentTerm} as well.`;
};

/** True if the server became leader of this term in this step. */
const hasWon = (own: ServerView, before: Readonly<PreviousView>) =>
  isLeader(own) && !(isLeader(before) && before.currentTerm === own.state.currentTerm);

/** Only durable votes count: those that were sent, and the leader's own vote on its disk. */
const leaderIsElected: Check = (own, before, { step: { server } }, past) => {
  if (!hasWon(own, before)) return null;
  const { disk } = own;
  const { currentTerm, configuration } = own.state;
  const votes = past.votes.get(currentTerm);
  const hasOwn = disk.currentTerm === currentTerm && disk.votedFor === server;
  const granted = votingServers(configuration).filter((voter) =>
    voter === server ? hasOwn : votes?.get(voter) === server,
  );
  return includesMajority(configuration, new Set(granted))
    ? null
    : `It leads term ${currentTerm} with the votes of only: ${granted.join(', ') || 'none'}.`;
};

const logMatching: Check = (own, before, _view, past) => {
  const log = logOf(own);
  const known = Math.max(unchangedThrough(log, before), log.logStart.index);
  for (let index = known + 1; index <= lastIndexOf(log); index += 1) {
    const entry = entryIn(log, index) as LogEntry;
    if (entry.index !== index) return `Entry ${entry.index} is at ${index}.`;
    const place = seenEntryAt(past.seenEntries, index, entry.term);
    if (place === undefined) continue;
    if (!sameEntry(place.entry, entry))
      return `Another log has another command at ${formatPosition(index, entry.term)}.`;
    if (place.prevLogTerm !== termIn(log, index - 1))
      return `Logs differ before ${formatPosition(index, entry.term)}.`;
  }
  return null;
};

function missingCommitted(leader: ServerView, past: ClusterHistory): string | null {
  const { state } = leader;
  let last = past.committed.length;
  while (last > 0 && (past.committed[last - 1]?.in ?? 0) >= state.currentTerm) last -= 1;
  const expected = past.committed[last - 1]?.entry;
  if (expected === undefined || holds(state, expected)) return null;
  return `${state.id} leads term ${state.currentTerm} without the committed ${formatPosition(last, expected.term)}.`;
}

const leaderCompleteness: Check = (own, before, { servers }, past) => {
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
};

/** @paper §5.4.1 */
function wouldVoteFor(voter: LogView, candidate: LogView): boolean {
  const ownTerm = termIn(voter, lastIndexOf(voter));
  const term = termIn(candidate, lastIndexOf(candidate));
  return term === ownTerm ? lastIndexOf(candidate) >= lastIndexOf(voter) : term > ownTerm;
}

/** A majority of replicas is not enough: Figure 8 shows one that a later leader could replace. */
const committedIsUnelectable: Check = ({ running, state }, _before, { servers }, past) => {
  const { commitIndex } = state;
  const entry = entryIn(state, commitIndex);
  if (!running || commitIndex <= past.committed.length || entry === undefined) return null;
  for (const [id, rival] of servers) {
    const configuration = configurationOf(rival);
    if (holds(logOf(rival), entry) || !votingServers(configuration).includes(id)) continue;
    const supporters = [...servers].filter(([, voter]) => wouldVoteFor(logOf(voter), logOf(rival)));
    const votes = supporters.map(([voter]) => voter);
    if (includesMajority(configuration, new Set(votes)))
      return `Without index ${commitIndex}, ${id} could win the votes of ${votes.join(', ')}.`;
  }
  return null;
};

const stateMachineSafety: Check = ({ running }, before, { step }, past) => {
  let expected = before.running && running ? before.applyingIndex : (step.applied[0]?.index ?? 1) - 1;
  for (const entry of step.applied) {
    expected += 1;
    if (entry.index !== expected) return `It applied ${entry.index} where ${expected} was due.`;
    const known = past.applied[entry.index - 1];
    if (known !== undefined && !sameEntry(known, entry))
      return `Another command was applied at ${entry.index} before.`;
  }
  return null;
};

const leaderAppendOnly: Check = (own, before) => {
  const { state } = own;
  if (!isLeader(own) || !isLeader(before) || state.currentTerm !== before.currentTerm) return null;
  const kept = unchangedThrough(state, before);
  return kept === lastIndexOf(before)
    ? null
    : `The leader of term ${state.currentTerm} changed index ${kept + 1}.`;
};

const indexesNeverRegress: Check = ({ running, state }, before) => {
  if (!running || !before.running) return null;
  if (state.commitIndex < before.commitIndex)
    return `commitIndex: ${before.commitIndex} to ${state.commitIndex}.`;
  if (state.lastApplied < before.lastApplied)
    return `lastApplied: ${before.lastApplied} to ${state.lastApplied}.`;
  if (state.applyingIndex < before.applyingIndex)
    return `applyingIndex: ${before.applyingIndex} to ${state.applyingIndex}.`;
  return null;
};

const committedNeverChanges: Check = ({ running, state }, before, _view, past) => {
  if (!running) return null;
  const kept = unchangedThrough(state, before);
  if (before.running && kept < before.commitIndex) return `It replaced its committed index ${kept + 1}.`;
  const through = Math.min(state.commitIndex, past.committed.length);
  for (let index = Math.max(before.commitIndex, state.logStart.index) + 1; index <= through; index += 1) {
    const entry = past.committed[index - 1]?.entry;
    const own = entryIn(state, index);
    if (!sameEntry(entry, own))
      return `It commits ${index}@${own?.term}, but another entry, ${index}@${entry?.term}, was committed before.`;
  }
  return null;
};

const indexesAreInOrder: Check = ({ running, state }) => {
  const { lastApplied, applyingIndex, commitIndex, durableIndex, followers, readRound, logStart } = state;
  const last = lastIndexOf(state);
  if (!running) return null;
  if (logStart.index > lastApplied)
    return `The log begins after ${logStart.index} > lastApplied ${lastApplied}.`;
  if (lastApplied > applyingIndex) return `lastApplied ${lastApplied} > applyingIndex ${applyingIndex}.`;
  if (applyingIndex > commitIndex) return `applyingIndex ${applyingIndex} > commitIndex ${commitIndex}.`;
  if (commitIndex > last) return `commitIndex ${commitIndex} > last index ${last}.`;
  if (applyingIndex > durableIndex) return `applyingIndex ${applyingIndex} > durableIndex ${durableIndex}.`;
  if (durableIndex > last) return `durableIndex ${durableIndex} > last index ${last}.`;
  for (const [id, { nextIndex, matchIndex, confirmedRound }] of followers) {
    if (matchIndex >= nextIndex) return `For ${id}: matchIndex ${matchIndex} >= nextIndex ${nextIndex}.`;
    if (nextIndex > last + 1) return `For ${id}: nextIndex ${nextIndex}, last index ${last}.`;
    if (confirmedRound > readRound) return `For ${id}: confirmedRound ${confirmedRound} of ${readRound}.`;
  }
  return null;
};

const preVoteChangesNothing: Check = ({ role, state }, before, { step }) => {
  if (step.event !== 'PreVoteRequest') return null;
  if (step.touchedTimers) return 'A pre-vote touched its timers.';
  if (role !== before.role) return `A pre-vote made it ${role}.`;
  const changed = (['currentTerm', 'votedFor', 'leaderId', 'commitIndex', 'lastApplied'] as const).find(
    (field) => state[field] !== before[field],
  );
  if (changed !== undefined) return `A pre-vote changed its ${changed}.`;
  return unchangedThrough(state, before) === lastIndexOf(before) ? null : 'A pre-vote changed its log.';
};

/** The first violated invariant is reported, so those that explain a faulty run best come first. */
export const invariants: readonly Invariant[] = [
  {
    id: 'I6',
    name: 'term and vote never regress',
    meaning:
      'The term of a server never decreases, and its vote in a term never changes, even after a crash.',
    paper: '§5.1, §5.2',
    check: termAndVoteNeverRegress,
  },
  {
    id: 'I14',
    name: 'persist before send',
    meaning: 'A server sends no message that depends on a term, a vote or an entry that is not on its disk.',
    paper: '§5.1, Figure 2',
    check: persistBeforeSend,
  },
  {
    id: 'I18',
    name: 'a pre-vote changes nothing',
    meaning: 'A pre-vote request does not change the server that receives it.',
    paper: 'thesis §9.6',
    check: preVoteChangesNothing,
  },
  {
    id: 'I1',
    name: 'election safety',
    meaning: 'At most one leader is elected in a term.',
    paper: '§5.2, Figure 3',
    isHarm: true,
    check: electionSafety,
  },
  {
    id: 'I20',
    name: 'a leader has the votes of a majority',
    meaning: 'A leader has the votes of a majority.',
    paper: '§5.2',
    check: leaderIsElected,
  },
  {
    id: 'I5',
    name: 'leader append-only',
    meaning: 'A leader never overwrites or deletes entries in its log. It only appends.',
    paper: '§5.3, Figure 3',
    check: leaderAppendOnly,
  },
  {
    id: 'I2',
    name: 'log matching',
    meaning: 'If two logs have an entry with the same index and term, they are identical up to this entry.',
    paper: '§5.3, Figure 3',
    check: logMatching,
  },
  {
    id: 'I7',
    name: 'commitIndex and lastApplied never decrease',
    meaning: 'commitIndex and lastApplied never decrease while a server runs.',
    paper: 'Figure 2',
    check: indexesNeverRegress,
  },
  {
    id: 'I12',
    name: 'start <= applied <= applying <= commit <= last, applying <= durable, match < next, confirmed <= begun',
    meaning: 'A server applies only committed entries, and commits only entries that it has.',
    paper: 'Figure 2',
    check: indexesAreInOrder,
  },
  {
    id: 'I11',
    name: 'one change of members at a time',
    meaning: 'A membership change ends before the next one begins.',
    paper: '§6',
    check: oneChangeAtATime,
  },
  {
    id: 'I30',
    name: 'the latest configuration counts',
    meaning: 'A server uses the latest configuration in its log, whether it is committed or not.',
    paper: '§6',
    check: latestConfigurationIsUsed,
  },
  {
    id: 'I10',
    name: 'any two majorities share a server',
    meaning: 'Any two majorities of the configurations in use have a server in common.',
    paper: '§6',
    check: majoritiesIntersect,
  },
  {
    id: 'I23',
    name: 'a leader has a vote',
    meaning: 'A leader is a voter, or is committing its own removal.',
    paper: '§6, thesis §4.2.2',
    check: leaderIsMember,
  },
  {
    id: 'I22',
    name: 'snapshots cover only committed entries',
    meaning: 'A snapshot contains only committed entries.',
    paper: '§7',
    check: snapshotIsCommitted,
  },
  {
    id: 'I13',
    name: 'matchIndex is durable on the follower',
    meaning: 'The entries up to the matchIndex of a follower are on the disk of that follower.',
    paper: '§5.3',
    check: matchIndexIsDurable,
  },
  {
    id: 'I9',
    name: 'committed entries never change',
    meaning: 'A committed entry is never replaced.',
    paper: '§5.4',
    isHarm: true,
    check: committedNeverChanges,
  },
  {
    id: 'I8',
    name: 'committed entries are durable on a majority',
    meaning: 'Committed entries are on the disks of a majority.',
    paper: '§5.3',
    check: committedIsDurable,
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
    check: leaderCompleteness,
  },
  {
    id: 'I4',
    name: 'state machine safety',
    meaning:
      'If a server has applied an entry at an index, no other server applies a different entry at this index.',
    paper: '§5.4.3, Figure 3',
    isHarm: true,
    check: stateMachineSafety,
  },
  {
    id: 'I19',
    name: 'the state of a leader is complete, and ends with its term',
    meaning: 'A server that is no longer leader tracks no followers and has no open requests.',
    paper: '§5.3, §8',
    check: noStaleLeaderState,
  },
  {
    id: 'I24',
    name: 'a candidate has a vote',
    meaning: 'A candidate is a voter, and follows no leader.',
    paper: '§5.2, thesis §4.2',
    check: candidatesAreVoters,
  },
  {
    id: 'I25',
    name: 'a leader never becomes a candidate directly',
    meaning: 'A leader becomes a follower before it becomes a candidate again.',
    paper: 'Figure 4',
    check: leadersDoNotBecomeCandidates,
  },
  {
    id: 'I26',
    name: 'no new commands during a leadership transfer',
    meaning: 'A leader accepts no commands while it transfers leadership.',
    paper: 'thesis §3.10',
    check: noCommandsDuringTransfer,
  },
  {
    id: 'I27',
    name: 'heartbeats go to every follower',
    meaning: 'A leader sends every heartbeat to every follower.',
    paper: '§5.2',
    check: heartbeatsReachAllFollowers,
  },
  {
    id: 'I28',
    name: 'matchIndex never decreases',
    meaning: 'The matchIndex of a follower never decreases while its replication session lasts.',
    paper: '§5.3',
    check: matchIndexNeverDecreases,
  },
  {
    id: 'I29',
    name: 'a leader whose vote is needed is not replaced',
    meaning: 'No other server leads before a leader steps down without whose vote it cannot be elected.',
    paper: '§5.2, thesis §6.4.1',
    check: neededVotersAreNotReplaced,
  },
];
