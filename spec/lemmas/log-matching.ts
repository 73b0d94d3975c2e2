/** A term has one leader, which creates each entry once. Followers copy entries only behind the same one. */

import {
  type ClusterHistory,
  type ClusterView,
  entryIn,
  formatPosition,
  isLeader,
  lastIndexOf,
  logOf,
  type PreviousView,
  type ServerView,
  sameEntry,
  seenEntryAt,
  termIn,
  unchangedThrough,
} from '../properties/cluster-view.ts';
import type { LogEntry } from '../vocabulary.ts';
import { contains, formatNode } from './entry-tree.ts';
import type { History, RecordedStep } from './history.ts';
import { firstOf, type Guarantee } from './lemma.ts';

export const logMatching: Guarantee = {
  name: 'log matching',
  meaning: 'An index and a term identify an entry, and all entries before it.',
  lemmas: [
    {
      id: 'I5',
      name: 'leader append-only',
      meaning: 'A leader never overwrites or deletes entries in its log. It only appends.',
      paper: '§5.3, Figure 3',
      check: leaderAppendOnly,
    },
    {
      id: 'I36',
      name: 'only leaders create entries',
      meaning: 'Only the leader of a term creates entries of that term, and no log is ahead of its term.',
      paper: '§5.3',
      checkHistory: leadersCreateEntries,
    },
    {
      id: 'I37',
      name: 'requests are true',
      meaning: 'A request comes from the leader of its term, and agrees with its log and the committed log.',
      paper: '§5.3, Figure 2',
      checkHistory: requestsAreTrue,
    },
    {
      id: 'I38',
      name: 'logs follow the leader',
      meaning: 'A log changes only to a prefix of the log of the current leader, or to a committed snapshot.',
      paper: '§5.3, §7',
      checkHistory: logsFollowTheLeader,
    },
    {
      id: 'I2',
      name: 'log matching',
      meaning: 'If two logs have an entry with the same index and term, they are identical up to this entry.',
      paper: '§5.3, Figure 3',
      check: logsMatch,
    },
  ],
};

function leaderAppendOnly(own: ServerView, before: PreviousView): string | null {
  const { state } = own;
  if (!isLeader(own) || !isLeader(before) || state.currentTerm !== before.currentTerm) return null;
  const kept = unchangedThrough(state, before);
  return kept === lastIndexOf(before)
    ? null
    : `The leader of term ${state.currentTerm} changed index ${kept + 1}.`;
}

function leadersCreateEntries(step: RecordedStep, history: History): string | null {
  const { id, currentTerm, log, created, isLeader, before } = step;
  if (log.term > currentTerm) return `It is in term ${currentTerm}, but has the entry ${formatNode(log)}.`;
  return firstOf(created, (node) => {
    const leadsTerm = node.term === currentTerm && history.termOf(node.term).leader === id;
    return leadsTerm && (isLeader || before.isLeader) ? null : `It creates ${formatNode(node)}.`;
  });
}

function requestsAreTrue({ id, sent }: RecordedStep, history: History): string | null {
  return firstOf(sent, ({ message }) => {
    const { type } = message;
    if (message.from !== id) return `It sends ${type} in the name of ${message.from}.`;
    if (type !== 'AppendEntriesRequest' && type !== 'InstallSnapshotRequest' && type !== 'TimeoutNowRequest')
      return null;
    const { leader, log } = history.termOf(message.term);
    if (leader !== id || log === null) return `It sends ${type}, but has not led term ${message.term}.`;
    if (message.type !== 'AppendEntriesRequest') return null;
    const { prevLogIndex: index, prevLogTerm: term, entries, leaderCommit } = message;
    const last = history.tree.endOf({ logStart: { index, term }, log: entries });
    const isOwn = (entry: LogEntry) => sameEntry(log.path[entry.index]?.entry ?? undefined, entry);
    if (last === undefined || !contains(log, last) || !entries.every(isOwn))
      return `Its request with the entries after ${index}@${term} does not agree with its log.`;
    const committed = log.path[leaderCommit];
    return committed && contains(history.committed, committed)
      ? null
      : `It sends the leaderCommit ${leaderCommit}, which is not committed.`;
  });
}

function logsFollowTheLeader({ state, log, before, term }: RecordedStep, history: History): string | null {
  if (log === before.log || (term.log !== null && contains(term.log, log))) return null;
  if (state.log.length === 0 && contains(history.committed, log)) return null;
  return `Its log now ends at ${formatNode(log)}, which is not from the leader of term ${state.currentTerm}.`;
}

function logsMatch(
  own: ServerView,
  before: PreviousView,
  _view: ClusterView,
  past: ClusterHistory,
): string | null {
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
}
