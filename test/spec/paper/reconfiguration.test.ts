import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../../spec/vocabulary.ts';
import {
  accepted,
  appendEntries,
  proposal,
  reconfiguration,
  requestVoteResponse,
  transferTo,
} from './events.ts';
import { configurationEntry, members } from './members.ts';
import { safety } from './safety-tag.ts';
import { entryOf, follower, leader, type ServerUnderTest } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const three = 'n1 n2 n3';
const answers = ({ last }: ServerUnderTest) => last.answers;
/** Safety does not depend on the reason, which refused-requests.test.ts has. */
const refusal = [{ outcome: 'refused', token: 7, count: 1 }];
const refusedAs = (reason: string) => [{ ...refusal[0], reason, leaderId: 'n1' }];
const lastConfiguration = ({ server }: ServerUnderTest) => server.log.at(-1)?.configuration;

describe('a change of voters', () => {
  test(
    'begins with C-old,new, which takes effect at once and is sent to the members of both (§6)',
    safety,
    () => {
      const leading = settled().step(reconfiguration(7, 'addVoter n4', 'remove n3'));

      expect(lastConfiguration(leading)).toEqual(members('n1 n2 n3 to n1 n2 n4'));
      expect(leading.server.configuration).toEqual(lastConfiguration(leading));
      expect(leading.last.configurations).toEqual([lastConfiguration(leading)]);
      expect([...leading.server.followers.keys()]).toEqual(['n2', 'n3', 'n4']);
      expect(leading.last.to('n3')).toMatchObject([{ entries: [{ index: 3, kind: 'configuration' }] }]);
      expect(leading.last.to('n4')).toMatchObject([{ type: 'AppendEntriesRequest' }]);
    },
  );

  test('continues with C-new when majorities of both have committed C-old,new (§6)', safety, () => {
    const leading = settled().step(reconfiguration(7, 'addVoter n4', 'addVoter n5'));
    everywhere(leading, 'n2');
    const byOldOnly = lastConfiguration(leading);

    everywhere(leading, 'n4');

    expect(byOldOnly).toEqual(members('n1 n2 n3 to n1 n2 n3 n4 n5'));
    expect(lastConfiguration(leading)).toEqual(members('n1 n2 n3 n4 n5'));
    expect(leading.server.configuration).toEqual(lastConfiguration(leading));
  });

  test('reaches C-new before the target of a transfer is told to campaign (thesis §3.10)', () => {
    const alone = leader({ term: 2, log: [1], voters: ['n1'] }).saved();
    alone.step(reconfiguration(7, 'addVoter n2')).step(transferTo('n2'));

    alone.step(accepted({ term: 2, prevLogIndex: 2, matchIndex: 3 })).saved();
    const whileJoint = alone.server.transfer;
    alone.step(accepted({ term: 2, prevLogIndex: 3, matchIndex: 4 }));

    expect(whileJoint).toMatchObject({ timeoutNowSent: false });
    expect(alone.last.to('n2')).toMatchObject([{ type: 'TimeoutNowRequest', lastLogIndex: 4 }]);
  });

  test('also takes two entries in a cluster of one server (§6)', () => {
    const alone = leader({ term: 2, log: [1], voters: ['n1'] }).saved();
    alone.step(reconfiguration(7, 'addVoter n2'));
    const both = lastConfiguration(alone);

    alone.saved().step(accepted({ term: 2, prevLogIndex: 2, matchIndex: 3 }));

    expect([both, lastConfiguration(alone)]).toEqual([members('n1 to n1 n2'), members('n1 n2')]);
  });

  test('is answered once, when C-new is committed and applied (§6)', safety, () => {
    const leading = settled().step(reconfiguration(7, 'addVoter n4'));
    everywhere(leading, 'n2', 'n4');
    const early = answers(leading);
    leading.saved().step(accepted({ from: 'n2', term: 2, matchIndex: 4 }));
    const byTwoOfFour = answers(leading);

    leading.step(accepted({ from: 'n4', term: 2, matchIndex: 4 }));

    expect([early, byTwoOfFour]).toEqual([[], []]);
    expect(answers(leading)).toEqual([{ outcome: 'done', token: 7, count: 1, index: 4 }]);
    expect(answers(leading.step(accepted({ from: 'n3', term: 2, matchIndex: 4 })))).toEqual([]);
  });

  test('ends replication to removed servers when C-new is in the log (§6)', () => {
    const leading = settled().step(reconfiguration(7, 'remove n3'));

    everywhere(leading, 'n2');

    expect([...leading.server.followers.keys()]).toEqual(['n2']);
    expect(leading.timeout('heartbeatInterval').last.to('n3')).toEqual([]);
  });

  test('is completed by any leader that sees C-old,new committed (§6)', () => {
    const log = [entryOf(1, 1), configurationEntry(2, 1, 'n1 n2 n3 to n1 n2 n4')];
    const leading = leader({ term: 2, log }).saved();
    const before = lastConfiguration(leading);

    for (const from of ['n2', 'n4']) leading.step(accepted({ from, term: 2, matchIndex: 3 }));

    expect(before).toBeNull();
    expect(lastConfiguration(leading)).toEqual(members('n1 n2 n4'));
    expect(answers(leading)).toEqual([]);
  });

  test('is completed at once by a leader whose snapshot includes C-old,new (§6, §7)', () => {
    const joint = members('n1 n2 n3 to n1 n2 n4');
    const mark = { lastIncludedIndex: 3, lastIncludedTerm: 1, configuration: joint, bytes: 5 };

    const leading = leader({ term: 2, snapshot: mark as never });

    expect(lastConfiguration(leading)).toEqual(members('n1 n2 n4'));
  });

  test('is answered as unknown if the leader loses leadership (§6)', safety, () => {
    const leading = settled().step(reconfiguration(7, 'addVoter n4'));

    leading.step(requestVoteResponse({ term: 3, voteGranted: false }));

    expect(answers(leading)).toEqual([{ outcome: 'unknown', token: 7, count: 1 }]);
    expect(leading.server.pendingChange).toBeNull();
  });
});

