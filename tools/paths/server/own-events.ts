/** The events of a server's clients, disk and operators. */

import { lastLogIndex, lastLogTerm, termAt } from '../../../spec/rules/log.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogIndex, Term } from '../../../spec/vocabulary.ts';
import { appliedEntries } from './application-events.ts';
import type { Draft } from './event-draft.ts';
import { nonMember } from './vote-events.ts';

export function ownEvents(state: ServerState): readonly Draft[] {
  return [
    ...proposals(state),
    { type: 'ClientRead', token: 200 + lastLogIndex(state), count: 2 },
    ...savedWrites(state),
    ...appliedEntries(state),
    { type: 'ElectionRequested' },
    { type: 'HeartbeatRequested' },
    { type: 'DiskFilled' },
    { type: 'DiskFreed' },
    ...aboutFollowers(state),
  ];
}

const oneCommand = [new Uint8Array([7])];
const twoCommands = [new Uint8Array([8, 8]), new Uint8Array([9])];
const emptyCommand = [new Uint8Array(0)];

/**
 * One command, two commands, and an empty one. Request ids (`token`) differ from log indexes, so that a
 * mix-up is detected.
 */
function proposals(state: ServerState): readonly Draft[] {
  const token = 100 + lastLogIndex(state);
  return [oneCommand, twoCommands, emptyCommand].map((commands) => ({
    type: 'ClientProposal',
    token,
    commands,
  }));
}

/**
 * EntriesSaved events: for the whole log, for one more entry, for an entry that is already durable, for an
 * entry that has since been replaced or truncated, and for a write that was requested in an older term.
 */
function savedWrites(state: ServerState): readonly Draft[] {
  const { currentTerm, durableIndex } = state;
  const last = lastLogIndex(state);
  const next = Math.min(durableIndex + 1, last);
  const writes = [
    [last, lastLogTerm(state), currentTerm],
    [next, termAt(state, next as LogIndex), currentTerm],
    [durableIndex, termAt(state, durableIndex), currentTerm],
    [last, lastLogTerm(state) + 1, currentTerm],
    [last + 1, currentTerm, currentTerm],
    [last, lastLogTerm(state), currentTerm - 1],
  ] as const;
  return writes.map(([index, term, requestedIn]) => ({
    type: 'EntriesSaved',
    index: index as LogIndex,
    term: term as Term,
    currentTerm: requestedIn as Term,
  }));
}

/** Events about one of the server's followers, if it has any, and about a non-member. */
function aboutFollowers({ followers }: ServerState): readonly Draft[] {
  const [known = nonMember] = followers.keys();
  return [...new Set([known, nonMember])].flatMap((peer): readonly Draft[] => [
    { type: 'PeerUnreachable', peer },
    { type: 'PeerGone', peer, uptimeMs: 0 },
    { type: 'FollowerTimeout', id: peer, timer: 'probeRetry' },
  ]);
}
