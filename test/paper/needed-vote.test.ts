/** A leader without whose vote no other server can be elected. */

import { describe, expect, test } from 'vitest';
import { cannotBeReplaced, leadershipEndMs } from '../../spec/rules/leadership.ts';
import { accepted, proposal, reconfiguration } from './events.ts';
import { members } from './members.ts';
import { leader, type ServerUnderTest } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const leaseLimits = { minimumElectionTimeoutMs: 120, clockDrift: 0.2 };

/** The number of check-quorum periods after which the leader steps down; 20 if it does not. */
function periodsOf(leading: ServerUnderTest): number {
  for (let periods = 1; periods < 20; periods += 1) {
    for (const from of leading.server.followers.keys()) leading.step(accepted({ from, term: 2 }));
    leading.timeout('minimumElectionTimeout');
    if (leading.server.role.startsWith('follower')) return periods;
  }
  return 20;
}

describe('a leader whose disk does not answer (thesis §10.2.1)', () => {
  test.each([
    ['n1', 11],
    ['n1 n2', 11],
    ['n1 + n2 n3', 11],
    ['n1 n2 to n1', 11],
    ['n1 to n1 n2 n3', 2],
    ['n1 n2 n3', 2],
    ['n2 n3 to n1 n2 n3', 2],
  ])('keeps leadership for longer if the others need its vote: members %s', (configuration, periods) => {
    const leading = settled(members(configuration)).step(proposal(1, 1));

    expect(periodsOf(leading)).toBe(periods);
  });

  test('begins to count again after each write that ends', () => {
    const leading = settled(members('n1')).step(proposal(1, 1));

    for (let period = 0; period < 30; period += 1) {
      leading.timeout('minimumElectionTimeout');
      if (period % 8 === 0) leading.saved().step(proposal(2 + period, 1));
    }

    expect(leading.server.role).toBe('leader.supported.heartbeat');
  });
});

describe('a leader without whose vote no other server can be elected (§5.2, thesis §6.4.1)', () => {
  const endOf = ({ server }: ServerUnderTest) =>
    leadershipEndMs(server, { term: server.currentTerm, round: 1, beganMs: 1000 });

  test.each(['n1', 'n1 n2', 'n1 + n2 n3'])('leads until it steps down: members %s', (configuration) => {
    expect(endOf(settled(members(configuration), { leaseLimits }))).toBe(Number.POSITIVE_INFINITY);
  });

  test('has a time limit when the others can elect a leader (§6)', () => {
    const leading = settled(members('n1'), { leaseLimits });

    leading.step(reconfiguration(1, 'addVoter n2', 'addVoter n3')).saved();
    const during = endOf(leading);
    everywhere(leading, 'n2', 'n3');

    expect([during, endOf(leading)]).toEqual([Number.POSITIVE_INFINITY, 1080]);
  });

  test('has a time limit until the removal of the others is committed (§6)', () => {
    const leading = settled(members('n1 n2 n3'), { leaseLimits });

    leading.step(reconfiguration(1, 'remove n2', 'remove n3'));
    const before = endOf(leading);
    everywhere(leading, 'n2');

    expect([before, endOf(leading)]).toEqual([1080, Number.POSITIVE_INFINITY]);
  });

  test('may be replaced before an entry of its own term is committed (§6)', () => {
    const leading = leader({ term: 2, log: [1], voters: ['n1', 'n2'] }).saved();

    const before = cannotBeReplaced(leading.server);
    leading.step(accepted({ term: 2, matchIndex: 2 }));

    expect([before, cannotBeReplaced(leading.server)]).toEqual([false, true]);
  });
});
