import { describe, expect, test } from 'vitest';
import type { TimeoutNowRequest } from '../../../spec/messages.ts';
import {
  accepted,
  entriesSaved,
  proposal,
  reconfiguration,
  requestVote,
  requestVoteResponse,
  timeoutNow,
  transferTo,
} from './events.ts';
import { members } from './members.ts';
import { follower, leader, type ServerUnderTest } from './server-fixture.ts';

const n2First = { n2: 2, n1: 1 };

/** A leader of term 2 whose noop, at index 2, is committed; n2 and n3 have it. */
function leading(given: object = {}): ServerUnderTest {
  const server = leader({ term: 2, log: [1], priorities: n2First, ...given }).saved();
  return recentlyActive(server, 'n2', 'n3');
}

/** The followers have the leader's whole log. */
function recentlyActive(server: ServerUnderTest, ...names: readonly string[]): ServerUnderTest {
  if (server.server.transfer !== null) server.timeout('heartbeatInterval');
  const { currentTerm: term, log, readRound } = server.server;
  for (const from of names) server.step(accepted({ from, term, matchIndex: log.length, readRound }));
  return server;
}

/** Check-quorum periods in which the others answer at once. */
function supported(server: ServerUnderTest, times: number, ...names: readonly string[]): ServerUnderTest {
  for (let time = 0; time < times; time += 1) {
    server.timeout('minimumElectionTimeout');
    if (server.server.role.startsWith('leader')) recentlyActive(server, ...names);
  }
  return server;
}

/** A leader whose transferDelay ends with the current check-quorum period. */
const ready = (given: object = {}) => supported(leading(given), 1, 'n2', 'n3');

const nominations = (server: ServerUnderTest) =>
  server.last.sent.flatMap(({ to, message }) =>
    message.type === 'TimeoutNowRequest' ? [{ to, priority: message.priority }] : [],
  );

const isHandingOver = ({ server }: ServerUnderTest) => server.role.includes('transferring');

/** Runs a number of check-quorum periods. A failed transfer ends in the next one. */
function handsOver(server: ServerUnderTest, times: number, ...names: readonly string[]): boolean {
  const seen = Array.from({ length: times }, () => isHandingOver(supported(server, 1, ...names)));
  return seen.includes(true);
}

