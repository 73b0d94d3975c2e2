/** A crash undoes nothing that another server relies on. All other guarantees assume this. */

import type { ServerMessage } from '../messages.ts';
import {
  type ClusterHistory,
  type ClusterView,
  decidingConfigurations,
  entryIn,
  formatPosition,
  holds,
  lastIndexOf,
  type PreviousView,
  type ServerView,
  type StepView,
  sameEntry,
  survivingLog,
  voteIn,
} from '../properties/cluster-view.ts';
import type { LogIndex, NodeId, Term } from '../vocabulary.ts';
import { commonPrefix, type EntryNode, formatNode } from './entry-tree.ts';
import { acknowledgedIn, type History, type RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';
import { isCommitQuorum } from './quorums.ts';

export const durability: Guarantee = {
  name: 'durability',
  meaning: 'A crash undoes no vote, no acknowledgement and no commit.',
  lemmas: [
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
      meaning:
        'A server sends no message that depends on a term, a vote or an entry that is not on its disk.',
      paper: '§5.1, Figure 2',
      check: persistBeforeSend,
      checkHistory: acknowledgementsWait,
    },
    {
      id: 'I73',
      name: 'a restart continues the snapshot',
      meaning:
        'After a crash that follows a new snapshot, a server keeps the later entries exactly if its log has ' +
        'the last entry of the snapshot.',
      paper: '§7, Figure 13',
      checkHistory: restartContinuesSnapshot,
    },
    {
      id: 'I8',
      name: 'committed entries are durable on a majority',
      meaning: 'Committed entries are on the disks of a majority.',
      paper: '§5.3',
      check: committedIsDurable,
    },
  ],
};

function termAndVoteNeverRegress(
  { running, state, disk }: ServerView,
  before: PreviousView,
  { step }: ClusterView,
  past: ClusterHistory,
): string | null {
  const own: Ballot = { term: state.currentTerm, votedFor: state.votedFor };
  const saved: Ballot = { term: disk.currentTerm, votedFor: disk.votedFor };
  const savedBefore: Ballot = { term: before.diskTerm, votedFor: before.diskVote };
  const ownBefore: Ballot = { term: before.currentTerm, votedFor: before.votedFor };
  if (regressed(saved, savedBefore))
    return `The disk went from ${ballotText(savedBefore)} to ${ballotText(saved)}.`;
  if (running && regressed(own, saved)) return `It has ${ballotText(own)}, its disk ${ballotText(saved)}.`;
  if (running && before.running && regressed(own, ownBefore))
    return `It went from ${ballotText(ownBefore)} to ${ballotText(own)}.`;
  return secondVote(step, past);
}

type Ballot = { readonly term: Term; readonly votedFor: NodeId | null };

function regressed(one: Ballot, before: Ballot): boolean {
  if (one.term !== before.term) return one.term < before.term;
  return before.votedFor !== null && one.votedFor !== before.votedFor;
}

const ballotText = ({ term, votedFor }: Ballot) => `term ${term} and votedFor ${votedFor}`;

/** Finds a vote for a second candidate in one term. */
function secondVote({ server, sent }: StepView, past: ClusterHistory): string | null {
  for (const one of sent) {
    const candidate = voteIn(one);
    if (candidate === null) continue;
    const { term } = one.message;
    const first = sent.find((other) => other.message.term === term && voteIn(other) !== null) ?? one;
    const earlier = past.votes.get(term)?.get(server) ?? voteIn(first);
    if (earlier !== candidate) return `It voted for ${earlier} and ${candidate} in one term.`;
  }
  return null;
}

function persistBeforeSend(own: ServerView, _before: PreviousView, { step }: ClusterView): string | null {
  for (const { to, message } of step.sent) {
    const reason = prematureClaim(message, to, own);
    if (reason !== null) return `${message.type} of term ${message.term} left for ${to}, but ${reason}.`;
  }
  return null;
}

/** The facts in a message must be durable, because a crash must not undo them. */
function prematureClaim(message: ServerMessage, to: NodeId, own: ServerView): string | null {
  const { disk } = own;
  const claimed = message.type === 'PreVoteRequest' ? message.term - 1 : message.term;
  if (message.type === 'PreVoteResponse' && message.voteGranted) return null;
  if (disk.currentTerm < claimed) return `its disk is in term ${disk.currentTerm}`;
  if (disk.currentTerm > claimed) return null;
  if (message.type === 'RequestVoteResponse' && !message.voteGranted) return null;
  const votedFor = voteBehind(message, to);
  if (votedFor !== null && disk.votedFor !== votedFor) return `its disk has votedFor ${disk.votedFor}`;
  return prematureMatch(message, own);
}

