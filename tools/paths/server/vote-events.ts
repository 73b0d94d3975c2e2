/** Messages about elections that a server can receive in a given state. */

import { lastLogIndex, lastLogTerm } from '../../../spec/rules/log.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogIndex, NodeId, Term } from '../../../spec/vocabulary.ts';
import type { Draft } from './event-draft.ts';

/** A server that is not a member. */
export const nonMember = 'n9' as NodeId;

export function voteEvents(state: ServerState, peers: readonly NodeId[]): readonly Draft[] {
  return [
    ...peers.flatMap((from) => [...voteRequests(state, from), ...voteResponses(state, from)]),
    ...voteRequests(state, nonMember).slice(-1),
    ...voteResponses(state, nonMember).filter((message) => 'voteGranted' in message && message.voteGranted),
  ];
}

/** Terms: older, current, newer. Logs: empty, the same, longer, with a newer last term. */
function voteRequests(state: ServerState, from: NodeId): readonly Draft[] {
  const requests: Draft[] = [];
  for (const [lastIndex, lastTerm] of candidateLogs(state)) {
    for (const term of termsAround(state)) {
      const lastLogTerm = lastTerm as Term;
      const claims = { from, term, candidateId: from, lastLogIndex: lastIndex as LogIndex, lastLogTerm };
      requests.push({ type: 'PreVoteRequest', ...claims });
      for (const mayDisruptLeader of [false, true])
        requests.push({ type: 'RequestVoteRequest', ...claims, mayDisruptLeader });
    }
  }
  return requests;
}

function candidateLogs(state: ServerState): readonly (readonly [number, number])[] {
  const last = lastLogIndex(state);
  const term = lastLogTerm(state);
  const longer = [last + 1, Math.max(term, 1)] as const;
  const newer = [Math.max(last, 1), term + 1] as const;
  return last === 0 ? [[0, 0], newer] : [[0, 0], [last, term], longer, newer];
}

export function termsAround({ currentTerm }: ServerState): readonly Term[] {
  return [currentTerm - 1, currentTerm, currentTerm + 1].filter((term) => term >= 0) as Term[];
}

function voteResponses(state: ServerState, from: NodeId): readonly Draft[] {
  return termsAround(state).flatMap((term) =>
    [true, false].flatMap((voteGranted): readonly Draft[] => [
      { type: 'PreVoteResponse', from, term, voteGranted },
      { type: 'RequestVoteResponse', from, term, voteGranted },
    ]),
  );
}
