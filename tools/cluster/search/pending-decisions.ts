/**
 * Finds elections and commits that are bound to succeed, because enough votes or acknowledgements are in
 * flight or waiting for a disk. In Raft they never conflict, so a conflict reveals a bug before the last
 * response arrives. @paper §5.2, §5.4
 */

import type { LogEntry } from '../../../generated/vocabulary.ts';
import { entryIn, holds, lastIndexOf } from '../../../spec/cluster-view.ts';
import { indexOfServer } from './cluster-settings.ts';
import { deliverVotes } from './elections.ts';
import { leads } from './harm-watch.ts';
import { deliver } from './phases.ts';
import { decide, electorateOf, findWinners } from './rivals.ts';
import type { Run, Sending } from './run.ts';
import type { SearchedServer } from './searched-server.ts';

export interface Contradiction {
  /** The server that leads or can win an election, in conflict with another election or a commit. */
  readonly winner: number;
  /**
   * The leader that will commit an entry which the winner lacks. Null if the conflict is with another
   * election or an earlier commit.
   */
  readonly leader: number | null;
}

interface Commitment {
  readonly leader: number | null;
  readonly entry: LogEntry;
}

/** Returns null if all pending decisions agree. */
export function findContradiction(run: Run): Contradiction | null {
  const { servers, harm } = run;
  const responses = pendingResponses(run);
  const winners = [...servers.keys()].filter((position) => willLead(run, position, responses));
  const termOf = (position: number) => (servers[position] as SearchedServer).live.currentTerm;
  const second = winners.find((position) =>
    winners.some((one) => one < position && termOf(one) === termOf(position)),
  );
  if (second !== undefined) return { winner: second, leader: null };
  const rivals = findWinners(run);
  const committed = harm.committed.slice(-1).map((entry): Commitment => ({ leader: null, entry }));
  for (const { leader, entry } of [...committed, ...pendingCommitments(run, responses)]) {
    const lacks = (position: number) =>
      termOf(position) > entry.term && !holds((servers[position] as SearchedServer).live, entry);
    const winner = winners.find(lacks) ?? rivals.find(({ log }) => !holds(log, entry))?.candidate;
    if (winner !== undefined) return { winner, leader };
  }
  return null;
}

/** Responses that are in flight or waiting for a disk. */
function pendingResponses({ messages, servers }: Run): readonly Sending[] {
  const isResponse = ({ message: { type } }: Sending) =>
    type === 'RequestVoteResponse' || type === 'AppendEntriesResponse';
  const waiting = servers.flatMap(({ disk }) =>
    disk.orders.flatMap((order) => (order.kind === 'message' ? [order] : [])),
  );
  return [...messages, ...waiting].filter(isResponse);
}

function willLead({ servers }: Run, position: number, responses: readonly Sending[]): boolean {
  const { live } = servers[position] as SearchedServer;
  if (leads(live)) return true;
  if (!live.role.startsWith('candidate')) return false;
  const supporters = new Set([live.id, ...live.votesGranted]);
  for (const { message } of responsesTo(live, responses))
    if (message.type === 'RequestVoteResponse' && message.voteGranted) supporters.add(message.from);
  return decide(bitsOf(supporters), electorateOf(live.configuration));
}

/** The responses in its current term. */
const responsesTo = ({ id, currentTerm }: SearchedServer['live'], responses: readonly Sending[]) =>
  responses.filter(({ to, message }) => to === id && message.term === currentTerm);

const bitsOf = (names: Iterable<string>) =>
  [...names].reduce((bits, name) => bits | (1 << indexOfServer(name)), 0);

/** The last entry that each leader commits when all responses arrive. */
function pendingCommitments({ servers }: Run, responses: readonly Sending[]): readonly Commitment[] {
  return [...servers.entries()].flatMap(([leader, { live }]) => {
    const entry = leads(live) ? lastCommitOf(live, responsesTo(live, responses)) : null;
    return entry === null ? [] : [{ leader, entry }];
  });
}

/** Only entries of the current term are committed by counting. @paper §5.4.2 */
function lastCommitOf(live: SearchedServer['live'], responses: readonly Sending[]): LogEntry | null {
  const known = [...live.followers].map(([id, { matchIndex }]) => ({ id, matchIndex: matchIndex as number }));
  const acknowledged = responses.flatMap(({ message }) =>
    message.type === 'AppendEntriesResponse' && message.success
      ? [{ id: message.from, matchIndex: message.matchIndex as number }]
      : [],
  );
  for (let index = lastIndexOf(live); index > live.commitIndex; index -= 1) {
    const entry = entryIn(live, index);
    if (entry === undefined || entry.term !== live.currentTerm) return null;
    const copies = [...known, ...acknowledged].filter(({ matchIndex }) => matchIndex >= index);
    const servers = new Set([live.id, ...copies.map(({ id }) => id)]);
    if (decide(bitsOf(servers), electorateOf(live.configuration))) return entry;
  }
  return null;
}

/** Completes all writes, delivers the acknowledgements to the leader, and then lets the other server win. */
export function completeDecisions(run: Run, { winner, leader }: Contradiction): void {
  for (const server of run.servers.keys()) run.take({ kind: 'work', server });
  if (leader !== null) deliverAcknowledgements(run, leader);
  for (const server of run.servers.keys()) if (server !== winner) deliverVotes(run, server);
  deliverVotes(run, winner);
}

function deliverAcknowledgements(run: Run, leader: number): void {
  const { id } = (run.servers[leader] as SearchedServer).live;
  const isAcknowledgement = ({ to, message }: Sending) =>
    to === id && message.type === 'AppendEntriesResponse';
  for (let count = run.messages.filter(isAcknowledgement).length; count > 0; count -= 1)
    deliver(run, run.messages.findIndex(isAcknowledgement));
}
