import { expect, test } from 'vitest';
import { quorumIsActive } from '../../../spec/rules/check-quorum.ts';
import {
  accepted,
  appendEntries,
  preVoteResponse,
  proposal,
  reconfiguration,
  rejected,
  requestVote,
} from './events.ts';
import { safety } from './safety-tag.ts';
import { candidate, follower, leader, preCandidate } from './server-fixture.ts';

const five = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };
const role = 'leader.supported.heartbeat';

/** A leader of five servers whose log is durable, at the start of a check-quorum period. */
function settledLeader() {
  const leading = leader({ ...five, term: 2 }).saved();
  leading.step(accepted({ from: 'n2', term: 2 })).step(accepted({ from: 'n3', term: 2 }));
  return leading.timeout('minimumElectionTimeout');
}

test('a leader that hears a majority keeps leadership for another election timeout (thesis §6.2)', () => {
  const leading = settledLeader();

  leading.step(accepted({ from: 'n4', term: 2 })).step(accepted({ from: 'n5', term: 2 }));
  leading.timeout('minimumElectionTimeout');

  expect(leading.server.role).toBe(role);
  expect(leading.last.started).toContain('minimumElectionTimeout');
});

test.each([
  ['no server', []],
  ['one of four', [accepted({ from: 'n2', term: 2 })]],
  ['one of four, twice', [accepted({ from: 'n2', term: 2 }), accepted({ from: 'n2', term: 2 })]],
  [
    'one of four, and an unknown server',
    [accepted({ from: 'n2', term: 2 }), accepted({ from: 'n9', term: 2 })],
  ],
  ['some for an older term', [accepted({ from: 'n2', term: 1 }), accepted({ from: 'n3', term: 1 })]],
])('a leader that %s has answered within an election timeout steps down (thesis §6.2)', (_who, answers) => {
  const leading = settledLeader();

  for (const answer of answers) leading.step(answer);
  leading.timeout('minimumElectionTimeout');

  expect(leading.server).toMatchObject({
    role: 'follower.silent',
    currentTerm: 2,
    votedFor: 'n1',
    leaderId: null,
  });
  expect(leading.last.started).toEqual(['electionTimeout']);
});

test('an answer counts only in its own check-quorum period (thesis §6.2)', () => {
  const leading = settledLeader();

  leading.timeout('minimumElectionTimeout');

  expect(leading.server.role).toBe('follower.silent');
});

test('a new member counts as active until it has had an election timeout to answer (thesis §6.2)', () => {
  const leading = leader({ voters: ['n1'], term: 2, log: [1] }).saved();

  leading.step(reconfiguration(1, 'addVoter n2')).timeout('minimumElectionTimeout');
  const soon = leading.server.role;
  leading.timeout('minimumElectionTimeout');

  expect([soon, leading.server.role]).toEqual([role, 'follower.silent']);
});

test('a new member that counts as active is not recorded as having answered (thesis §6.2)', () => {
  const { server } = leader({ voters: ['n1'], term: 2, log: [1] })
    .saved()
    .step(reconfiguration(1, 'addVoter n2'));

  expect(quorumIsActive(server)).toBe(true);
  expect([...server.recentlyActive]).toEqual(['n1']);
});

test('a rejection shows that the follower hears the leader (thesis §6.2)', () => {
  const leading = settledLeader();

  leading.step(rejected({ from: 'n2', term: 2, prevLogIndex: 1, conflictIndex: 1 }));
  leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 7, conflictIndex: 1 }));
  leading.timeout('minimumElectionTimeout');

  expect(leading.server.role).toBe(role);
});

test('heartbeats do not extend the time in which a majority must answer (thesis §6.2)', () => {
  const leading = settledLeader();

  leading.timeout('heartbeatInterval');

  expect(leading.last.started).toEqual(['heartbeatInterval']);
});

test('a leader that steps down without a majority answers its proposals as unknown (§8)', () => {
  const leading = settledLeader().step(proposal(7, 1));

  leading.timeout('minimumElectionTimeout');

  expect(leading.last.answers).toEqual([{ outcome: 'unknown', token: 7, count: 1 }]);
});

test(
  'a follower that hears its leader neither votes nor adopts the candidate’s term (thesis §4.2.3)',
  safety,
  () => {
    const hearing = follower({ term: 3 }).step(appendEntries({ term: 3 }));

    hearing.step(requestVote({ from: 'n3', term: 4 }));

    expect(hearing.server).toMatchObject({ role: 'follower.hearing', currentTerm: 3, votedFor: null });
    expect(hearing.last.to('n3')).toMatchObject([
      { type: 'RequestVoteResponse', term: 3, voteGranted: false },
    ]);
    expect(hearing.last.started).toEqual([]);
  },
);

test(
  'a follower that has not heard its leader for the minimum election timeout votes (thesis §4.2.3)',
  safety,
  () => {
    const silent = follower({ term: 3 })
      .step(appendEntries({ term: 3 }))
      .timeout('minimumElectionTimeout');

    silent.step(requestVote({ from: 'n3', term: 4 }));

    expect(silent.server).toMatchObject({ currentTerm: 4, votedFor: 'n3' });
  },
);

test(
  'a leader ignores the newer term of a candidate whose election was not requested (thesis §4.2.3)',
  safety,
  () => {
    const leading = leader({ term: 3 });

    leading.step(requestVote({ from: 'n3', term: 4 }));

    expect(leading.server).toMatchObject({ role, currentTerm: 3 });
    expect(leading.last.to('n3')).toMatchObject([
      { type: 'RequestVoteResponse', term: 3, voteGranted: false },
    ]);
  },
);

test('a leader steps down for a newer term in a response (§5.1)', () => {
  const leading = leader({ term: 3 });

  leading.step(rejected({ from: 'n3', term: 4, conflictIndex: 0 }));

  expect(leading.server).toMatchObject({ role: 'follower.silent', currentTerm: 4 });
});

test('only a candidate whose election was requested says so in its request (thesis §4.2.3)', safety, () => {
  const asked = candidate({ term: 3 });
  const byItself = preCandidate({ term: 2 }).step(preVoteResponse({ term: 3 }));

  expect(asked.last.to('n2')).toMatchObject([{ type: 'RequestVoteRequest', mayDisruptLeader: true }]);
  expect(byItself.last.to('n2')).toMatchObject([{ type: 'RequestVoteRequest', mayDisruptLeader: false }]);
});

test('a leader that steps down clears the state of a leader (Figure 2)', () => {
  const leading = settledLeader().step(proposal(1, 1));

  leading.timeout('minimumElectionTimeout');

  expect(leading.server).toMatchObject({ pendingProposals: [], diskCheckIndex: 0 });
  expect([leading.server.followers.size, leading.server.recentlyActive.size]).toEqual([0, 0]);
});

test('an answer from an unknown server is not recorded (thesis §6.2)', () => {
  const leading = settledLeader();

  leading.step(accepted({ from: 'n9', term: 2 })).step(rejected({ from: 'n9', term: 2, conflictIndex: 1 }));

  expect([...leading.server.recentlyActive]).toEqual(['n1']);
});
