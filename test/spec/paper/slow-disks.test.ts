import { describe, expect, test } from 'vitest';
import { awaitedIndex } from '../../../spec/rules/durability.ts';
import { lastLogIndex } from '../../../spec/rules/log.ts';
import { electionStretch, timerLengthMs } from '../../../spec/timers.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, appendEntries, proposal, requestVote } from './events.ts';
import { members } from './members.ts';
import { candidate, follower, type ServerUnderTest } from './server-fixture.ts';
import { settled } from './settled-leader.ts';

/** A leader that has an entry which no disk holds yet. */
const writing = (configuration = 'n1 n2 n3') => settled(members(configuration)).step(proposal(1, 1));

/** Ends a period in which all followers have responded. Those in `holders` have the whole log. */
function endPeriod(leading: ServerUnderTest, holders: readonly string[], fields = {}): void {
  for (const [from, { matchIndex: known }] of leading.server.followers) {
    const matchIndex = holders.includes(from) ? lastLogIndex(leading.server) : known;
    leading.step(accepted({ from, term: 2, matchIndex, ...fields }));
  }
  leading.timeout('minimumElectionTimeout');
}

/** The number of periods after which the leader begins a transfer; null if it still leads after 40. */
function periodsUntilTransfer(leading: ServerUnderTest, runPeriod: (period: number) => void): number | null {
  for (let period = 1; period <= 40; period += 1) {
    runPeriod(period);
    if (leading.server.transfer !== null) return period;
    expect(leading.server.role).toBe('leader.supported.heartbeat');
  }
  return null;
}

describe('a leader whose disk does not respond (thesis §10.2.1)', () => {
  test('transfers leadership when it has lacked a committed entry for two periods (thesis §3.10)', () => {
    const leading = writing();

    const periods = periodsUntilTransfer(leading, () => endPeriod(leading, ['n2', 'n3']));

    expect(periods).toBe(3);
    expect(leading.last.to('n2')).toContainEqual(expect.objectContaining({ type: 'TimeoutNowRequest' }));
  });

  test.each([
    ['n1', []],
    ['n1 n2', ['n2']],
    ['n1 + n2 n3', ['n2', 'n3']],
    ['n1 n2 n3', []],
  ])('stays if the others need it: members %s, of which %j hold the entry', (configuration, holders) => {
    const leading = writing(configuration);

    expect(periodsUntilTransfer(leading, () => endPeriod(leading, holders))).toBe(null);
  });

  test('stays if only one of two followers responds, which could not be elected without it', () => {
    const leading = writing();

    const periods = periodsUntilTransfer(leading, () => {
      leading.step(accepted({ from: 'n2', term: 2, matchIndex: lastLogIndex(leading.server) }));
      leading.timeout('minimumElectionTimeout');
    });

    expect(periods).toBe(null);
  });

  test('yields in the end if nothing is committed, because a follower needs a snapshot from that disk', () => {
    const leading = writing();

    expect(periodsUntilTransfer(leading, () => endPeriod(leading, ['n2']))).toBe(19);
    expect(leading.server.transfer).toMatchObject({ target: 'n2' });
  });

  test('stays if the others are still applying their logs', () => {
    const leading = writing();

    const runPeriod = () => endPeriod(leading, ['n2', 'n3'], { readiness: 'behind' });

    expect(periodsUntilTransfer(leading, runPeriod)).toBe(null);
  });

  test('yields in the end also to a majority that is slow', () => {
    const leading = writing();

    const periods = periodsUntilTransfer(leading, (period) => {
      endPeriod(leading, period % 3 === 0 ? ['n2', 'n3'] : []);
      leading.step(proposal(1 + period, 1));
    });

    expect(periods).toBe(11);
  });

  test('tries the next voter if its target goes on responding instead of taking over', () => {
    const leading = writing();
    periodsUntilTransfer(leading, () => endPeriod(leading, ['n2', 'n3']));

    const targets = Array.from({ length: 3 }, () => {
      leading.timeout('heartbeatInterval');
      endPeriod(leading, [], { readRound: leading.server.readRound });
      return leading.server.transfer?.target;
    });

    expect(targets).toEqual(['n3', 'n2', 'n3']);
  });
});

