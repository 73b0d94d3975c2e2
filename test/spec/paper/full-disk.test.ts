import { describe, expect, test } from 'vitest';
import { appendEntries, proposal, requestVote, timeoutNow } from './events.ts';
import { safety } from './safety-tag.ts';
import {
  candidate,
  entriesOf,
  follower,
  leader,
  preCandidate,
  type ServerUnderTest,
} from './server-fixture.ts';

const filled = (server: ServerUnderTest) => server.step({ type: 'DiskFilled' });
const freed = (server: ServerUnderTest) => server.step({ type: 'DiskFreed' });
const full = () => filled(follower({ term: 1, log: [1, 1] }));
const news = { prevLogIndex: 1, prevLogTerm: 1, entries: entriesOf([1, 1], 1) };

describe('a follower whose disk is full', () => {
  test('appends no entries, and reports how far the logs match (thesis §10.2.1)', () => {
    const server = full().step(appendEntries({ ...news, session: 4, readRound: 2 }));

    const agreed = { success: true, prevLogIndex: 1, matchIndex: 2, conflictTerm: 0, conflictIndex: 0 };
    const answer = { type: 'AppendEntriesResponse', from: 'n1', term: 1, ...agreed };
    expect(server.last.savedEntries).toEqual([]);
    expect(server.terms()).toEqual([1, 1]);
    expect(server.last.sent).toEqual([
      { to: 'n2', ahead: false, message: { ...answer, session: 4, readRound: 2 } },
    ]);
  });

  test('still hears its leader (§5.2)', () => {
    const server = full().step(appendEntries(news));

    expect(server.server).toMatchObject({ role: 'follower.hearing', leaderId: 'n2' });
    expect(server.last.started).toContain('electionTimeout');
  });

  test('accepts entries that it already has, and learns what is committed (§5.3)', () => {
    const server = full().step(appendEntries({ entries: entriesOf([1, 1]), leaderCommit: 2 }));

    expect(server.server.commitIndex).toBe(2);
    expect(server.last.to('n2')).toMatchObject([{ success: true, matchIndex: 2 }]);
  });

  test('rejects entries that do not match, like any follower (§5.3)', () => {
    const server = full().step(appendEntries({ prevLogIndex: 5, prevLogTerm: 1 }));

    expect(server.last.to('n2')).toMatchObject([{ success: false, conflictIndex: 3 }]);
  });

  test.each([
    ['ends before them', { prevLogIndex: 3, prevLogTerm: 1, entries: entriesOf([1], 3) }],
    ['has another entry before them', { prevLogIndex: 2, prevLogTerm: 2, entries: entriesOf([2], 2) }],
  ])('rejects new entries if its log %s (§5.3)', (_what, other) => {
    const server = full().step(appendEntries({ term: 2, ...other }));

    expect(server.last.to('n2')).toMatchObject([{ success: false, matchIndex: 0 }]);
  });

  test('rejects the entries of an older term’s leader, and does not follow it (§5.1)', () => {
    const server = filled(follower({ term: 2, log: [1, 1] })).step(appendEntries(news));

    expect(server.last.to('n2')).toMatchObject([{ term: 2, success: false, matchIndex: 0 }]);
    expect(server.server).toMatchObject({ role: 'follower.silent', leaderId: null });
  });

  test('adopts a newer term before it reports how far the logs match (§5.1)', () => {
    const server = full().step(appendEntries({ ...news, term: 2 }));

    expect(server.last.termsAndVotes).toEqual([{ currentTerm: 2, votedFor: null }]);
    expect(server.last.to('n2')).toMatchObject([{ term: 2, success: true, matchIndex: 2 }]);
  });

  test('halts when a leader contradicts a committed entry (§5.4)', safety, () => {
    const server = full().step(appendEntries({ entries: entriesOf([1, 1]), leaderCommit: 2 }));

    server.step(appendEntries({ term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: entriesOf([2], 1) }));

    expect(server.last.halted).toBe('CommittedEntryContradicted');
    expect(server.server.role).toBe('halted');
  });

  test('stays a follower when its disk fills, and when it has room again (§5.2)', () => {
    for (const change of [filled, freed]) {
      const server = follower({ term: 1 }).step(appendEntries({}));

      change(server);

      expect(server.server.role).toBe('follower.hearing');
      expect([...server.last.started, ...server.last.cancelled]).toEqual([]);
    }
  });

  test('appends entries when it has room again (thesis §10.2.1)', () => {
    const server = freed(full()).step(appendEntries(news));

    expect(server.last.savedEntries.map(({ index }) => index)).toEqual([3]);
  });

  test('grants votes (§5.2)', () => {
    const server = full().step(requestVote({ term: 2, lastLogIndex: 2, lastLogTerm: 1 }));

    expect(server.last.to('n2')).toMatchObject([{ voteGranted: true }]);
  });

  test('starts no election, even if asked to, because it could not append entries (thesis §10.2.1)', () => {
    expect(full().timeout('electionTimeout').server.role).toBe('follower.silent');
    expect(full().step({ type: 'ElectionRequested' }).server.role).toBe('follower.silent');
    expect(full().step(timeoutNow({ lastLogIndex: 2 })).server.role).toBe('follower.silent');
    expect(freed(full()).timeout('electionTimeout').server.role).toBe('preCandidate');
  });

  test('tells clients that its disk is full, if it knows no leader (§8)', () => {
    const answers = full().step({ type: 'ClientRead', token: 3, count: 1 }).last.answers;

    expect(answers).toMatchObject([{ reason: 'diskFull', leaderId: null }]);
  });

  test('redirects reads but not commands, because it could not confirm them (thesis §6.2)', () => {
    const following = () => full().step(appendEntries({}));
    const read = { type: 'ClientRead', token: 3, count: 1 } as const;

    expect(following().step(read).last.answers).toMatchObject([{ reason: 'notLeader', leaderId: 'n2' }]);
    expect(following().step(proposal(3, 1)).last.answers).toMatchObject([{ reason: 'diskFull' }]);
  });
});

test.each([
  ['pre-candidate', () => preCandidate({ term: 1 })],
  ['candidate', () => candidate({ term: 1 })],
])('a %s whose disk fills becomes a follower (thesis §10.2.1)', (_role, make) => {
  expect(filled(make()).server).toMatchObject({ role: 'follower.silent', diskIsFull: true });
});

test('a leader whose disk fills steps down, and knows no leader (thesis §10.2.1)', () => {
  const server = filled(leader().step(proposal(3, 1)));

  expect(server.server).toMatchObject({ role: 'follower.silent', leaderId: null, diskIsFull: true });
  expect(server.last.answers).toEqual([{ outcome: 'unknown', token: 3, count: 1 }]);
});
