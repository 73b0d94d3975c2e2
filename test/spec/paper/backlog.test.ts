/** The limit of uncommitted commands. */

import { describe, expect, test } from 'vitest';
import { accepted, proposal, rejected } from './events.ts';
import { leader } from './server-fixture.ts';
import { steady } from './settled-leader.ts';

describe('the uncommitted commands of a leader', () => {
  test('are limited, and further commands are refused (thesis §10.2)', () => {
    const leading = steady({ maxUncommittedBytes: 2 }).step(proposal(1, 7, 8));

    leading.step(proposal(5, 9));

    expect(leading.last.answers).toEqual([
      { outcome: 'refused', token: 5, count: 1, reason: 'backlogFull', leaderId: 'n1' },
    ]);
    expect(leading.last.orders).toEqual(['answer']);
    expect(leading.server.uncommittedBytes).toBe(2);
  });

  test('may include one of any size, if no other is uncommitted (thesis §10.2)', () => {
    const leading = steady({ maxUncommittedBytes: 2 }).step(proposal(1, 7, 8, 9));

    expect(leading.last.savedEntries).toHaveLength(3);
  });

  test('may reach the limit exactly, but not exceed it by a byte (thesis §10.2)', () => {
    const leading = steady({ maxUncommittedBytes: 2 }).step(proposal(1, 7));

    leading.step(proposal(2, 8));
    const taken = leading.last.savedEntries;
    leading.step(proposal(3, 9));

    expect([taken, leading.last.savedEntries]).toMatchObject([[{ index: 3 }], []]);
  });

  test('make room for new ones when they are committed (thesis §10.2)', () => {
    const leading = steady({ maxUncommittedBytes: 2 })
      .step(proposal(1, 7, 8))
      .saved();

    leading.step(accepted({ term: 5, prevLogIndex: 1, matchIndex: 3 }));

    expect(leading.server).toMatchObject({ commitIndex: 3, uncommittedBytes: 0 });
    expect(leading.step(proposal(3, 9)).last.savedEntries).toHaveLength(1);
  });

  test('do not include those of earlier leaders (thesis §10.2)', () => {
    const leading = leader({ term: 5, log: [1, 1, 1], maxUncommittedBytes: 1 }).saved();
    const before = leading.server.uncommittedBytes;

    leading.step(accepted({ term: 5, prevLogIndex: 3, matchIndex: 4 }));

    expect([before, leading.server.uncommittedBytes]).toEqual([0, 0]);
  });

  test('of earlier leaders are read only when they are applied (thesis §10.2)', () => {
    const leading = leader({ term: 5, log: [1, 1, 1], maxUncommittedBytes: 1 }).saved();
    const read: number[] = [];
    leading.server.log = leading.server.log.map((entry) => ({
      ...entry,
      get command() {
        read.push(entry.index);
        return entry.command;
      },
    }));

    leading.step(accepted({ term: 5, prevLogIndex: 3, matchIndex: 4 }));

    expect([leading.server.commitIndex, read]).toEqual([4, [4, 1, 2, 3, 4]]);
  });

  test('no longer count when the leader steps down (thesis §10.2)', () => {
    const leading = steady().step(proposal(1, 7, 8));

    leading.step(rejected({ term: 6, conflictIndex: 1 }));

    expect(leading.server).toMatchObject({ role: 'follower.silent', uncommittedBytes: 0 });
  });
});