describe('a change of learners', () => {
  test.each([
    ['a learner is added', three, 'addLearner n4', 'n1 n2 n3 + n4'],
    ['a learner is removed', 'n1 n2 n3 + n4', 'remove n4', three],
  ])('needs no joint configuration: %s (thesis §4.2.1)', (_what, before, change, after) => {
    const leading = settled(members(before)).step(reconfiguration(7, change));

    expect(lastConfiguration(leading)).toEqual(members(after));
    everywhere(leading, 'n2');
    expect(answers(leading)).toEqual([{ outcome: 'done', token: 7, count: 1, index: 3 }]);
  });

  test('is like a change of an address, which needs none either (§6)', () => {
    const leading = settled().step(reconfiguration(7, 'update n3 there:1'));

    expect(lastConfiguration(leading)).toMatchObject({ voters: ['n1', 'n2', 'n3'], oldVoters: [] });
    expect(lastConfiguration(leading)?.addresses[2]).toEqual({ id: 'n3', address: 'there:1' });
  });
});

describe('a change is refused', () => {
  const request = reconfiguration(7, 'addVoter n4');

  test('by a server that is not the leader, which names the leader (§8)', () => {
    const server = follower({ term: 1 }).step(appendEntries({})).step(request);

    expect(answers(server)).toMatchObject([
      { outcome: 'refused', reason: 'notLeader', leaderId: 'n2', count: 1 },
    ]);
  });

  test('while another one is not committed (§6)', safety, () => {
    const leading = settled()
      .step(reconfiguration(1, 'addLearner n4'))
      .step(reconfiguration(7, 'addLearner n5'));

    expect(answers(leading)).toEqual(refusal);
    expect(leading.server.log).toHaveLength(3);
  });

  test('while C-old,new is in force, and until C-new is committed (§6)', safety, () => {
    const leading = settled().step(reconfiguration(1, 'addVoter n4'));

    expect(answers(leading.step(request))).toEqual(refusal);
    everywhere(leading, 'n2', 'n4');
    expect(answers(leading.step(request))).toEqual(refusal);
  });

  test('until the client of the last change is answered, which may wait for the leader’s own disk (§6, §8)', () => {
    const leading = settled().step(reconfiguration(1, 'addLearner n4'));
    for (const from of ['n2', 'n3']) leading.step(accepted({ from, term: 2, matchIndex: 3 }));

    const meanwhile = answers(leading.step(request));

    expect(leading.server).toMatchObject({ commitIndex: 3, lastApplied: 2 });
    expect(meanwhile).toEqual(refusedAs('changeUnderWay'));
    expect(answers(leading.saved())).toEqual([{ outcome: 'done', token: 1, count: 1, index: 3 }]);
  });

  test('until the leader has committed an entry of its own term (thesis §4.1)', safety, () => {
    const leading = leader({ term: 2, log: [1] }).saved();

    expect(answers(leading.step(request))).toEqual(refusal);
    leading.step(accepted({ term: 2, matchIndex: 1 }));
    expect(answers(leading.step(request))).toEqual(refusal);
    leading.step(accepted({ term: 2, prevLogIndex: 1, matchIndex: 2 }));
    expect(answers(leading.step(request))).toEqual([]);
  });

  test('if the members do not allow it (§6)', () => {
    expect(answers(settled().step(reconfiguration(7, 'remove n9')))).toEqual(refusedAs('impossibleChange'));
    expect(answers(settled().step({ ...request, changes: [] }))).toEqual(refusedAs('impossibleChange'));
  });

  test('if it promotes a learner that has not caught up (thesis §4.2.1)', () => {
    const leading = settled(members('n1 n2 n3 + n4'));

    expect(answers(leading.step(reconfiguration(7, 'promote n4')))).toEqual(refusedAs('learnerLags'));
    expect(answers(leading.step(reconfiguration(7, 'addLearner n5', 'promote n5')))).toEqual(
      refusedAs('learnerLags'),
    );
  });

  test('but accepted again after the one before it has ended (§6)', () => {
    const leading = everywhere(settled().step(reconfiguration(1, 'addLearner n4')), 'n2');

    expect(answers(leading.step(reconfiguration(7, 'addLearner n5')))).toEqual([]);
    expect(lastConfiguration(leading)).toEqual(members('n1 n2 n3 + n4 n5'));
  });
});