describe('a leader with a lower priority than another voter', () => {
  test('transfers leadership to it, as if an operator had asked (thesis §3.10)', () => {
    const server = ready();

    server.timeout('minimumElectionTimeout');

    expect(server.server.role).toBe('leader.supported.transferring.heartbeat');
    expect(nominations(server)).toEqual([{ to: 'n2', priority: 2 }]);
    expect(server.last.started).toContain('minimumElectionTimeout');
  });

  test('first leads for a check-quorum period, because a stopped server may look active until then (thesis §3.10)', () => {
    const server = leading();

    server.timeout('minimumElectionTimeout');

    expect(isHandingOver(server)).toBe(false);
  });

  test.each([
    ['all are equal', {}],
    ['no server has a higher priority than the leader', { n1: 2, n2: 2 }],
    ['the higher one is no member', { n9: 3 }],
  ])('keeps leadership if %s (thesis §3.10)', (_what, priorities) => {
    expect(handsOver(leading({ priorities }), 5, 'n2', 'n3')).toBe(false);
  });

  test('has no transfer delay if all priorities are equal (thesis §3.10)', () => {
    const { transferDelay, transferBackoff, receivedTransfer } = leading({ priorities: {} }).server;

    expect({ transferDelay, transferBackoff, receivedTransfer }).toEqual({
      transferDelay: 0,
      transferBackoff: 1,
      receivedTransfer: null,
    });
  });

  test('transfers leadership to no learner (thesis §3.10, §4.2.1)', () => {
    const server = leading({ configuration: members('n1 n3 + n2') });

    expect(handsOver(server, 5, 'n2', 'n3')).toBe(false);
  });

  test('transfers no leadership to a server that has not answered recently (thesis §3.10, §6.2)', () => {
    const server = leading();

    expect(handsOver(server, 5, 'n3')).toBe(false);
    expect(isHandingOver(supported(recentlyActive(server, 'n2'), 1))).toBe(true);
  });

  test('transfers no leadership to a server that lacks entries from before this period (thesis §3.10)', () => {
    const server = leading().step(proposal(7, 1)).saved();
    const seen = [1, 2, 3].map(() => {
      server.step(accepted({ from: 'n3', term: 2, matchIndex: 3 }));
      server.step(accepted({ from: 'n2', term: 2, matchIndex: 2 })).timeout('minimumElectionTimeout');
      return isHandingOver(server);
    });

    expect(seen).toEqual([false, false, false]);
  });

  test('sends the target the latest entries before TimeoutNow (thesis §3.10)', () => {
    const server = ready().step(proposal(7, 1)).saved().timeout('minimumElectionTimeout');
    const early = nominations(server);

    server.step(accepted({ from: 'n2', term: 2, matchIndex: 3 }));

    expect([early, nominations(server)]).toEqual([[], [{ to: 'n2', priority: 2 }]]);
  });

  test('chooses the highest priority, and among equals the longest log (thesis §3.10)', () => {
    const five = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'], log: [1] };
    const answers = ['n2', 'n3', 'n4'];
    const highest = leading({ ...five, priorities: { n2: 1, n3: 2, n5: 9 } });
    const higher = leading({ ...five, priorities: { n2: 2, n3: 1 } });
    const equals = (full: string) => {
      const server = leading({ ...five, priorities: { n2: 1, n3: 1 } });
      supported(recentlyActive(server, ...answers), 1, ...answers);
      server.step(proposal(7, 1)).saved();
      return server.step(accepted({ from: full, term: 2, matchIndex: 3 }));
    };

    for (const server of [highest, higher]) supported(recentlyActive(server, ...answers), 1, ...answers);
    higher.step(proposal(7, 1)).step(accepted({ from: 'n3', term: 2, matchIndex: 3 }));

    expect(highest.timeout('minimumElectionTimeout').server.transfer).toMatchObject({ target: 'n3' });
    expect(higher.timeout('minimumElectionTimeout').server.transfer).toMatchObject({ target: 'n2' });
    for (const target of ['n2', 'n3'])
      expect(equals(target).timeout('minimumElectionTimeout').server.transfer).toMatchObject({ target });
  });

  test('waits for the end of a change of members (§6)', () => {
    const server = ready().step(reconfiguration(7, 'addLearner n4'));

    expect(isHandingOver(server.timeout('minimumElectionTimeout'))).toBe(false);
  });

  test('waits for the end of a transfer that an operator asked for (thesis §3.10)', () => {
    const server = ready().step(transferTo('n3', 7));

    recentlyActive(server, 'n2', 'n3').timeout('minimumElectionTimeout');

    expect(server.last.answers).toMatchObject([{ token: 7, outcome: 'refused', reason: 'targetLags' }]);
    expect(server.server).toMatchObject({ role: 'leader.supported.heartbeat', transfer: null });
  });

  test('steps down without a transfer if no majority answers (thesis §6.2)', () => {
    const voters = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const server = supported(leading({ voters }), 1, 'n2');

    expect(server.timeout('minimumElectionTimeout').server.role).toBe('follower.silent');
  });

  test('answers no client, because none asked for the transfer (thesis §3.10)', () => {
    const inVain = ready().timeout('minimumElectionTimeout');
    const won = ready().timeout('minimumElectionTimeout');
    recentlyActive(inVain, 'n2', 'n3').timeout('minimumElectionTimeout');
    won.step(requestVote({ term: 3, lastLogIndex: 2, lastLogTerm: 2, mayDisruptLeader: true }));

    expect([inVain.last.answers, won.last.answers]).toEqual([[], []]);
    expect([inVain.server.role, won.server.role]).toEqual(['leader.supported.heartbeat', 'follower.silent']);
    expect([inVain.server.transfer, won.server.transfer]).toEqual([null, null]);
  });

  test('waits longer after each failed transfer (thesis §3.10)', () => {
    const server = ready();
    const waits: number[] = [];

    for (let wait = 0; waits.length < 9; wait += 1) {
      server.timeout('minimumElectionTimeout');
      recentlyActive(server, 'n2', 'n3');
      if (!isHandingOver(server)) continue;
      waits.push(wait);
      wait = -1;
    }

    expect(waits.slice(1)).toEqual([1, 2, 4, 8, 16, 32, 64, 64]);
  });

  test('keeps the longer delay when it leads again (thesis §3.10)', () => {
    const server = ready().timeout('minimumElectionTimeout');
    server.step(requestVote({ term: 3, lastLogIndex: 2, lastLogTerm: 2, mayDisruptLeader: true }));
    const { transferDelay } = server.server;

    elected(server.step({ type: 'ElectionRequested' }));

    expect([transferDelay, server.server.transferDelay]).toEqual([0, 2]);
  });
});

