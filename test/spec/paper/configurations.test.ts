import { describe, expect, test } from 'vitest';
import { committedConfiguration, configurationAt } from '../../../spec/rules/configurations.ts';
import type { LogEntry, LogIndex } from '../../../spec/vocabulary.ts';
import {
  accepted,
  appendEntries,
  preVoteResponse,
  proposal,
  requestVote,
  requestVoteResponse,
} from './events.ts';
import { configurationEntry, members } from './members.ts';
import { safety } from './safety-tag.ts';
import { candidate, entriesOf, entryOf, follower, leader } from './server-fixture.ts';
import { settled } from './settled-leader.ts';

const joint = 'n1 n2 n3 to n1 n4 n5';
/** Index 1 has an ordinary entry, 2 the joint configuration, 3 the new one. */
const [first, second, third] = [
  entryOf(1, 1),
  configurationEntry(2, 1, joint),
  configurationEntry(3, 1, 'n1 n4 n5'),
];
const changing: readonly LogEntry[] = [first, second];

describe('a configuration in the log', () => {
  test('takes effect when it is in the log, committed or not (§6)', safety, () => {
    const server = follower({ term: 1 }).step(appendEntries({ entries: changing }));

    expect(server.server).toMatchObject({ configuration: members(joint), commitIndex: 0 });
    expect(server.last.configurations).toEqual([members(joint)]);
  });

  test('takes effect from its entry on; until then the one before it counts (§6)', safety, () => {
    const { server } = follower({ term: 1, log: [...changing, third] });

    const at = [0, 1, 2, 3, 4].map((index) => configurationAt(server, index as LogIndex).voters.join(' '));

    expect(at).toEqual(['n1 n2 n3', 'n1 n2 n3', 'n1 n4 n5', 'n1 n4 n5', 'n1 n4 n5']);
  });

  test('can be undone until it is committed (§6)', () => {
    const server = follower({ term: 1 }).step(appendEntries({ entries: changing }));
    const before = committedConfiguration(server.server);

    server.step(appendEntries({ prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 }));

    expect([before, committedConfiguration(server.server)]).toEqual([members('n1 n2 n3'), members(joint)]);
  });

  test('loses effect when its entry is replaced, and the one before it counts again (§6)', safety, () => {
    const server = follower({ term: 2, log: [...changing, third] });

    server.step(appendEntries({ term: 2, prevLogIndex: 2, prevLogTerm: 1, entries: [entryOf(3, 2)] }));
    const once = server.last.configurations;
    server.step(appendEntries({ term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [entryOf(2, 2)] }));

    expect(once).toEqual([members(joint)]);
    expect(server.last.configurations).toEqual([members('n1 n2 n3')]);
    expect(server.server.configurations).toHaveLength(1);
  });

  test('takes effect also when it replaces another one (§6)', safety, () => {
    const server = follower({ term: 2, log: changing });
    const other = configurationEntry(2, 2, 'n1 n2 n3 + n6');

    server.step(appendEntries({ term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [other] }));

    expect(server.server.configuration).toEqual(members('n1 n2 n3 + n6'));
  });

  test('changes nothing when it arrives again (§5.3, §6)', () => {
    const server = follower({ term: 1, log: changing }).step(appendEntries({ entries: changing }));

    expect(server.last.configurations).toEqual([]);
    expect(server.server.configurations).toHaveLength(2);
  });

  test('is found by a starting server, however long its log is (§6)', safety, () => {
    const { server } = follower({ term: 1, log: [...changing, ...entriesOf([1, 1], 2)] });

    expect(server.configuration).toEqual(members(joint));
    expect(server.configurations.map(({ index }) => index)).toEqual([0, 2]);
  });
});

describe('the first leader of a cluster', () => {
  test('appends a configuration, and from then on the log defines the members (§6)', () => {
    const standing = candidate().saved().step(requestVoteResponse({}));

    expect(standing.last.savedEntries).toMatchObject([
      { index: 1, term: 1, kind: 'configuration', configuration: members('n1 n2 n3') },
    ]);
    expect(standing.last.to('n2')).toMatchObject([{ entries: [{ index: 1, kind: 'configuration' }] }]);
  });

  test('starts its term with it, and commits it like any entry (§5.4.2, §6)', () => {
    const leading = leader()
      .saved()
      .step(accepted({ matchIndex: 1 }));

    expect(leading.server.commitIndex).toBe(1);
  });

  test('is the only one to do so: a later leader, or one with a snapshot, appends a noop (§8)', () => {
    expect(leader({ term: 2, log: [1] }).server.log.at(-1)?.kind).toBe('noop');
  });

  test('is elected by servers that know the members; a new server without any waits (§6)', () => {
    const server = follower({ voters: [] }).timeout('electionTimeout');

    expect(server.last.orders).toEqual([]);
    expect(server.step({ type: 'ElectionRequested' }).server.role).toBe('follower.silent');
  });
});

