/** The AppendEntries messages that a server can receive in a given state. */

import type { AppendEntriesRequest, AppendEntriesResponse } from '../../../spec/messages.ts';
import { lastLogIndex, termAt } from '../../../spec/rules/log.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogEntry, LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import { rejectionAt, successAt } from './basic-events.ts';
import type { Draft } from './event-draft.ts';
import { entryAt } from './images.ts';
import { nonMember, termsAround } from './vote-events.ts';

export function appendEvents(role: string, state: ServerState, peers: readonly NodeId[]): readonly Draft[] {
  const leads = role.startsWith('leader');
  return [
    ...peers.flatMap((from) => [
      ...appendRequests(state, from, !leads),
      ...(leads ? responsesToLeader(state, from) : strayResponses(state, from)),
    ]),
    ...strayResponses(state, nonMember),
  ];
}

/**
 * Varies the log position in detail only for the current term, and only with `inDetail`. For an older or
 * newer term, the term decides the transition, so two positions are enough.
 */
function appendRequests(
  state: ServerState,
  from: NodeId,
  inDetail: boolean,
): readonly Draft<AppendEntriesRequest>[] {
  return termsAround(state).flatMap((term) => {
    const isCurrent = term === state.currentTerm;
    const positions =
      isCurrent && inDetail ? positionsIn(state) : [endOf(state), [1, otherTermAt(state, 1)] as const];
    return positions.flatMap(([prevLogIndex, prevLogTerm]) =>
      batchesAfter(state, prevLogIndex, prevLogTerm, term).flatMap((entries) =>
        commitsFor(state, prevLogIndex + entries.length).map(
          (leaderCommit): Draft<AppendEntriesRequest> => ({
            type: 'AppendEntriesRequest',
            from,
            term,
            leaderId: from,
            prevLogIndex: prevLogIndex as LogIndex,
            prevLogTerm: prevLogTerm as Term,
            entries,
            leaderCommit: leaderCommit as LogIndex,
            readRound: 5,
            session: 3,
          }),
        ),
      ),
    );
  });
}

type Position = readonly [prevLogIndex: number, prevLogTerm: number];

/** Every index up to one past the end of the log, with a matching and a conflicting term. */
function positionsIn(state: ServerState): readonly Position[] {
  const last = lastLogIndex(state);
  const positions: Position[] = [[0, 0]];
  for (let index = 1; index <= last + 1; index += 1) {
    const term = termAt(state, index as LogIndex);
    if (term > 0) positions.push([index, term]);
    positions.push([index, otherTermAt(state, index)]);
  }
  return positions;
}

function endOf(state: ServerState): Position {
  return [lastLogIndex(state), termAt(state, lastLogIndex(state))];
}

function otherTermAt(state: ServerState, index: number): number {
  const term = termAt(state, index as LogIndex);
  return term > 1 ? term - 1 : term + 1;
}

/**
 * The batches of entries to send after a position: an empty one, an entry that the server already has, new
 * entries, and an entry from an older term.
 */
function batchesAfter(
  state: ServerState,
  prevLogIndex: number,
  prevLogTerm: number,
  term: number,
): readonly (readonly LogEntry[])[] {
  const next = entryAt(term, prevLogIndex + 1);
  const known = state.log.slice(prevLogIndex, prevLogIndex + 1);
  const older = Math.max(1, prevLogTerm);
  return [
    [],
    ...(known.length > 0 ? [known, [...known, entryAt(term, prevLogIndex + 2)]] : []),
    ...(known[0]?.term === term ? [] : [[next]]),
    ...(older < term && known[0]?.term !== older
      ? [[entryAt(older, prevLogIndex + 1), entryAt(term, prevLogIndex + 2)]]
      : []),
  ];
}

function commitsFor(state: ServerState, verified: number): readonly number[] {
  return verified > state.commitIndex ? [state.commitIndex, verified + 1] : [state.commitIndex];
}

/**
 * A successful response for every index up to one past the end of the log, and rejections near the follower's
 * matchIndex and nextIndex.
 */
function responsesToLeader(state: ServerState, from: NodeId): readonly Draft<AppendEntriesResponse>[] {
  const last = lastLogIndex(state);
  const { readRound } = state;
  const { matchIndex, nextIndex } = state.followers.get(from) ?? { matchIndex: 0, nextIndex: 1 };
  const successes = Array.from({ length: last + 2 }, (_, index) => successAt(state, from, index));
  const indexes = new Set([matchIndex, matchIndex + 1, nextIndex - 1, nextIndex]);
  const rejections = [...indexes].flatMap((prevIndex) => [
    rejectionAt(state, from, prevIndex, 1),
    rejectionAt(state, from, prevIndex, Math.max(1, prevIndex)),
    { ...rejectionAt(state, from, prevIndex, 1), conflictTerm: 1 as Term },
  ]);
  const olderTerm = [...rejections, ...successes.slice(-2, -1)].map((message) => ({
    ...message,
    term: (state.currentTerm - 1) as Term,
  }));
  const late = [...successes.slice(0, 1), ...rejections.slice(0, 1)].map((message) => ({
    ...message,
    readRound: Math.max(0, readRound - 1),
  }));
  // A success and a rejection from another replication session.
  const otherSession = [...successes.slice(-2, -1), ...rejections.slice(0, 1)].map((message) => ({
    ...message,
    session: message.session + 1,
  }));
  const inLatestRound = (message: Draft<AppendEntriesResponse>) => ({ ...message, readRound });
  return [
    ...[...successes, ...rejections, ...olderTerm].map(inLatestRound),
    ...late,
    ...otherSession.map(inLatestRound),
    ...strayResponses(state, from),
  ];
}

/** A successful response in an older, the current and a newer term. */
function strayResponses(state: ServerState, from: NodeId): readonly Draft<AppendEntriesResponse>[] {
  return termsAround(state).map((term) => ({
    ...successAt(state, from, 0),
    term,
    readRound: state.readRound,
  }));
}
