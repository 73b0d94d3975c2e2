/** The events that the topic graphs (snapshots, members, leases) have in common. Each graph adds its own. */

import type { AppendEntriesRequest, AppendEntriesResponse } from '../../../spec/messages.ts';
import { lastLogIndex, lastLogTerm, termAt } from '../../../spec/rules/log.ts';
import { membersOf } from '../../../spec/rules/membership.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogEntry, LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import type { Draft } from './event-draft.ts';
import { entryAt as made } from './images.ts';

export function othersIn(state: ServerState): readonly NodeId[] {
  return membersOf(state.configuration).filter((member) => member !== state.id);
}

export function basicEvents(role: string, state: ServerState): readonly Draft[] {
  const others = othersIn(state);
  return [
    ...ownEvents(state),
    ...(role.startsWith('preCandidate') || role.startsWith('candidate')
      ? others.flatMap((from) => grants(state, from))
      : []),
    ...(role.startsWith('leader') ? others.flatMap((from) => responses(state, from)) : leaderRequests(state)),
  ];
}

function ownEvents(state: ServerState): readonly Draft[] {
  const command = new Uint8Array([7]);
  return [
    { type: 'ElectionRequested' },
    { type: 'ClientProposal', token: 100 + lastLogIndex(state), commands: [command] },
    allSaved(state),
    { type: 'DiskFilled' },
    { type: 'DiskFreed' },
    // A vote request of a newer term, as sent during a leadership transfer.
    { ...ballot(state, 'n2' as NodeId), type: 'RequestVoteRequest', mayDisruptLeader: true },
  ];
}

/** The event that reports the whole log as persisted. */
export function allSaved(state: ServerState): Draft {
  const { currentTerm } = state;
  return { type: 'EntriesSaved', index: lastLogIndex(state), term: lastLogTerm(state), currentTerm };
}

function ballot(state: ServerState, from: NodeId) {
  const [lastLogIndexThere, lastLogTermThere] = [lastLogIndex(state), lastLogTerm(state)];
  const term = (state.currentTerm + 1) as Term;
  return { from, term, candidateId: from, lastLogIndex: lastLogIndexThere, lastLogTerm: lastLogTermThere };
}

export function grants(state: ServerState, from: NodeId): readonly Draft[] {
  const term = state.currentTerm;
  return [
    { type: 'PreVoteResponse', from, term: (term + 1) as Term, voteGranted: true },
    { type: 'RequestVoteResponse', from, term, voteGranted: true },
  ];
}

/**
 * AppendEntries requests from a leader: one with the next entry, a heartbeat that advances the commit index,
 * and one that conflicts with the last entry.
 */
function leaderRequests(state: ServerState): readonly Draft[] {
  if (state.currentTerm === 0) return [];
  const last = lastLogIndex(state);
  const from = state.leaderId ?? ('n2' as NodeId);
  const next = [made(state.currentTerm, last + 1)];
  const requests = [append(state, from, last, next), append(state, from, last, [])];
  if (last > state.commitIndex && lastLogTerm(state) < state.currentTerm)
    requests.push(append(state, from, last - 1, [made(state.currentTerm, last)]));
  return requests;
}

export function append(
  state: ServerState,
  from: NodeId,
  prevLogIndex: number,
  entries: readonly LogEntry[],
): Draft<AppendEntriesRequest> {
  const index = prevLogIndex as LogIndex;
  const leaderCommit = (prevLogIndex + entries.length) as LogIndex;
  const position = { prevLogIndex: index, prevLogTerm: termAt(state, index), entries, leaderCommit };
  const { currentTerm: term } = state;
  return { type: 'AppendEntriesRequest', from, term, leaderId: from, ...position, readRound: 0, session: 3 };
}

/**
 * A follower's responses: a success for the whole log, a success that acknowledges nothing new, and a
 * rejection because its log is empty.
 */
function responses(state: ServerState, from: NodeId): readonly Draft[] {
  const progress = state.followers.get(from);
  const matchIndex = progress?.matchIndex ?? 0;
  const nextIndex = progress?.nextIndex ?? 1;
  return [
    appendResponse(state, from, lastLogIndex(state)),
    appendResponse(state, from, matchIndex),
    rejectionAt(state, from, nextIndex - 1, 1),
  ];
}

export function appendResponse(state: ServerState, from: NodeId, matchIndex: number) {
  return {
    type: 'AppendEntriesResponse',
    from,
    term: state.currentTerm,
    success: true,
    prevLogIndex: 0 as LogIndex,
    matchIndex: matchIndex as LogIndex,
    conflictTerm: 0 as Term,
    conflictIndex: 0 as LogIndex,
    readRound: 0,
    session: state.followers.get(from)?.session ?? 1,
    readiness: 'ready',
    isExpress: false,
    pieceNumber: 0,
  } satisfies Draft<AppendEntriesResponse>;
}

/** A successful response to a heartbeat whose prevLogIndex is `index`. */
export function successAt(state: ServerState, from: NodeId, index: number) {
  return { ...appendResponse(state, from, index), prevLogIndex: index as LogIndex };
}

export function rejectionAt(state: ServerState, from: NodeId, prevLogIndex: number, conflictIndex: number) {
  const position = { prevLogIndex: prevLogIndex as LogIndex, conflictIndex: conflictIndex as LogIndex };
  return { ...appendResponse(state, from, 0), success: false, ...position };
}

export function chunkResponse(state: ServerState, from: NodeId, lastIncludedIndex: number, offset: number) {
  const type = 'InstallSnapshotResponse' as const;
  const session = state.followers.get(from)?.session ?? 1;
  const position = { lastIncludedIndex: lastIncludedIndex as LogIndex, offset, installed: false };
  return { type, from, term: state.currentTerm, ...position, readRound: 0, session, allowsWindow: true };
}
