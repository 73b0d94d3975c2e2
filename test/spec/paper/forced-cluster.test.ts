// @module-tag safety

/** A new cluster of the one server that is left. */

import { describe, expect, test } from 'vitest';
import {
  forcedCluster,
  formerMembers,
  type SurvivingDisk,
  savedConfigurations,
} from '../../../spec/rules/forced-cluster.ts';
import type { LogEntry, NodeId, Term } from '../../../spec/vocabulary.ts';
import { snapshotMark } from './events.ts';
import { configurationEntry, members } from './members.ts';
import { entriesOf, entryOf, follower, type ServerUnderTest } from './server-fixture.ts';

function diskOf(given: Partial<SurvivingDisk>): SurvivingDisk {
  return { id: 'n1' as NodeId, currentTerm: 2 as Term, votedFor: null, snapshot: null, log: [], ...given };
}

/** Starts the server with the converted disk, and lets it run for election. */
function startedAfterForce(disk: SurvivingDisk): ServerUnderTest {
  const { termAndVote, entry } = forcedCluster(disk, 'a:1');
  const server = follower({
    term: termAndVote.currentTerm,
    votedFor: termAndVote.votedFor,
    snapshot: disk.snapshot,
    log: [...disk.log, entry],
    voters: ['n1', 'n2', 'n3'],
  });
  return server.timeout('electionTimeout').saved().saved();
}

const appliedIndexes = (server: ServerUnderTest) => server.last.applied.map(({ index }) => index);

describe('after a new cluster was forced, the server', () => {
  test('leads alone, and commits every entry that it had (§5.4.2)', () => {
    const log: LogEntry[] = [configurationEntry(1, 1, 'n1 n2 n3'), ...entriesOf([1, 2], 1)];

    const server = startedAfterForce(diskOf({ log }));

    expect(server.server.role).toMatch(/^leader/);
    expect(server.server.configuration).toEqual({
      ...members('n1'),
      addresses: [{ id: 'n1', address: 'a:1' }],
    });
    expect(appliedIndexes(server)).toEqual([1, 2, 3, 4, 5]);
  });

  test.each([
    ['C-old,new', 'n1 n2 n3 to n1 n4 n5'],
    ['a configuration without it', 'n2 n3'],
    ['a configuration in which it has no vote', 'n2 n3 + n1'],
  ])('leads alone although the end of its log has %s (§6)', (_what, last) => {
    const log = [configurationEntry(1, 1, 'n1 n2 n3'), entryOf(2, 2), configurationEntry(3, 2, last)];

    const server = startedAfterForce(diskOf({ log }));

    expect(server.server.role).toMatch(/^leader/);
    expect(server.server).toMatchObject({ configuration: { voters: ['n1'], oldVoters: [], learners: [] } });
  });

  test('continues after its snapshot if the log has nothing more (§7)', () => {
    const snapshot = snapshotMark(7, 4, 25, members('n1 n2 n3'));

    const server = startedAfterForce(diskOf({ snapshot }));

    expect(appliedIndexes(server)).toEqual([8, 9]);
    expect(server.terms()).toEqual([5, 6]);
  });
});

test('the former members are all servers that may still ask for votes (§6)', () => {
  const snapshot = snapshotMark(7, 1, 25, members('n1 n2 n3'));
  const log = [configurationEntry(8, 2, 'n1 n2 n3 to n1 n4 n5'), configurationEntry(9, 2, 'n1 n4 n5 + n6')];

  expect(formerMembers(diskOf({ snapshot, log }))).toEqual(['n2', 'n3', 'n4', 'n5', 'n6']);
});

test('a disk without a configuration has received nothing that could be kept', () => {
  expect(savedConfigurations(diskOf({}))).toEqual([]);
});