describe('in a joint configuration', () => {
  const log = changing;
  const standing = () => candidate({ term: 2, log }).saved();
  const votesOf = (...voters: string[]) => {
    const server = standing();
    for (const from of voters) server.step(requestVoteResponse({ from, term: 2 }));
    return server.server.role;
  };

  test('a candidate asks all voters of both configurations (§6)', () => {
    const server = candidate({ term: 2, log });

    expect(server.last.sent.map(({ to }) => to)).toEqual(['n4', 'n5', 'n2', 'n3']);
  });

  test('an election needs a majority of both configurations (§6)', safety, () => {
    expect(votesOf('n4', 'n5')).toBe('candidate.nominee');
    expect(votesOf('n2', 'n3')).toBe('candidate.nominee');
    expect(votesOf('n2', 'n4')).toBe('leader.supported.heartbeat');
  });

  test('a candidate that votes only in the old configuration counts its own vote there (§6)', () => {
    const leaving = configurationEntry(2, 1, 'n1 n2 n3 to n2 n3 n4');
    const server = candidate({ term: 2, log: [first, leaving] }).saved();

    server.step(requestVoteResponse({ from: 'n4', term: 2 }));
    const byNewOnly = server.server.role;
    server.step(requestVoteResponse({ from: 'n2', term: 2 }));

    expect([byNewOnly, server.server.role]).toEqual(['candidate.nominee', 'leader.supported.heartbeat']);
  });

  test('a pre-vote needs a majority of both configurations (§6, thesis §9.6)', () => {
    const asking = follower({ term: 2, log }).timeout('electionTimeout');

    asking.step(preVoteResponse({ from: 'n4', term: 3 })).step(preVoteResponse({ from: 'n5', term: 3 }));
    const byNewOnly = asking.server.role;
    asking.step(preVoteResponse({ from: 'n2', term: 3 }));

    expect(byNewOnly).toBe('preCandidate');
    expect(asking.server.role).toBe('candidate.volunteer');
  });

  const leading = () => leader({ term: 2, log }).saved();

  test('a commit needs a majority of both configurations (§6)', safety, () => {
    const server = leading();
    server.step(accepted({ from: 'n4', term: 2, matchIndex: 3 }));
    server.step(accepted({ from: 'n5', term: 2, matchIndex: 3 }));
    const byNewOnly = server.server.commitIndex;

    server.step(accepted({ from: 'n3', term: 2, matchIndex: 3 }));

    expect([byNewOnly, server.server.commitIndex]).toEqual([0, 3]);
  });

  test('a voter of C-old alone cannot commit (§6)', safety, () => {
    const server = leading();

    server.step(accepted({ from: 'n2', term: 2, matchIndex: 3 }));
    server.step(accepted({ from: 'n3', term: 2, matchIndex: 3 }));

    expect(server.server.commitIndex).toBe(0);
  });

  test(
    'check quorum and reads need a majority of both configurations (§6, thesis §6.2, §6.4)',
    safety,
    () => {
      const server = leading();
      for (const from of ['n2', 'n3', 'n4', 'n5']) server.step(accepted({ from, term: 2, matchIndex: 2 }));
      server.timeout('minimumElectionTimeout').step({ type: 'ClientRead', token: 5, count: 1 });

      server.step(accepted({ from: 'n4', term: 2, matchIndex: 3, readRound: 1 }));
      server.step(accepted({ from: 'n5', term: 2, matchIndex: 3, readRound: 1 }));
      const read = server.last.answers;
      server.timeout('minimumElectionTimeout');

      expect(read).toEqual([]);
      expect(server.server.role).toBe('follower.silent');
    },
  );

  test('all members of both configurations, and every learner, receive the log (§6, thesis §4.2.1)', () => {
    const server = leader({ term: 2, log: [first, configurationEntry(2, 1, 'n1 n2 n3 to n1 n4 + n6')] });

    expect([...server.server.followers.keys()].sort()).toEqual(['n2', 'n3', 'n4', 'n6']);
  });
});

