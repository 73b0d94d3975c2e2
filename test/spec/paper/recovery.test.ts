// @module-tag safety

/** When a restarted server may answer from its state machine again. */

import { describe, expect, test } from 'vitest';
import { goalAfterRequest, hasRecovered, recoveryGoal } from '../../../spec/rules/recovery.ts';
import type { LogIndex, Term } from '../../../spec/vocabulary.ts';
import { appendEntries, snapshotMark } from './events.ts';
import { entriesOf, follower, type Given, leader } from './server-fixture.ts';

/** A server that has just started. The first commit index of the leader also decides if it has recovered. */
function started(given: Given) {
  const server = follower(given);
  const goal = recoveryGoal(server.server);
  const hasRecoveredAt = (leaderCommit: number) =>
    hasRecovered(server.server, { ...goal, leaderCommit: leaderCommit as LogIndex });
  return { server, hasRecoveredAt };
}

const heartbeat = (term: number, at: number, atTerm: number, leaderCommit: number) =>
  appendEntries({ term, prevLogIndex: at, prevLogTerm: atTerm, leaderCommit });

describe('a server that has restarted has recovered', () => {
  test('when it has applied its whole log, of which it had applied an unknown part (§5.3)', () => {
    const { server, hasRecoveredAt } = started({ term: 2, log: [1, 2, 2] });
    expect(hasRecoveredAt(0)).toBe(false);

    server.step(heartbeat(2, 3, 2, 2));
    expect(hasRecoveredAt(2)).toBe(false);

    server.step(heartbeat(2, 3, 2, 3));
    expect(hasRecoveredAt(2)).toBe(true);
  });

  test('when a new leader has committed an entry of its own term, even if the log is shorter (§5.4.2)', () => {
    const { server, hasRecoveredAt } = started({ term: 2, log: [1, 2, 2, 2] });

    server.step(
      appendEntries({
        term: 3,
        prevLogIndex: 1,
        prevLogTerm: 1,
        leaderCommit: 1,
        entries: entriesOf([3], 1),
      }),
    );
    expect(hasRecoveredAt(1)).toBe(false);

    server.step(heartbeat(3, 2, 3, 2)).saved();
    expect(hasRecoveredAt(1)).toBe(true);
  });

  test('at once if its snapshot has the whole log (§7)', () => {
    const { hasRecoveredAt } = started({ term: 2, snapshot: snapshotMark(3, 2) });

    expect(hasRecoveredAt(0)).toBe(true);
  });
});

test('a new server has recovered when it has all that was committed when it heard its leader first (§8)', () => {
  const { server, hasRecoveredAt } = started({});
  expect(hasRecoveredAt(0)).toBe(false);

  const entries = entriesOf([1, 1, 1]);
  server.step(appendEntries({ term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 5, entries })).saved();

  expect([hasRecoveredAt(5), hasRecoveredAt(3)]).toEqual([false, true]);
});

test('a leader has recovered when it has applied an entry of its own term (§8)', () => {
  const only = leader({ voters: ['n1'], term: 3, log: [1, 2] });
  const logEnd = { index: 2 as LogIndex, term: 2 as Term };
  const goal = { logEnd, leaderTerm: 0 as Term, leaderCommit: 0 as LogIndex };
  expect(hasRecovered(only.server, goal)).toBe(false);

  only.saved();

  expect(hasRecovered(only.server, goal)).toBe(true);
});

test('the first message of the latest leader says what was committed (§5.3)', () => {
  const { server } = started({ term: 2, log: [1, 2] });
  const messages = [
    [1, 1],
    [3, 5],
    [3, 9],
    [2, 1],
    [4, 4],
  ] as const;

  const goals = [recoveryGoal(server.server)];
  for (const [term, leaderCommit] of messages) {
    const message = { term: term as Term, leaderCommit: leaderCommit as LogIndex };
    goals.push(goalAfterRequest(goals.at(-1) as (typeof goals)[0], message));
  }

  expect(goals.map(({ leaderCommit }) => leaderCommit)).toEqual([0, 1, 5, 5, 5, 4]);
});