test('a new member whose connection is lost before the log has grown gets a noop (§5.3)', () => {
  const leading = settled().step(reconfiguration(1, 'addLearner n4'));
  const session = leading.sessionWith('n4');
  leading.step(accepted({ from: 'n4', term: 2, prevLogIndex: 2, matchIndex: 3 }));

  leading.step({ type: 'PeerUnreachable', peer: 'n4' as NodeId });

  expect(leading.last.savedEntries).toMatchObject([{ index: 4, kind: 'noop' }]);
  expect(leading.last.to('n2')).toMatchObject([{ entries: [{ index: 4, kind: 'noop' }] }]);
  expect(leading.server.followers.get('n4' as NodeId)).toMatchObject({ matchIndex: 0 });
  expect(leading.sessionWith('n4')).toBeGreaterThan(session);
});

describe('a learner', () => {
  /** The next check-quorum period: the others answer, and it ends. */
  function round(leading: ServerUnderTest, learnerHas: number): ServerUnderTest {
    leading.step(accepted({ from: 'n2', term: 2, matchIndex: 2 }));
    leading.step(accepted({ from: 'n4', term: 2, matchIndex: learnerHas }));
    return leading.timeout('minimumElectionTimeout');
  }
  const learning = () => settled(members('n1 n2 n3 + n4'));
  const isCaughtUp = ({ server }: ServerUnderTest) => server.followers.get('n4' as NodeId)?.isCaughtUp;

  test('may be promoted if it received in one election timeout all entries from before it (thesis §4.2.1)', () => {
    const leading = settled().step(reconfiguration(1, 'addLearner n4')).saved();
    leading.step(accepted({ term: 2, prevLogIndex: 2, matchIndex: 3 })).timeout('minimumElectionTimeout');
    const atFirst = isCaughtUp(leading);
    leading.step(proposal(1, 5, 6)).saved();

    round(leading, 3);

    expect([atFirst, isCaughtUp(leading)]).toEqual([false, true]);
    leading.step(reconfiguration(7, 'promote n4'));
    expect(lastConfiguration(leading)).toEqual(members('n1 n2 n3 to n1 n2 n3 n4'));
  });

  test('may not be promoted if entries arrive faster than it can receive them (thesis §4.2.1)', () => {
    const leading = round(
      learning()
        .step(proposal(1, 5, 6))
        .saved(),
      2,
    );

    expect(isCaughtUp(round(leading, 3))).toBe(false);
    expect(answers(leading.step(reconfiguration(7, 'promote n4')))).toEqual(refusedAs('learnerLags'));
  });

  test('may not be promoted if it lags again later (thesis §4.2.1)', () => {
    const leading = round(round(learning(), 2), 2)
      .step(proposal(1, 5, 6))
      .saved();
    const stillThen = isCaughtUp(round(leading, 2));

    expect([stillThen, isCaughtUp(round(leading, 2))]).toEqual([true, false]);
  });

  test('may not be promoted if it is silent, even if no new entries arrive (thesis §4.2.1)', () => {
    const leading = round(round(learning(), 2), 2);
    const before = isCaughtUp(leading);

    leading.step(accepted({ from: 'n2', term: 2, matchIndex: 2 })).timeout('minimumElectionTimeout');

    expect([before, isCaughtUp(leading)]).toEqual([true, false]);
    expect(answers(leading.step(reconfiguration(7, 'promote n4')))).toEqual(refusedAs('learnerLags'));
  });
});