describe('a server without a vote', () => {
  const configuration = members('n1 n2 n3 + n4');

  test.each([
    ['learner', 'n4'],
    ['server that is no member', 'n9'],
  ])(
    'a %s starts no election when its timer ends; it forgets the silent leader and waits (§6, thesis §4.2.1)',
    (_what, id) => {
      const server = follower({ id, term: 1, log: [1], configuration }).step(
        appendEntries({ prevLogIndex: 1, prevLogTerm: 1 }),
      );

      server.timeout('electionTimeout');

      expect(server.last.orders).toEqual([]);
      expect(server.last.started).toContain('electionTimeout');
      expect(server.server).toMatchObject({ role: 'follower.silent', leaderId: null, currentTerm: 1 });
    },
  );

  test('a learner starts no election when an operator asks for it (thesis §4.2.1)', () => {
    const server = follower({ id: 'n4', term: 1, configuration }).step({ type: 'ElectionRequested' });

    expect(server.server).toMatchObject({ role: 'follower.silent', currentTerm: 1 });
  });

  test('a learner grants votes, because it may have become a voter without knowing it (§6, thesis §4.2.2)', () => {
    const server = follower({ id: 'n4', term: 1, log: [1], configuration });

    server.step(requestVote({ term: 2, lastLogIndex: 1, lastLogTerm: 1 }));

    expect(server.last.to('n2')).toMatchObject([{ voteGranted: true }]);
  });

  test('votes of learners and unknown servers do not count (thesis §4.2.1)', safety, () => {
    const server = candidate({ term: 2, configuration }).saved();

    for (const from of ['n4', 'n9']) server.step(requestVoteResponse({ from, term: 2 }));

    expect(server.server.role).toBe('candidate.nominee');
  });

  test('copies on learners do not count (thesis §4.2.1)', safety, () => {
    const leading = leader({ term: 2, configuration })
      .saved()
      .step(accepted({ from: 'n4', term: 2, matchIndex: 1 }));

    expect(leading.server.commitIndex).toBe(0);
  });

  test('a learner does not count for check quorum (thesis §4.2.1, §6.2)', () => {
    const leading = leader({ term: 2, configuration })
      .saved()
      .step(accepted({ from: 'n4', term: 2, matchIndex: 1 }));

    expect(leading.timeout('minimumElectionTimeout').server.role).toBe('follower.silent');
  });

  test('the answer of a learner does not confirm a read (thesis §4.2.1, §6.4)', safety, () => {
    const leading = settled(configuration).step({ type: 'ClientRead', token: 5, count: 1 });

    leading.step(accepted({ from: 'n4', term: 2, matchIndex: 2, readRound: 1 }));
    const byLearner = leading.last.answers;
    leading.step(accepted({ from: 'n2', term: 2, matchIndex: 2, readRound: 1 }));

    expect(byLearner).toEqual([]);
    expect(leading.last.answers).toMatchObject([{ outcome: 'readable', token: 5 }]);
  });

  test('a learner receives entries and heartbeats like a voter (thesis §4.2.1)', () => {
    const leading = leader({ term: 2, configuration });
    const atFirst = leading.last.to('n4');

    leading.step(accepted({ from: 'n4', term: 2, matchIndex: 1 })).step(proposal(1, 5));

    expect(atFirst).toMatchObject([{ type: 'AppendEntriesRequest' }]);
    expect(leading.last.to('n4')).toMatchObject([{ entries: [{ index: 2 }] }]);
  });
});

describe('a server without a vote in its latest configuration', () => {
  const leaving = configurationEntry(2, 1, 'n2 n3');

  test('may start an election until it knows that this configuration is committed (thesis §4.2.2)', () => {
    const server = follower({ term: 1, log: [entryOf(1, 1), leaving] }).timeout('electionTimeout');

    expect(server.server.role).toBe('preCandidate');
    expect(server.last.sent.map(({ to }) => to)).toEqual(['n2', 'n3']);
  });

  test('does not count its own vote (thesis §4.2.2)', safety, () => {
    const server = follower({ term: 1, log: [entryOf(1, 1), leaving] }).timeout('electionTimeout');

    server.step(preVoteResponse({ from: 'n2', term: 2 }));
    const byOne = server.server.role;
    server.step(preVoteResponse({ from: 'n3', term: 2 }));

    expect([byOne, server.server.role]).toEqual(['preCandidate', 'candidate.volunteer']);
  });

  test('waits when it knows that this configuration is committed (§6)', () => {
    const server = follower({ term: 1, log: [entryOf(1, 1), leaving] });
    server.step(appendEntries({ prevLogIndex: 2, prevLogTerm: 1, leaderCommit: 2 }));

    server.timeout('electionTimeout');

    expect(server.server.role).toBe('follower.silent');
  });

  test('may start an election if it has a vote in a configuration that may be uncommitted (thesis §4.2.2)', () => {
    const log = [configurationEntry(1, 1, 'n2 n3'), configurationEntry(2, 1, 'n2 n3 to n1 n2 n3')];
    const server = follower({ term: 1, log, configuration: members('n2 n3') });

    expect(server.timeout('electionTimeout').server.role).toBe('preCandidate');
  });
});
