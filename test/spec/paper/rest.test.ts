/** When the servers of an unused group may stop their timers. */

import { describe, expect, test } from 'vitest';
import { followerMayRest, isDroppedAtRest, leaderMayRest, type RestPoint } from '../../../spec/rules/rest.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, appendEntries, preVote, proposal, transferTo } from './events.ts';
import { members } from './members.ts';
import { follower, type Given } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const ids = (...names: string[]) => names as NodeId[];

describe('a leader', () => {
  test('may rest when all followers have its log (§5.3)', () => {
    expect(leaderMayRest(settled().server, ids('n2', 'n3'))).toBe(true);
  });

  test('waits for a follower that lacks an entry, unless it is not connected (§5.3)', () => {
    const { server } = everywhere(settled().step(proposal(1, 7)), 'n2');

    expect([leaderMayRest(server, ids('n2', 'n3')), leaderMayRest(server, ids('n2'))]).toEqual([false, true]);
  });

  test('does not rest without a connection to a majority, so that it steps down (thesis §6.2)', () => {
    expect(leaderMayRest(settled().server, ids())).toBe(false);
  });

  test('does not rest during a transfer, which its timer may have to end (thesis §3.10)', () => {
    expect(leaderMayRest(settled().step(transferTo('n2')).server, ids('n2', 'n3'))).toBe(false);
  });

  test('does not rest while a voter of higher priority is connected (thesis §3.10)', () => {
    const { server } = settled(undefined, { priorities: { n1: 1, n2: 1, n3: 2 } });

    expect([leaderMayRest(server, ids('n2', 'n3')), leaderMayRest(server, ids('n2'))]).toEqual([false, true]);
  });

  test.each([
    ['counts as caught up', 'n4', true],
    ['is promoted, if it is a future voter', 'n4^', false],
  ])('does not rest until a connected learner %s (thesis §4.2.1)', (_, learner, restsAfterRound) => {
    const leading = settled(members(`n1 n2 n3 + ${learner}`));
    const mayRest = () => leaderMayRest(leading.server, ids('n2', 'n3', 'n4'));
    expect([mayRest(), leaderMayRest(leading.server, ids('n2', 'n3'))]).toEqual([false, true]);

    leading.timeout('minimumElectionTimeout');

    expect(mayRest()).toBe(restsAfterRound);
  });

  test('does not rest before it has applied its log (§5.3)', () => {
    expect(leaderMayRest(settled(undefined, { machineLags: true }).server, ids('n2', 'n3'))).toBe(false);
  });

  test('does not rest while it writes a snapshot (§7)', () => {
    const { server } = settled().step({ type: 'CompactionRequested' });

    expect(leaderMayRest(server, ids('n2', 'n3'))).toBe(false);
  });

  test('that rests drops answers to its heartbeats, but no request (§5.1)', () => {
    const messages = [accepted({}), preVote({}), appendEntries({})];

    expect(messages.map(isDroppedAtRest)).toEqual([true, false, false]);
  });
});

describe('a follower', () => {
  const point = { leaderId: 'n2', term: 2, lastIndex: 2 };

  function following(leaderCommit: number, given: Given = {}) {
    const heartbeat = { leaderId: 'n2', term: 2, prevLogIndex: 2, prevLogTerm: 2, leaderCommit };
    return follower({ term: 2, log: [1, 2], ...given }).step(appendEntries({ from: 'n2', ...heartbeat }))
      .server;
  }

  test('may rest when it has applied the log of its leader (§5.3)', () => {
    expect(followerMayRest(following(2), point as RestPoint)).toBe(true);
  });

  test.each([
    ['lacks the last entry', following(2), { lastIndex: 3 }],
    ['does not know that the last entry is committed', following(1), {}],
    ['has not applied the last entry', following(2, { machineLags: true }), {}],
    ['knows a later term', following(2), { term: 1 }],
    ['knows no leader, or another one', following(2), { leaderId: 'n3' }],
  ])('does not rest if it %s (§5.2, §5.3)', (_, server, asked) => {
    expect(followerMayRest(server, { ...point, ...asked } as RestPoint)).toBe(false);
  });

  test('does not rest while its disk is full (thesis §10.2.1)', () => {
    expect(followerMayRest({ ...following(2), diskIsFull: true }, point as RestPoint)).toBe(false);
  });

  test('that is the only voter does not rest, because its timer makes it the leader (§5.2)', () => {
    expect(leaderMayRest(follower({ voters: ['n1'] }).server, ids())).toBe(false);
  });

  test('never asks the others to rest (§5.2)', () => {
    expect(leaderMayRest(following(2), ids('n2', 'n3'))).toBe(false);
  });
});
