/** Invariants about data on disks. invariants.ts lists them. */

import {
  type Check,
  type ClusterHistory,
  type DiskView,
  decidingConfigurations,
  entryIn,
  formatPosition,
  holds,
  lastIndexOf,
  type ServerView,
  type StepView,
  sameEntry,
  survivingLog,
  voteIn,
} from './cluster-view.ts';
import { includesMajority } from './majorities.ts';
import type { ServerMessage } from './messages.ts';
import type { LogIndex, NodeId, Term } from './vocabulary.ts';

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

export const termAndVoteNeverRegress: Check = ({ running, state, disk }, before, { step }, past) => {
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
};

/** If the server that made the step still holds the known entry, nothing can have become worse. */
export const committedIsDurable: Check = ({ state, running, disk }, before, { servers }, past) => {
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
  if (by.some((configuration) => includesMajority(configuration, holders))) return null;
  return `${formatPosition(index, entry.term)} is only on these disks: ${[...holders].join(', ') || 'none'}.`;
};

/** A snapshot covers the removed start of the log, and only committed entries. @paper §7 */
export const snapshotIsCommitted: Check = ({ running, state, disk }, _before, _view, past) => {
  const views = running ? [state, disk] : [disk];
  for (const { snapshot, logStart } of views) {
    const covered = snapshot?.lastIncludedIndex ?? 0;
    if (logStart.index > covered)
      return `Its log begins after ${logStart.index}, its snapshot ends at ${covered}.`;
    const marked = { index: covered, term: snapshot?.lastIncludedTerm ?? 0 };
    for (const { index, term } of [logStart, marked]) {
      const known = past.committed[index - 1]?.entry.term ?? 0;
      if (known !== term) return `A snapshot covers ${index}@${term}, but term ${known} was committed there.`;
    }
  }
  if (running && state.snapshot !== null && state.snapshot.lastIncludedIndex > state.applyingIndex)
    return `Its snapshot ends at ${state.snapshot.lastIncludedIndex}, it is applying ${state.applyingIndex}.`;
  return null;
};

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

/** Checks the server's belief about its own disk, and a leader's beliefs about the disks of its followers. */
export function falseMatchIndexOf(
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

export const matchIndexIsDurable: Check = (own, _before, { servers, step }) => {
  const wrong = own.running ? falseMatchIndexOf(own, step.server, servers) : null;
  if (wrong !== null) return wrong;
  for (const leader of servers.values()) {
    const matchIndex = leader.running ? leader.state.followers.get(step.server)?.matchIndex : undefined;
    const belief =
      matchIndex === undefined ? null : falseMatchIndex(leader, step.server, matchIndex, own.disk);
    if (belief !== null) return belief;
  }
  return null;
};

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

export const persistBeforeSend: Check = (own, _before, { step }) => {
  for (const { to, message } of step.sent) {
    const reason = prematureClaim(message, to, own);
    if (reason !== null) return `${message.type} of term ${message.term} left for ${to}, but ${reason}.`;
  }
  return null;
};