describe('a transfer whose target has got TimeoutNow (thesis §3.10)', () => {
  const n2 = 'n2' as NodeId;
  const told = (diskIsSlow = true) => {
    const leading = settled(members('n1 n2 n3'));
    Object.assign(leading.server, { diskIsSlow });
    return leading.step({ type: 'TransferRequested', token: 1, target: n2 });
  };
  const heard = (leading: ServerUnderTest, fields = {}) => leading.step(accepted({ term: 2, ...fields }));

  /** In these periods only n3 responds. */
  function periodsUntilGivenUp(leading: ServerUnderTest): number {
    let periods = 0;
    for (; leading.server.transfer !== null; periods += 1)
      heard(leading, { from: 'n3' }).timeout('minimumElectionTimeout');
    return periods;
  }

  test('goes on while the target is writing its vote, but not for ever', () => {
    expect(periodsUntilGivenUp(heard(told().timeout('heartbeatInterval')))).toBe(13);
  });

  test("is given up after an election timeout if the leader's disk is fast", () => {
    expect(periodsUntilGivenUp(heard(told(false).timeout('heartbeatInterval')))).toBe(1);
  });

  test('is given up after an election timeout if the target has ignored it', () => {
    const leading = told().timeout('heartbeatInterval');

    expect(periodsUntilGivenUp(heard(leading, { readRound: leading.server.readRound }))).toBe(1);
  });

  test('or was silent before it', () => {
    expect(periodsUntilGivenUp(told())).toBe(1);
  });

  test('or has lost its connection', () => {
    expect(periodsUntilGivenUp(heard(told()).step({ type: 'PeerUnreachable', peer: n2 }))).toBe(1);
  });
});

test.each([1, 2, 5, 8])(
  'a leader stays if every write takes %i periods, even if it had just begun another one (thesis §10.2.1)',
  (periods) => {
    const leading = writing();

    const transferAfter = periodsUntilTransfer(leading, (period) => {
      if (period === 2 * periods) leading.saved();
      endPeriod(leading, period >= periods ? ['n2', 'n3'] : []);
    });

    expect(transferAfter).toBe(null);
  },
);

test('only responses that acknowledge entries in order wait for all earlier writes (§5.6)', () => {
  const responses = [{}, { isExpress: true }, { pieceNumber: 3 }].map((fields) =>
    accepted({ matchIndex: 4, ...fields }),
  );

  expect(responses.map(awaitedIndex)).toEqual([Number.POSITIVE_INFINITY, 4, 4]);
});

describe('the election timeout (§5.6)', () => {
  const lengths = { electionTimeoutMs: 400, heartbeatIntervalMs: 50 };
  const stretchOf = ({ server }: ServerUnderTest, voteWriteMs = 0) =>
    electionStretch(server, lengths, voteWriteMs);

  test('is random, from one to two times the minimum (§5.2)', () => {
    const lengthsMs = [0, 0.5].map((random) => timerLengthMs('electionTimeout', 10, lengths, () => random));

    expect(lengthsMs).toEqual([400, 600]);
  });

  test('of a candidate and of its voters allows for two writes of a vote', () => {
    const voter = follower({ term: 1, log: [1] }).step(
      requestVote({ term: 2, lastLogIndex: 1, lastLogTerm: 1 }),
    );

    expect(stretchOf(candidate({ term: 2, log: [1] }), 1000)).toBe(6);
    expect(stretchOf(voter, 1000)).toBe(6);
    expect(stretchOf(voter, 60_000)).toBe(32);
  });

  test('doubles with each election that has failed, up to a limit', () => {
    const stretches = [2, 3, 4, 5, 6].map((term) => stretchOf(candidate({ term, log: [1] })));

    expect(stretches).toEqual([1, 2, 4, 8, 8]);
  });

  test('is the ordinary one when the election is over', () => {
    const asking = candidate({ term: 5, log: [1] }).timeout('electionTimeout');
    const following = candidate({ term: 5, log: [1] }).step(appendEntries({ term: 5 }));
    const restarted = follower({ term: 5, votedFor: 'n2', log: [5] });
    const restored = follower({ term: 5, log: [1] });

    const stretches = [asking, following, restarted, restored].map((server) => stretchOf(server, 1000));

    expect(stretches).toEqual([1, 1, 1, 1]);
  });
});
