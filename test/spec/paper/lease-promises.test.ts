/** The responses and the state of a follower that has promised to elect no other leader. */

import { describe, expect, test } from 'vitest';
import type { ServerMessage } from '../../../spec/messages.ts';
import { copyServerState } from '../../../spec/state.ts';
import {
  accepted,
  appendEntries,
  preVoteResponse,
  rejected,
  requestVote,
  requestVoteResponse,
  snapshotAnswer,
} from './events.ts';
import { safety } from './safety-tag.ts';
import { follower } from './server-fixture.ts';

const leaseLimits = { minimumElectionTimeoutMs: 120, clockDrift: 0.2 };

/** A follower that voted for n3 in term 2, and has heard the leader n2. */
const promising = () =>
  follower({ leaseLimits, term: 2, votedFor: 'n3' }).step(appendEntries({ term: 2, from: 'n2' }));

const answers = (term: number): readonly ServerMessage[] => [
  preVoteResponse({ from: 'n3', term, voteGranted: false }),
  requestVoteResponse({ from: 'n3', term, voteGranted: false }),
  rejected({ from: 'n3', term, session: 1 }),
  snapshotAnswer({ from: 'n3', term, session: 1 }),
];

const others: readonly ServerMessage[] = [
  requestVoteResponse({ from: 'n3', term: 2 }),
  accepted({ from: 'n3', term: 2, session: 1 }),
  preVoteResponse({ from: 'n3', term: 3 }),
  preVoteResponse({ from: 'n3', term: 9 }),
];

describe('a follower that has promised to elect no other leader', () => {
  test.each([...answers(1), ...answers(2), ...others])(
    'keeps its vote and its leader after a response without a newer term: $type (§5.2)',
    safety,
    (answer) => {
      const server = promising();
      const before = copyServerState(server.server);

      server.step(answer);

      expect(copyServerState(server.server)).toEqual(before);
      expect(server.server).toMatchObject({ role: 'follower.hearing', votedFor: 'n3', leaderId: 'n2' });
      expect([server.last.orders, server.last.started, server.last.cancelled]).toEqual([[], [], []]);
    },
  );

  test.each(answers(7))(
    'writes a newer term once, without extending the promise: $type (thesis §6.4.1)',
    (answer) => {
      const server = promising().step(answer);

      expect(server.server).toMatchObject({ role: 'follower.hearing', currentTerm: 7, votedFor: null });
      expect(server.last.termsAndVotes).toEqual([{ currentTerm: 7, votedFor: null }]);
      expect([server.last.orders, server.last.started, server.last.cancelled]).toEqual([
        ['saveTermAndVote'],
        [],
        [],
      ]);
    },
  );

  test.each([
    ['has lost this term already', 2],
    ['wants the next one', 3],
  ])('refuses a server that %s once, without extending the promise (thesis §6.4.1)', safety, (_who, term) => {
    const server = promising().step(requestVote({ from: 'n3', term, lastLogIndex: 9, lastLogTerm: 1 }));

    expect(server.last.sent).toMatchObject([{ to: 'n3', message: { term: 2, voteGranted: false } }]);
    expect([server.server.role, server.last.orders]).toEqual(['follower.hearing', ['send']]);
    expect([...server.last.started, ...server.last.cancelled]).toEqual([]);
  });

  test('may have made the promise in term 1 (thesis §6.4.1)', safety, () => {
    const roles = [0, 1].map((term) => follower({ leaseLimits, term }).server.role);

    expect(roles).toEqual(['follower.silent', 'follower.hearing']);
  });

  test('votes for the server that its leader told to start an election (thesis §3.10, §4.2.3)', () => {
    const server = promising();

    server.step(
      requestVote({ from: 'n3', term: 3, lastLogIndex: 9, lastLogTerm: 2, mayDisruptLeader: true }),
    );

    expect(server.server).toMatchObject({ role: 'follower.silent', currentTerm: 3, votedFor: 'n3' });
    expect(server.last.to('n3')).toMatchObject([{ term: 3, voteGranted: true }]);
  });

  test(
    'ignores an operator’s request for an election, without extending the promise (thesis §6.4.1)',
    safety,
    () => {
      const server = promising().step({ type: 'ElectionRequested' });

      expect([server.server.role, server.last.orders]).toEqual(['follower.hearing', []]);
      expect([...server.last.started, ...server.last.cancelled]).toEqual([]);
    },
  );
});