/** A candidate wins its election, and gets the first responses of its followers. */
function elected(server: ServerUnderTest): ServerUnderTest {
  const { currentTerm: term } = server.server;
  server.step(entriesSaved({ index: 0, term: 0, currentTerm: term }));
  server.step(requestVoteResponse({ from: 'n3', term, voteGranted: true })).saved();
  return recentlyActive(server, 'n2', 'n3');
}

/** n1 leads in term 3 after a transfer by n2, which gave n1 this priority. */
function nominated(priority: number, priorities: object = { n1: 1, n2: 2, n3: 3 }): ServerUnderTest {
  const word: Partial<TimeoutNowRequest> = { priority };
  return elected(
    follower({ term: 2, log: [1, 2], priorities } as object).step(
      timeoutNow({ term: 2, lastLogIndex: 2, ...word }),
    ),
  );
}

describe('a leader that received leadership by a transfer', () => {
  test('transfers it only to a higher priority, so a chain of transfers ends (thesis §3.10)', () => {
    const transfersOn = (priority: number) => {
      const server = supported(nominated(priority), 5, 'n2', 'n3');
      return server.server.transferBackoff > 1 ? (server.server.transfer?.target ?? 'another server') : null;
    };

    expect([1, 2, 3, 4].map(transfersOn)).toEqual(['another server', 'another server', null, null]);
  });

  test('sends the priority of its target (thesis §3.10)', () => {
    const server = supported(nominated(2), 1, 'n2', 'n3').timeout('minimumElectionTimeout');

    expect(nominations(server)).toEqual([{ to: 'n3', priority: 3 }]);
  });

  test('keeps it for 64 check-quorum periods if an operator asked for the transfer (thesis §3.10)', () => {
    const server = supported(nominated(0), 64, 'n2', 'n3');
    const early = isHandingOver(server);

    server.timeout('minimumElectionTimeout');

    expect([early, isHandingOver(server)]).toEqual([false, true]);
  });

  test('remembers the reason for the transfer only if there are priorities (thesis §3.10)', () => {
    const of = (priorities: object) => nominated(1, priorities).server.receivedTransfer;

    expect([of({ n1: 1 }), of({})]).toEqual([{ term: 3, priority: 1 }, null]);
  });

  test('forgets the reason when it wins a later election (thesis §3.10)', () => {
    const server = nominated(3).step(requestVoteResponse({ term: 4, voteGranted: false }));

    elected(server.step({ type: 'ElectionRequested' }));

    expect(isHandingOver(supported(server, 1, 'n2', 'n3').timeout('minimumElectionTimeout'))).toBe(true);
  });
});

test('an operator’s transfer has priority 0 (thesis §3.10)', () => {
  const server = leading().step(transferTo('n2'));

  expect(nominations(server)).toEqual([{ to: 'n2', priority: 0 }]);
});

describe('a leader that resigns', () => {
  const resignation = { ...transferTo(null), resigns: true };

  test('passes its own priority on, so that its successor does not transfer back (thesis §3.10)', () => {
    const server = ready({ priorities: { n1: 3 } }).step(resignation);

    expect(nominations(server)).toEqual([{ to: 'n2', priority: 3 }]);
  });

  test('goes on leading if no voter is caught up (thesis §3.10)', () => {
    const server = leader({ term: 2, log: [1] }).saved();

    expect(isHandingOver(server.step(resignation))).toBe(false);
  });
});
