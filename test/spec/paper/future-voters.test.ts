/** Learners that become voters when they have caught up. */

import { describe, expect, test } from 'vitest';
import {
  accepted,
  reconfiguration,
  snapshotAnswer,
  snapshotMark,
  snapshotSaved,
  transferTo,
} from './events.ts';
import { configurationEntry, members } from './members.ts';
import { safety } from './safety-tag.ts';
import { entryOf, leader, type ServerUnderTest } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const last = ({ server }: ServerUnderTest) => server.log.at(-1)?.configuration ?? null;
const joint = members('n1 n2 n3 to n1 n2 n3 n4');
const answerOf = (from: string, matchIndex: number, term = 2) => accepted({ from, term, matchIndex });

/** Ends a check-quorum period in which n2 has answered, so the leader keeps leadership. */
function round(leading: ServerUnderTest, matchIndex = 2): ServerUnderTest {
  return leading.step(answerOf('n2', matchIndex)).timeout('minimumElectionTimeout');
}

describe('a learner that was added as a future voter', () => {
  test('is answered for when it is added, and has no vote yet (thesis §4.2.1)', safety, () => {
    const leading = everywhere(settled().step(reconfiguration(7, 'addFutureVoter n4')), 'n2');

    expect(leading.last.answers).toEqual([{ outcome: 'done', token: 7, count: 1, index: 3 }]);
    expect(leading.server.configuration).toEqual(members('n1 n2 n3 + n4^'));
  });

  test('is promoted when it has caught up, without a request or an answer (thesis §4.2.1)', () => {
    const leading = round(settled(members('n1 n2 n3 + n4^')));

    leading.step(answerOf('n4', 2));
    const begun = last(leading);
    everywhere(leading, 'n2', 'n4');

    expect([begun, last(leading)]).toEqual([joint, members('n1 n2 n3 n4')]);
    expect(leading.server.pendingChange).toBeNull();
    expect(everywhere(leading, 'n2', 'n4').last.answers).toEqual([]);
  });

  test('is promoted by an entry that is sent to all members at once (§6)', () => {
    const leading = round(settled(members('n1 n2 n3 + n4^'))).step(answerOf('n4', 2));

    for (const id of ['n2', 'n3', 'n4'])
      expect(leading.last.to(id)).toMatchObject([{ entries: [{ index: 3, kind: 'configuration' }] }]);
  });

  test('is not promoted while it lags (thesis §4.2.1)', () => {
    const leading = leader({ term: 2, log: [1], configuration: members('n1 n2 n3 + n4^') }).saved();
    for (const _ of [1, 2]) round(leading).step(answerOf('n4', 1));
    const lagging = last(leading);

    leading.step(answerOf('n4', 2));
    round(leading).step(answerOf('n4', 2));

    expect([lagging, last(leading)]).toEqual([null, joint]);
  });

  test('is not promoted if it has been silent since (thesis §4.2.1)', () => {
    const leading = settled(members('n1 n2 n3 + n4^'));

    for (const _ of [1, 2, 3]) round(leading);

    expect(last(leading)).toBeNull();
  });

  test('is promoted together with others that are ready, while a normal learner stays one (thesis §4.2.1)', () => {
    const leading = settled(members('n1 n2 n3 + n4^ n5 n6^ n7^'));
    for (const from of ['n4', 'n5', 'n6']) leading.step(answerOf(from, 2));
    round(leading);

    // With the first one's answer a change is under way; the next one waits for its end.
    leading.step(answerOf('n6', 2)).step(answerOf('n4', 2));
    const first = last(leading);
    everywhere(everywhere(leading, 'n2', 'n3', 'n6'), 'n2', 'n3', 'n6');

    expect(first).toEqual(members('n1 n2 n3 to n1 n2 n3 n6 + n4^ n5 n7^'));
    expect(last(leading)).toEqual(members('n1 n2 n3 n6 to n1 n2 n3 n4 n6 + n5 n7^'));
  });
});

describe('the promotion of a learner that has caught up waits', () => {
  test('while another change is in progress (§6)', safety, () => {
    const leading = round(settled(members('n1 n2 n3 + n4^'))).step(reconfiguration(7, 'addLearner n5'));

    leading.step(answerOf('n4', 2));
    const meanwhile = last(leading);
    everywhere(leading, 'n2');

    expect(meanwhile).toEqual(members('n1 n2 n3 + n4^ n5'));
    expect(last(leading)).toEqual(members('n1 n2 n3 to n1 n2 n3 n4 + n5'));
  });

  test('while leadership is transferred, because the target would lack the change (thesis §3.10)', () => {
    const leading = round(settled(members('n1 n2 n3 + n4^'))).step(transferTo('n2'));

    leading.step(answerOf('n4', 2));
    const meanwhile = last(leading);
    // The target ignores TimeoutNow, so the transfer is given up.
    leading.timeout('heartbeatInterval');
    leading.step({ ...answerOf('n2', 2), readRound: leading.server.readRound });
    round(leading).step(answerOf('n4', 2));

    expect([meanwhile, last(leading)]).toEqual([null, joint]);
  });

  test('until an entry of the leader’s own term is committed (thesis §4.1)', safety, () => {
    const leading = leader({ term: 2, log: [1], configuration: members('n1 n2 n3 + n4^') }).saved();
    leading.step(answerOf('n4', 2));
    round(leading, 1).step(answerOf('n4', 2));
    const early = last(leading);

    leading.step(answerOf('n2', 2));

    expect([early, last(leading)]).toEqual([null, joint]);
  });
});

describe('the future voters', () => {
  test('are known to every leader from its log (thesis §4.2.1)', () => {
    const log = [entryOf(1, 1), configurationEntry(2, 1, 'n1 n2 n3 + n4^')];
    const next = leader({ term: 2, log }).saved().step(answerOf('n4', 3));

    round(next, 3).step(answerOf('n4', 3));

    expect(last(next)).toEqual(joint);
  });

  test('are also in a snapshot, and a learner that received only a snapshot can be promoted (§7, thesis §4.2.1)', () => {
    const learning = members('n1 n2 n3 + n4^');
    const leading = leader({ term: 2, snapshot: snapshotMark(3, 1, 25, learning) }).saved();
    leading.step(answerOf('n2', 4)).step({ type: 'CompactionRequested' });
    leading.step(snapshotSaved(snapshotMark(4, 2, 25, learning)));
    const installed = { from: 'n4', term: 2, lastIncludedIndex: 4, offset: 25, installed: true };

    round(leading.step(snapshotAnswer(installed)), 4).step(snapshotAnswer(installed));

    expect(last(leading)).toEqual(joint);
  });
});
