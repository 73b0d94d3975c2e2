/** Elections that an operator or a leader asks for. */

import { describe, expect, test } from 'vitest';
import { appendEntries, timeoutNow } from './events.ts';
import { members } from './members.ts';
import { candidate, follower, type Given, leader, preCandidate } from './server-fixture.ts';

const leaseLimits = { minimumElectionTimeoutMs: 120, clockDrift: 0.2 };
const cases = [
  ['with leases', leaseLimits],
  ['without leases', undefined],
] as const;
const asked = { type: 'ElectionRequested' } as const;

/** Without a promise from before a restart. */
const silent = (given: Given) => follower({ term: 2, ...given }).timeout('minimumElectionTimeout');

describe.each(cases)('a server that an operator asks to start an election, %s', (_leases, limits) => {
  const given: Given = limits === undefined ? {} : { leaseLimits: limits };

  test('starts it in a new term, if it is a voter and its disk has room (§5.2)', () => {
    const server = silent(given).step(asked);

    expect(server.server).toMatchObject({ currentTerm: 3, votedFor: 'n1' });
    expect(server.server.role).toMatch(/^candidate/);
  });

  test.each([
    ['a learner', members('n2 n3 + n1')],
    ['no member', members('n2 n3')],
  ])(
    'does not start it if it is %s, because its own vote would not count (§6, thesis §4.2.1)',
    (_what, configuration) => {
      const server = silent({ ...given, configuration }).step(asked);

      expect(server.last.orders).toEqual([]);
      expect(server.server).toMatchObject({ role: 'follower.silent', currentTerm: 2 });
    },
  );

  test('does not start it if its disk is full, because it could not append entries (thesis §10.2.1)', () => {
    const server = silent(given).step({ type: 'DiskFilled' }).step(asked);

    expect(server.last.orders).toEqual([]);
    expect(server.server).toMatchObject({ role: 'follower.silent', currentTerm: 2 });
  });

  test('starts another one in a new term, if it is already a candidate (§5.2)', () => {
    const server = candidate({ ...given, term: 2 }).saved();
    expect(server.server.votesGranted.size).toBe(1);

    server.step(asked);

    expect(server.server).toMatchObject({ currentTerm: 3, votedFor: 'n1', votesGranted: new Set() });
    expect(server.last.orders).toEqual(['saveTermAndVote', 'send', 'send']);
    expect(server.last.to('n2')).toMatchObject([{ type: 'RequestVoteRequest', term: 3 }]);
    expect(server.last.started).toEqual(['electionTimeout']);
  });
});

describe('a server that receives TimeoutNow from a leader of a newer term', () => {
  test('adopts that term, becomes a follower, and then starts an election in the next term (§5.1, thesis §3.10)', () => {
    const server = follower({ term: 1, log: [1, 1], priorities: { n1: 4 } });

    server.step(timeoutNow({ term: 5, lastLogIndex: 2, priority: 4 }));

    expect(server.last.termsAndVotes).toEqual([
      { currentTerm: 5, votedFor: null },
      { currentTerm: 6, votedFor: 'n1' },
    ]);
    expect(server.last.orders).toEqual(['saveTermAndVote', 'saveTermAndVote', 'send', 'send']);
    expect(server.server).toMatchObject({
      role: 'candidate.nominee',
      currentTerm: 6,
      receivedTransfer: { term: 6, priority: 4 },
    });
  });

  test.each([
    ['follower', () => follower({ term: 2 })],
    ['follower that hears its leader', () => follower({ term: 2 }).step(appendEntries({ term: 2 }))],
    ['pre-candidate', () => preCandidate({ term: 2 })],
    ['candidate', () => candidate({ term: 2 })],
    ['leader', () => leader({ term: 2 })],
  ])(
    'becomes a follower, as a %s, if its log is incomplete, and knows no leader yet (§5.1, §5.2)',
    (_role, make) => {
      const server = make().step(timeoutNow({ term: 5, lastLogIndex: 9 }));

      expect(server.server).toMatchObject({ role: 'follower.silent', currentTerm: 5, votedFor: null });
      expect(server.server.leaderId).toBeNull();
      expect(server.last.termsAndVotes).toEqual([{ currentTerm: 5, votedFor: null }]);
      expect(server.last.started).toEqual(['electionTimeout']);
      expect(server.last.sent).toEqual([]);
    },
  );

  test('becomes a follower if it is not a voter (§5.1, thesis §4.2.1)', () => {
    const server = follower({ term: 2, log: [1], configuration: members('n2 n3 + n1') });

    server.step(timeoutNow({ term: 5, lastLogIndex: 1 }));

    expect(server.server).toMatchObject({ role: 'follower.silent', currentTerm: 5 });
    expect(server.last.orders).toEqual(['saveTermAndVote']);
  });
});
