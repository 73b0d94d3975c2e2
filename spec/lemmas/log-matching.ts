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
import type { Guarantee } from './lemma.ts';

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