/**
 * The candidate that the sender must have voted for; null if none. Candidates and leaders voted for
 * themselves.
 */
function voteBehind(message: ServerMessage, to: NodeId): NodeId | null {
  switch (message.type) {
    case 'RequestVoteRequest':
    case 'AppendEntriesRequest':
    case 'InstallSnapshotRequest':
    case 'TimeoutNowRequest':
      return message.from;
    case 'RequestVoteResponse':
      return to;
    default:
      return null;
  }
}

/** The entries that a follower acknowledges must be on its disk. */
function prematureMatch(message: ServerMessage, own: ServerView): string | null {
  if (message.type === 'InstallSnapshotResponse') {
    return message.installed && lastIndexOf(survivingLog(own.disk)) < message.lastIncludedIndex
      ? `its disk does not hold index ${message.lastIncludedIndex}`
      : null;
  }
  if (message.type !== 'AppendEntriesResponse') return null;
  return lastIndexOf(survivingLog(own.disk)) < message.matchIndex || hasOther(own, message.matchIndex)
    ? `its disk does not hold index ${message.matchIndex}`
    : null;
}

/**
 * True if the disk has a different entry from the log in memory. In a newer term, the log may have changed
 * since the message.
 */
function hasOther({ disk, state }: ServerView, index: LogIndex): boolean {
  const log = survivingLog(disk);
  if (index <= log.logStart.index || index <= state.logStart.index) return false;
  return disk.currentTerm === state.currentTerm && !sameEntry(entryIn(log, index), entryIn(state, index));
}

/** A full disk holds back only the messages that claim an index which it lacks. */
function acknowledgementsWait({ produced, claims }: RecordedStep): string | null {
  return firstOf(produced, (message) => {
    const index = acknowledgedIn(message);
    return claims.claimedIndex(message) >= index
      ? null
      : `Its ${message.type} acknowledges index ${index}, but would not wait for it if the disk became full.`;
  });
}

/**
 * Asks the server in advance, because runs rarely crash between a snapshot and the removal of the log. The
 * snapshot may be the pending one, or end wherever the log of some leader differs from that on the disk.
 */
function restartContinuesSnapshot(step: RecordedStep, { tree, terms }: History): string | null {
  const { state, disk, event, pendingSnapshot, claims } = step;
  if (event?.type !== 'EntriesSaved' && !pendingSnapshot?.isWhole) return null;
  const written = tree.endOf(disk) as EntryNode;
  const conflicts = terms.flatMap(({ log }) => {
    const entry = log?.path[commonPrefix(log, written).index + 1]?.entry;
    if (!entry || entry.index >= written.index) return [];
    return {
      lastIncludedIndex: entry.index,
      lastIncludedTerm: entry.term,
      configuration: state.configuration,
      bytes: 1,
    };
  });
  return firstOf(pendingSnapshot?.isWhole ? [pendingSnapshot.mark, ...conflicts] : conflicts, (mark) => {
    const { lastIncludedIndex: index, lastIncludedTerm: term } = mark;
    const expected = tree.surviving(written, mark);
    return index <= disk.logStart.index || tree.endOf(claims.logAfterRestart(mark)) === expected
      ? null
      : `With a snapshot through ${index}@${term}, it would not restart with the log up to ${formatNode(expected)}.`;
  });
}

/** If the server that made the step still holds the known entry, nothing can have become worse. */
function committedIsDurable(
  { state, running, disk }: ServerView,
  before: PreviousView,
  { servers }: ClusterView,
  past: ClusterHistory,
): string | null {
  const index =
    running && state.commitIndex > past.committed.length ? state.commitIndex : past.committed.length;
  const known = index === 0 ? undefined : past.committed[index - 1];
  const entry = known?.entry ?? entryIn(state, index);
  if (entry === undefined || (known !== undefined && holds(survivingLog(disk), entry))) return null;
  const by = known?.by ?? decidingConfigurations(state, lastIndexOf(before));
  const holders = new Set<NodeId>();
  servers.forEach((server, id) => {
    if (holds(survivingLog(server.disk), entry)) holders.add(id);
  });
  if (by.some((configuration) => isCommitQuorum(configuration, (id) => holders.has(id)))) return null;
  return `${formatPosition(index, entry.term)} is only on these disks: ${[...holders].join(', ') || 'none'}.`;
}
