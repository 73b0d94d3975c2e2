/** A leader without whose vote no other server can be elected. */

import { describe, expect, test } from 'vitest';
import { cannotBeReplaced, leadershipEndMs } from '../../../spec/rules/leadership.ts';
import { accepted, reconfiguration } from './events.ts';
import { members } from './members.ts';
import { safety } from './safety-tag.ts';
import { leader, type ServerUnderTest } from './server-fixture.ts';
import { everywhere, settled } from './settled-leader.ts';

const leaseLimits = { minimumElectionTimeoutMs: 120, clockDrift: 0.2 };

describe('a leader without whose vote no other server can be elected (§5.2, thesis §6.4.1)', () => {
  const endOf = ({ server }: ServerUnderTest) =>
    leadershipEndMs(server, { term: server.currentTerm, round: 1, beganMs: 1000 });

  test.each(['n1', 'n1 n2', 'n1 + n2 n3'])('leads until it steps down: members %s', (configuration) => {
    expect(endOf(settled(members(configuration), { leaseLimits }))).toBe(Number.POSITIVE_INFINITY);
  });

  test('has a time limit when the others can elect a leader (§6)', safety, () => {
    const leading = settled(members('n1'), { leaseLimits });

    leading.step(reconfiguration(1, 'addVoter n2', 'addVoter n3')).saved();
    const during = endOf(leading);
    everywhere(leading, 'n2', 'n3');

    expect(during).toBe(Number.POSITIVE_INFINITY);
    expect(endOf(leading)).toBeLessThanOrEqual(1080);
  });

  test('has a time limit until the removal of the others is committed (§6)', safety, () => {
    const leading = settled(members('n1 n2 n3'), { leaseLimits });

    leading.step(reconfiguration(1, 'remove n2', 'remove n3'));
    const before = endOf(leading);
    everywhere(leading, 'n2');

    expect(before).toBeLessThanOrEqual(1080);
    expect(endOf(leading)).toBe(Number.POSITIVE_INFINITY);
  });

  test('may be replaced before an entry of its own term is committed (§6)', safety, () => {
    const leading = leader({ term: 2, log: [1], voters: ['n1', 'n2'] }).saved();

    const before = cannotBeReplaced(leading.server);
    leading.step(accepted({ term: 2, matchIndex: 2 }));

    expect([before, cannotBeReplaced(leading.server)]).toEqual([false, true]);
  });
});
