/** A server whose state machine is far behind its log does not lead, and does not count as caught up. */

import { describe, expect, test } from 'vitest';
import { leaderMayRest } from '../../../spec/rules/rest.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import {
  accepted,
  appendEntries,
  entriesApplied,
  proposal,
  requestVote,
  timeoutNow,
  transferTo,
} from './events.ts';
import {
  candidate,
  follower,
  type Given,
  leader,
  preCandidate,
  type ServerUnderTest,
} from './server-fixture.ts';

const fellBehind = { type: 'MachineLagChanged', isBehind: true } as const;
const caughtUp = { type: 'MachineLagChanged', isBehind: false } as const;
const heartbeat = appendEntries({ prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 3 });

/** A restarted follower that has learned that its three entries are committed, and has applied none. */
const restarted = () => follower({ term: 1, log: [1, 1, 1], machineLags: true }).step(heartbeat);

describe('a follower that is behind', () => {
  test('campaigns only once it has applied its log (§5.2)', () => {
    const server = restarted().step(fellBehind).timeout('electionTimeout');
    expect(server.server).toMatchObject({ role: 'follower.silent', leaderId: null });

    server.step(entriesApplied(3)).timeout('electionTimeout');

    expect(server.server.role).toBe('preCandidate');
  });

  test('ignores TimeoutNow until it has caught up (thesis §3.10)', () => {
    const nomination = timeoutNow({ lastLogIndex: 3 });
    const server = restarted().step(fellBehind).step(nomination);
    expect(server.server).toMatchObject({ role: 'follower.hearing', currentTerm: 1 });

    server.step(entriesApplied(3)).step(caughtUp).step(nomination);

    expect(server.server.role).toBe('candidate.nominee');
  });

  test('still votes (§5.2)', () => {
    const server = restarted().step(fellBehind).timeout('electionTimeout');

    server.step(requestVote({ from: 'n3', term: 2, lastLogIndex: 3, lastLogTerm: 1 }));

    expect(server.last.to('n3')).toMatchObject([{ voteGranted: true }]);
  });

  test('never reports that it is ready between its start and the end of the replay (thesis §4.2.1)', () => {
    const server = restarted();
    const responses = [...server.last.to('n2')];

    responses.push(...server.step(entriesApplied(1)).step(fellBehind).step(heartbeat).last.to('n2'));
    responses.push(...server.step(entriesApplied(3)).step(caughtUp).step(heartbeat).last.to('n2'));

    expect(responses).toMatchObject(
      ['starting', 'behind', 'ready'].map((readiness) => ({ success: true, matchIndex: 3, readiness })),
    );
  });
});

test.each([
  ['pre-candidate', preCandidate],
  ['candidate', candidate],
])('a %s that falls behind leaves the election to the others (§5.2)', (_, make) => {
  expect(make().step(fellBehind).server).toMatchObject({ role: 'follower.silent', machineIsBehind: true });
});

describe('a leader', () => {
  const respond = (leading: ServerUnderTest, n2: string, n3 = 'ready') =>
    leading
      .step(accepted({ from: 'n2', matchIndex: 1, readiness: n2 }))
      .step(accepted({ from: 'n3', matchIndex: 1, readiness: n3 }));

  /** A leader whose followers have had its whole log for two catch-up rounds. */
  function settled(n2: string, n3 = 'ready', given: Given = {}): ServerUnderTest {
    const leading = leader(given).saved();
    for (let round = 0; round < 2; round += 1) respond(leading, n2, n3).timeout('minimumElectionTimeout');
    return leading;
  }

  const caughtUpOf = ({ server }: ServerUnderTest) =>
    [...server.followers.values()].filter(({ isCaughtUp }) => isCaughtUp).map(({ id }) => id);

  test.each(['starting', 'behind'])(
    'counts no round of a follower that is %s (thesis §4.2.1)',
    (readiness) => {
      const leading = settled(readiness);
      expect(caughtUpOf(leading)).toEqual(['n3']);

      respond(leading, 'ready').timeout('minimumElectionTimeout');

      expect(caughtUpOf(leading)).toEqual(['n2', 'n3']);
    },
  );

  test('stops counting a follower as caught up as soon as it is behind (thesis §4.2.1)', () => {
    expect(caughtUpOf(respond(settled('ready'), 'behind'))).toEqual(['n3']);
  });

  test('takes a follower that reports nothing as ready (thesis §4.2.1)', () => {
    const { readiness: _, ...response } = accepted({ matchIndex: 1 });

    const leading = settled('ready').step(response);

    expect(caughtUpOf(leading.timeout('minimumElectionTimeout'))).toEqual(['n2']);
  });

  test('chooses a target that is not behind, even before any round has ended (thesis §3.10)', () => {
    const leading = respond(leader().saved(), 'behind').step(transferTo(null));

    expect(leading.last.to('n3')).toContainEqual(expect.objectContaining({ type: 'TimeoutNowRequest' }));
  });

  test.each([
    ['the named target is', 'n2', 'ready'],
    ['all other voters are', null, 'behind'],
  ])('refuses a transfer at once if %s behind (thesis §3.10)', (_, target, n3) => {
    const leading = settled('behind', n3).step(transferTo(target));

    expect(leading.last.answers).toMatchObject([{ outcome: 'refused', reason: 'targetLags' }]);
    expect(leading.last.to('n2')).toEqual([]);
  });

  test('accepts commands again as soon as the target of a transfer is behind (thesis §3.10)', () => {
    const leading = settled('starting').step(transferTo('n2'));

    leading.step(accepted({ matchIndex: 1, readiness: 'behind' }));

    expect(leading.last.answers).toMatchObject([{ outcome: 'refused', reason: 'targetLags' }]);
    expect(leading.step(proposal(2, 7)).terms()).toEqual([1, 1]);
  });

  test('transfers leadership to a server of higher priority only when that is ready (thesis §3.10)', () => {
    const leading = settled('behind', 'ready', { priorities: { n2: 1 } });
    expect(leading.server).toMatchObject({ transfer: null, transferBackoff: 1 });

    respond(leading, 'ready').timeout('minimumElectionTimeout');

    expect(leading.server.transfer).toMatchObject({ target: 'n2' });
  });

  test('does not quiesce before it has heard that a follower is no longer behind (§5.6)', () => {
    const connected = ['n2', 'n3'] as NodeId[];
    const leading = settled('behind');

    expect(leaderMayRest(leading.server, connected)).toBe(false);
    expect(leaderMayRest(respond(leading, 'ready').server, connected)).toBe(true);
  });
});
