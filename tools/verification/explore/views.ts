/** Converts local states to the views that the invariants read. */

import type { LogEntry, NodeId, Term } from '../../../generated/vocabulary.ts';
import {
  type ClusterHistory,
  entryIn,
  type LogView,
  lastIndexOf,
  nameOfEvent,
  type PreviousView,
  type SeenEntry,
  type ServerView,
  type StepView,
  termIn,
} from '../../../spec/properties/cluster-view.ts';
import type { TakenStep } from './history-variables.ts';
import type { LocalState } from './local-state.ts';

export function viewOf({ running, server, disk }: LocalState): ServerView {
  return { running, role: server.role, state: server, disk: disk.contents };
}

export function previousViewOf({ running, server, disk }: LocalState): PreviousView {
  const { role, currentTerm, votedFor, leaderId, commitIndex, lastApplied, applyingIndex, logStart, log } =
    server;
  const { currentTerm: diskTerm, votedFor: diskVote } = disk.contents;
  return {
    running,
    role,
    currentTerm,
    votedFor,
    leaderId,
    commitIndex,
    lastApplied,
    applyingIndex,
    logStart,
    log,
    diskTerm,
    diskVote,
    get sessions() {
      return new Map([...server.followers].map(([id, { session }]) => [id, session]));
    },
    get matchIndexes() {
      return new Map([...server.followers].map(([id, { matchIndex }]) => [id, matchIndex]));
    },
  };
}

/** Maps the explorer's own events to their names in the spec. Crashes and restarts are not events there. */
const eventNames: Readonly<Record<string, string | null>> = {
  Crashed: null,
  Restarted: null,
  WriteEnded: 'EntriesSaved',
  SnapshotWritten: 'SnapshotSaved',
};

export function stepView(server: NodeId, { localEvent, sent, applied, touchedTimers }: TakenStep): StepView {
  const event = eventNames[localEvent.type];
  return {
    server,
    event: event === undefined ? nameOfEvent(localEvent) : event,
    sent,
    applied,
    touchedTimers,
  };
}

/** The entries of all logs. If two logs differ at an index and term, the first one counts. */
export function seenEntriesIn(logs: readonly LogView[]): ClusterHistory['seenEntries'] {
  const seenEntries: SeenEntry[][] = [];
  for (const log of logs) {
    for (let index = log.logStart.index + 1; index <= lastIndexOf(log); index += 1) {
      const entry = entryIn(log, index) as LogEntry;
      const known = seenEntries[index - 1] ?? [];
      seenEntries[index - 1] = known;
      if (known.every((position) => position.entry.term !== entry.term))
        known.push({ entry, prevLogTerm: termIn(log, index - 1) });
    }
  }
  return seenEntries;
}

/**
 * The votes of a term, read from the disks, because a vote is sent only after it is durable. A server in a
 * newer term may have voted for any candidate, so its vote counts for `candidate`.
 */
export function votesIn(
  term: Term,
  candidate: NodeId,
  others: readonly ServerView[],
): ReadonlyMap<NodeId, NodeId> {
  const votes = new Map<NodeId, NodeId>();
  for (const { state, disk } of others) {
    if (disk.currentTerm > term) votes.set(state.id, candidate);
    else if (disk.currentTerm === term && disk.votedFor !== null) votes.set(state.id, disk.votedFor);
  }
  return votes;
}

/**
 * The fields of other servers that an invariant may read when it checks a step. Invariant results are cached
 * by the values of these fields.
 */
export function comparedPart({ running, server, disk }: LocalState): ServerView {
  const { id, currentTerm, logStart, log, configuration, configurations } = server;
  const followers = new Map(
    [...server.followers].map(([other, { matchIndex }]) => [other, guarded({ matchIndex })]),
  );
  const state = guarded({ id, currentTerm, logStart, log, configuration, configurations, followers });
  return { running, role: server.role, state: state as ServerView['state'], disk: disk.contents };
}

function guarded(part: object): object {
  return new Proxy(part, {
    get(target, field, receiver) {
      if (Reflect.has(target, field) || typeof field === 'symbol')
        return Reflect.get(target, field, receiver);
      throw new Error(
        `Cannot cache invariant results: one reads ${field} of a server that has not stepped. ` +
          'Add it to comparedPart in tools/verification/explore/views.ts.',
      );
    },
  });
}
