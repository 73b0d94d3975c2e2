/** Refused requests do not change a server. */

import { describe, expect, test } from 'vitest';
import type { ServerEvent } from '../../../spec/events.ts';
import {
  accepted,
  appendEntries,
  installSnapshot,
  reconfiguration,
  snapshotAnswer,
  snapshotMark,
  transferTo,
} from './events.ts';
import { everyRole, timersOf, whoDoesNotLead } from './every-role.ts';
import { follower, leader, type ServerUnderTest } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const requests: readonly ServerEvent[] = [
  reconfiguration(7, 'addLearner n4'),
  transferTo('n2', 7),
  { type: 'ClientRead', token: 7, count: 1 },
];

const inVain = whoDoesNotLead.flatMap(([name, make]) =>
  requests.map((request) => [name, request.type, make, request] as const),
);

test.each(inVain)('%s does not change when it refuses a %s (§8)', (_name, _type, make, request) => {
  const server = make();
  const { role, leaderId } = server.server;

  server.step(request);

  const refusal = { outcome: 'refused', token: 7, count: 1, reason: 'notLeader', leaderId };
  expect(server.last.answers).toEqual([refusal]);
  expect([server.server.role, server.last.orders]).toEqual([role, ['answer']]);
  expect(timersOf(server)).toEqual([]);
});

test('a deposed leader gives that as the reason for refusing its pending reads (thesis §6.4)', () => {
  const server = settled()
    .step({ type: 'ClientRead', token: 7, count: 1 })
    .step(appendEntries({ term: 3 }));

  expect(server.last.answers).toMatchObject([{ reason: 'notLeader' }]);
});

describe('a leader that refuses a change of members', () => {
  const refusal = (reason: string) => [{ outcome: 'refused', token: 7, count: 1, reason, leaderId: 'n1' }];
  const early = () => leader({ term: 2, log: [1] }).saved();
  const changing = () => settled().step(reconfiguration(1, 'addLearner n4'));

  test.each([
    ['changeUnderWay', changing, 'addLearner n5'],
    ['termNotCommitted', early, 'addLearner n4'],
    ['impossibleChange', settled, 'remove n9'],
    [
      'learnerLags',
      () =>
        changing()
          .saved()
          .step(accepted({ term: 2, matchIndex: 3 })),
      'promote n4',
    ],
  ] as const)('because of %s goes on as before (§6)', (reason, make, change) => {
    const server = make();
    const { role, log } = server.server;
    const length = log.length;

    server.step(reconfiguration(7, change));

    expect(server.last.answers).toEqual(refusal(reason));
    expect([server.server.role, server.server.log.length]).toEqual([role, length]);
    expect([server.last.orders, timersOf(server)]).toEqual([['answer'], []]);
  });

  test('gives the same reason until C-new is committed (§6)', () => {
    const server = settled().step(reconfiguration(1, 'addVoter n4'));
    const request = reconfiguration(7, 'addVoter n4');

    expect(server.step(request).last.answers).toEqual(refusal('changeUnderWay'));
    expect(everywhere(server, 'n2', 'n4').step(request).last.answers).toEqual(refusal('changeUnderWay'));
  });

  test('names its new term although a majority has the older entries (thesis §4.1)', () => {
    const server = early().step(accepted({ term: 2, matchIndex: 1 }));

    expect(server.step(reconfiguration(7, 'addVoter n4')).last.answers).toEqual(refusal('termNotCommitted'));
  });

  test.each([
    [
      'another change in progress before its new term',
      () => leader({ term: 1, voters: ['n1', 'n2'] }),
      'promote n9',
      'changeUnderWay',
    ],
    ['its new term before an impossible change', early, 'remove n9', 'termNotCommitted'],
    ['an impossible change before a learner that lags', settled, 'promote n9', 'impossibleChange'],
  ] as const)('names %s, where both hold (§6, thesis §4.1)', (_what, make, change, reason) => {
    expect(make().step(reconfiguration(7, change)).last.answers).toEqual(refusal(reason));
  });
});

test.each(everyRole)(
  '%s does not change when a leader of an older term sends a request (§5.1)',
  (_name, make) => {
    const server = make();
    const { role, leaderId } = server.server;

    server.step(installSnapshot(snapshotMark(4, 1), 0, { from: 'n3', term: 2 }));

    expect(server.server).toMatchObject({ role, leaderId, currentTerm: 3, incomingSnapshot: null });
    expect([server.last.orders, timersOf(server)]).toEqual([['send'], []]);
  },
);

test.each(everyRole)(
  '%s has the same pending work when its disk has room again (thesis §10.2.1)',
  (_name, make) => {
    const server = make();
    const { role } = server.server;

    server.step({ type: 'DiskFreed' });

    expect(server.server).toMatchObject({ role, diskIsFull: false });
    expect([server.last.orders, timersOf(server)]).toEqual([[], []]);
  },
);

test('a newer term in a response to a piece is written once, without other effects (§5.1)', () => {
  const server: ServerUnderTest = follower({ term: 3 }).step(snapshotAnswer({ term: 9, session: 1 }));

  expect(server.last.orders).toEqual(['saveTermAndVote']);
  expect(server.server).toMatchObject({ currentTerm: 9, role: 'follower.silent' });
});
