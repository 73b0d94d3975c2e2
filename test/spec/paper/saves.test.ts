/** A server does not lead during a long save of its state machine, if another one can. */

import { describe, expect, test } from 'vitest';
import {
  defersCommands,
  followerNeedsThisLeader,
  saveMayBegin,
  saveShouldWait,
} from '../../../spec/rules/saves.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, appendEntries, entriesApplied, proposal, reconfiguration, timeoutNow } from './events.ts';
import { candidate, follower, type Given, leader, preCandidate } from './server-fixture.ts';

const short = { type: 'SaveStageChanged', stage: 'short' } as const;
const long = { type: 'SaveStageChanged', stage: 'long' } as const;

describe('a follower', () => {
  test.each([
    ['starting', short],
    ['behind', long],
  ])('reports that it is %s during its save (thesis §5.2)', (readiness, event) => {
    const server = follower({ term: 1 }).step(event).step(appendEntries({}));

    expect(server.last.to('n2')).toMatchObject([{ readiness }]);
  });

  test('begins its save after a further entry, or after a wait (thesis §5.2)', () => {
    const { server } = follower({ term: 1, log: [1, 1] }).step(short);

    expect([saveMayBegin(server, 2, 1), saveMayBegin(server, 1, 0), saveMayBegin(server, 2, 2)]).toEqual([
      false,
      true,
      true,
    ]);
  });

  test('neither campaigns nor takes over during a long save (thesis §3.10)', () => {
    const server = follower({ term: 1 }).step(long);

    server.step(timeoutNow({ lastLogIndex: 0 })).timeout('electionTimeout');

    expect(server.server).toMatchObject({ role: 'follower.silent', currentTerm: 1 });
  });
});

test.each([
  ['pre-candidate', preCandidate],
  ['candidate', candidate],
])('a %s whose save becomes long leaves the election to the others (§5.2)', (_, make) => {
  expect(make().step(long).server).toMatchObject({ role: 'follower.silent', saveStage: 'long' });
});

describe('a leader', () => {
  const leading = (n2: string, n3: string, given: Given = {}) =>
    leader(given)
      .saved()
      .step(accepted({ from: 'n2', matchIndex: 1, readiness: n2 }))
      .step(accepted({ from: 'n3', matchIndex: 1, readiness: n3 }));

  test('transfers leadership for a long save, to a voter that is not saving (thesis §3.10)', () => {
    expect(leading('starting', 'ready').step(long).server.transfer).toMatchObject({ target: 'n3' });
  });

  test('prefers the ready voter with most entries as its successor (thesis §3.10)', () => {
    const server = leading('ready', 'ready').step({ type: 'CompactionRequested' }).step(proposal(1, 7));
    server.step(accepted({ from: 'n3', matchIndex: 2 }));

    expect(server.step(long).server.transfer).toMatchObject({ target: 'n3' });
  });

  test('keeps leadership for a short save, and defers commands (thesis §3.10)', () => {
    const { server } = leading('ready', 'ready').step(short);

    expect([server.transfer, defersCommands(server), saveMayBegin(server, 1, 0)]).toEqual([null, true, true]);
  });

  test('transfers leadership as soon as a voter has finished its own save (thesis §3.10)', () => {
    const server = leading('behind', 'behind').step(long);
    expect(server.server.transfer).toBeNull();

    server.step(accepted({ from: 'n2', matchIndex: 1, readiness: 'ready' }));

    expect(server.server.transfer).toMatchObject({ target: 'n2' });
  });

  test('applies its log before it transfers leadership or saves (thesis §3.10)', () => {
    const server = leading('ready', 'ready', { machineLags: true }).step(long);
    expect([server.server.transfer, saveMayBegin(server.server, 1, 0)]).toEqual([null, false]);

    server.step(entriesApplied(1));

    expect(server.server.transfer).not.toBeNull();
  });

  test('in a long save makes do with a voter that has only announced one (thesis §3.10)', () => {
    const server = leading('behind', 'starting').step({ type: 'CompactionRequested' }).step(long);

    expect(server.server.transfer).toMatchObject({ target: 'n3' });
  });

  test('keeps its files for a future voter only while it leads (thesis §4.2.1)', () => {
    const server = leading('ready', 'ready').step(reconfiguration(7, 'addFutureVoter n4'));
    const whileLeading = followerNeedsThisLeader(server.server, 'n4' as NodeId);

    server.step(appendEntries({ term: 9 }));

    expect([whileLeading, followerNeedsThisLeader(server.server, 'n4' as NodeId)]).toEqual([true, false]);
  });

  test('lets a save wait only while no other voter is ready (thesis §5.2)', () => {
    expect(saveShouldWait(leading('starting', 'behind').server, true)).toBe(true);
    expect(saveShouldWait(leading('starting', 'ready').server, true)).toBe(false);
  });
});
